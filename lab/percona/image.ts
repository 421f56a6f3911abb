/** Hosts without a server or Orchestrator, whose repository has both under Percona's names and as Percona packages them. */
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import {
  cached,
  type Image,
  mysqlServerImage,
  packageFiles,
  withAgent,
  withRepository,
} from '../bed/index.ts';
import { layerByScript } from '../bed/overlay.ts';
import { must } from '../bed/run.ts';
import { digestOf } from '../orchestrator/digest.ts';
import { buildOrchestratorDeb, orchestratorNeeds } from '../orchestrator/index.ts';

const packaging = join(import.meta.dirname, 'server');
const serverDeb = 'var/cache/percona-server-server.deb';

/** Debian's server goes into the package and off the host; its libraries and the client stay. */
const repack = `
dpkg -L mysql-server-core | grep -E '^/usr/(sbin/|bin/mysqlbinlog|lib/mysql/|share/mysql/)' |
  tar --create --no-recursion --files-from=- | tar --extract --directory=/tree
chmod -R go-w,a+rX /tree
dpkg-deb --root-owner-group -Znone --build /tree /${serverDeb}
dpkg --force-unsafe-io --purge mysql-server mysql-server-core mysql-client mysql-common
rm -rf /tree /etc/mysql /var/lib/mysql* /var/log/mysql
if getent passwd mysql; then userdel mysql; fi`;

const withoutServer = async (image: Image): Promise<string> =>
  cached({
    name: 'percona',
    inputs: { below: image.layers, repack, packaging: await digestOf(packaging) },
    build: async (directory) => {
      cpSync(packaging, join(directory, 'tree'), { recursive: true });
      await layerByScript(image.layers, directory, repack);
    },
  });

const edit = (path: string, from: RegExp, to: string): void =>
  writeFileSync(path, readFileSync(path, 'utf8').replace(from, to));

/** Percona's has another name, and does not provide `orchestrator`. */
const orchestratorDeb = async (): Promise<string> => {
  const deb = await buildOrchestratorDeb();
  const name = 'percona-orchestrator.deb';
  const directory = await cached({
    name: 'percona-orchestrator',
    inputs: { deb, version: 1 },
    build: async (draft) => {
      const tree = join(draft, basename(deb, '.deb'));
      await must(['dpkg-deb', '--raw-extract', deb, tree]);
      edit(join(tree, 'DEBIAN/control'), /^Package: .*/, 'Package: percona-orchestrator');
      await must(['dpkg-deb', '--root-owner-group', '-Znone', '--build', tree, join(draft, name)]);
      rmSync(tree, { recursive: true });
    },
  });
  return join(directory, name);
};

export const perconaImage = async (dist?: string): Promise<Image> => {
  const server = await mysqlServerImage();
  const layer = await withoutServer(server);
  const debs = [
    join(layer, serverDeb),
    await orchestratorDeb(),
    ...(await packageFiles(server, orchestratorNeeds)),
  ];
  return withRepository(await withAgent({ ...server, layers: [layer, ...server.layers] }, dist), debs);
};
