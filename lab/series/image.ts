/** Debian 12 hosts with an older series of the server installed, whose repositories have that series and the next. */
import {
  baseImage,
  cached,
  type Image,
  mariadbImage,
  packageFiles,
  withAgent,
  withRepository,
} from '../bed/index.ts';
import { layerByScript } from '../bed/overlay.ts';
import { type ServerName, small } from '../cluster/images.ts';
import { forClusters } from '../image/baked.ts';
import { buildOrchestratorDeb, orchestratorNeeds } from '../orchestrator/index.ts';
import type { MysqlRelease } from './conda.ts';
import { mariadbLayer, mysqlLayer } from './packages.ts';

export const series = {
  mariadb: { from: '10.11', to: '11.8' },
  mysql: { from: '8.0', to: '8.4' },
} as const;

const onTop = (image: Image, ...layers: readonly string[]): Image => ({
  ...image,
  layers: [...layers, ...image.layers],
});

/** A data directory that is not empty keeps the package from making a database. */
const install = `
printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod 755 /usr/sbin/policy-rc.d
mkdir -p /var/lib/mysql/taken
SYSTEMD_OFFLINE=1 dpkg --force-unsafe-io --install /srv/series/*/*.deb
systemctl disable mysql.service
rm -r /usr/sbin/policy-rc.d /var/lib/mysql/taken /var/lib/apt/lists/*
chown mysql:mysql /var/lib/mysql`;

const installedMysql = async (release: MysqlRelease): Promise<Image> => {
  const below = onTop(await baseImage(), await mysqlLayer(release));
  const installed = await cached({
    name: `mysql-${release.slice(0, 3)}`,
    inputs: { below: below.layers, install },
    build: (directory) => layerByScript(below.layers, directory, install),
  });
  return onTop(below, installed);
};

/** Without the agent. apt has no lists until `apt-get update`. */
export const upgradableServer = async (server: ServerName): Promise<Image> =>
  server === 'mysql'
    ? onTop(await installedMysql('8.0.33'), await mysqlLayer('8.4.0'), await mysqlLayer('8.4.2'))
    : onTop(await mariadbImage(), await mariadbLayer('11.8'), await mariadbLayer('10.11'));

/** The agent installs Orchestrator, if it is configured. */
const forCluster = async (installed: Image, server: ServerName, dist?: string): Promise<Image> => {
  const below = await (server === 'mysql' ? baseImage() : mariadbImage());
  const debs = [await buildOrchestratorDeb(), ...(await packageFiles(below, orchestratorNeeds))];
  const image = await withRepository(await withAgent(installed, dist), debs);
  return forClusters(image, server === 'mysql' ? { 'etc/hostkeel/conf.d/10-small.yaml': small } : {});
};

/** For `ClusterOptions.image`. */
export const upgradableImage = async (server: ServerName, dist?: string): Promise<Image> =>
  forCluster(await upgradableServer(server), server, dist);

/** The same with MySQL 8.4 from the start. */
export const mysql84Image = async (): Promise<Image> => forCluster(await installedMysql('8.4.2'), 'mysql');
