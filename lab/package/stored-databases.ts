/** How the stored clusters of the databases are made. */
import { type Host, type Image, withPackage } from '../bed/index.ts';
import {
  agentYaml,
  type Cluster,
  type ClusterOptions,
  hurried,
  layCluster,
  postgresqlYaml,
} from '../cluster/cluster.ts';
import { postgresql15Packages } from '../cluster/images.ts';
import { untilAnswered, untilConverged } from '../cluster/look.ts';
import { layNewcomer } from '../cluster/replace.ts';
import { sharedDisk } from '../cluster/shared-disk.ts';
import { primaryHostOf, untilStreamed, write } from '../cluster/standing.ts';
import { releasedDeb, releasedImage } from './released.ts';
import type { Recipe } from './stored.ts';

export type Database = 'mariadb' | 'mysql' | 'postgresql';

export interface DatabaseCluster extends Cluster {
  readonly yaml: string;
  /** A blank host like the others, which is off and not in the group yet. */
  layNewcomer(number: number): Promise<Host>;
}

export const backups = '/srv/backups';
const backup = `      backup: { target: ${backups} }\n`;
const withBackups = agentYaml.replace('profile: mysql\n', `$&    options:\n${backup}`);

/** MySQL's has neither Orchestrator nor the option `failover`. */
export const storedYamls = {
  mariadb: hurried(withBackups, 'cycle: 6s'),
  mysql: hurried(withBackups.replace(/^ {2}orchestrator:\n( {4}.*\n)+/m, ''), 'cycle: 6s'),
  postgresql: hurried(postgresqlYaml + backup, 'cycle: 6s'),
};

export const storedImage = async (commit: string, server: Database): Promise<Image> =>
  server === 'postgresql'
    ? withPackage(await postgresql15Packages(), await releasedDeb(commit))
    : releasedImage(commit, server);

/** Hosts that are off, and share a disk for backups. */
export const layDatabase = async (options: ClusterOptions & { yaml: string }): Promise<DatabaseCluster> => {
  const cluster = await layCluster(options);
  const disk = sharedDisk(backups);
  for (const host of cluster.hosts) await disk.mountOn(host, cluster.aws);
  return {
    ...cluster,
    yaml: options.yaml,
    layNewcomer: async (number) => {
      const host = await layNewcomer(cluster, number, options.yaml);
      await disk.mountOn(host, cluster.aws);
      return host;
    },
    down: () => disk.remove().finally(cluster.down),
  };
};

export const storedDatabase = (server: Database): Recipe<DatabaseCluster> => ({
  paths: [
    'var/lib/mysql etc/mysql/hostkeel* etc/mysql/mariadb.conf.d/zz-hostkeel.cnf',
    'etc/systemd/system/mariadb.service.d etc/systemd/system/mysql.service*',
    'var/lib/orchestrator etc/orchestrator* etc/systemd/system/orchestrator.service.d usr/local/orchestrator/conf',
  ].join(' '),
  shared: backups,

  lay: async (commit, world) =>
    layDatabase({
      name: `${server}-${commit}`,
      server,
      image: await storedImage(commit, server),
      yaml: storedYamls[server],
      ...(world && { world }),
    }),

  /** Order 1 is in the backup, 2 in the archived logs, and 3 was written after a switchover, where the cluster can make one. */
  play: async ({ bed, hosts }) => {
    const order = (id: number) => write(hosts, `INSERT INTO shop.orders VALUES (${id})`);
    await bed.bootAll();
    await untilConverged(hosts, 600_000);
    const first = await primaryHostOf(hosts);
    await write(hosts, 'CREATE SCHEMA shop', 'CREATE TABLE shop.orders (id INT PRIMARY KEY)');
    await order(1);
    await untilAnswered(first, ['backup', 'now', '--here'], 0, '');
    await order(2);
    await untilAnswered(first, ['backup', 'logs'], 0, '');
    if (server !== 'mysql') {
      await untilAnswered(first, ['switchover', '--yes'], 0, 'is the primary');
      await untilAnswered(first, ['status'], 0, 'would be survived.');
    }
    await order(3);
    await untilStreamed(hosts, 'stored');
  },
});
