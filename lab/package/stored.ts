/**
 * All that a cluster of a release has stored, as a fixture: its hosts' files, its backups, and what AWS holds for it.
 * `node lab/package/stored.ts COMMIT [SERVER]` makes the fixtures of a release.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensurePackages } from '../apt.ts';
import { type Host, type Image, withPackage } from '../bed/index.ts';
import { top } from '../bed/paths.ts';
import { must } from '../bed/run.ts';
import { agentYaml, type Cluster, hurried, layCluster, postgresqlYaml, worldOf } from '../cluster/cluster.ts';
import { postgresql15Packages } from '../cluster/images.ts';
import { sql, untilAnswered, untilConverged } from '../cluster/look.ts';
import { sharedDisk } from '../cluster/shared-disk.ts';
import { primaryHostOf, write } from '../cluster/standing.ts';
import { releasedDeb, releasedImage } from './released.ts';

export const storedServers = ['mariadb', 'postgresql'] as const;
type Server = (typeof storedServers)[number];

const backups = '/srv/backups';
const backup = `      backup: { target: ${backups} }\n`;

const yamls = {
  mariadb: hurried(agentYaml.replace('profile: mysql\n', `$&    options:\n${backup}`), 'cycle: 6s'),
  postgresql: hurried(postgresqlYaml + backup, 'cycle: 6s'),
};

const imageOf = async (commit: string, server: Server): Promise<Image> =>
  server === 'mariadb'
    ? releasedImage(commit)
    : withPackage(await postgresql15Packages(), await releasedDeb(commit));

const fileOf = (commit: string, server: Server, suffix: string): string =>
  join(top, 'test/fixtures/clusters', `${commit}-${server}.${suffix}`);

/** Blank hosts with that release's package, which are off. */
const lay = async (commit: string, server: Server, world?: string): Promise<Cluster> => {
  await ensurePackages(['zstd']);
  const image = await imageOf(commit, server);
  const cluster = await layCluster({
    name: `stored-${server}`,
    server,
    image,
    yaml: yamls[server],
    ...(world && { world }),
  });
  const disk = sharedDisk(backups);
  for (const host of cluster.hosts) await disk.mountOn(host, cluster.aws);
  return { ...cluster, down: () => disk.remove().finally(cluster.down) };
};

const slow = { timeoutMs: 600_000 };

/** The cluster as it was when it was shut down. Its hosts are off. */
export const storedCluster = async (commit: string, server: Server): Promise<Cluster> => {
  const cluster = await lay(commit, server, readFileSync(fileOf(commit, server, 'json'), 'utf8'));
  // The host's own tar, so that files get their owners by name.
  const unpack = 'zstd -dc --long=30 "$0" | chroot "$1" tar -xp --ignore-zeros --strip-components=1 "$2"';
  for (const { root, name } of cluster.hosts)
    await must(['sh', '-ec', unpack, fileOf(commit, server, 'tar.zst'), root, name], slow);
  return cluster;
};

/** The agents write all else again from these. */
const stored = [
  'var/lib/hostkeel* etc/hostkeel-*',
  'var/lib/mysql etc/mysql/hostkeel* etc/mysql/mariadb.conf.d/zz-hostkeel.cnf etc/systemd/system/mariadb.service.d',
  'var/lib/orchestrator etc/orchestrator* etc/systemd/system/orchestrator.service.d usr/local/orchestrator/conf',
].join(' ');

/** The spare file is 16 MiB of noise. */
const pack = `cd /; tar -cS --exclude=.hostkeel-spare --transform="s,^,$0/,Sh" $(ls -d ${stored} 2>/dev/null) $1`;

/** Order 1 is in the backup, 2 in the archived logs, and 3 was written after a switchover. */
const play = async (hosts: readonly Host[]): Promise<void> => {
  const order = (id: number) => write(hosts, `INSERT INTO shop.orders VALUES (${id})`);
  await untilConverged(hosts, 300_000);
  const first = await primaryHostOf(hosts);
  await write(hosts, 'CREATE SCHEMA shop', 'CREATE TABLE shop.orders (id INT PRIMARY KEY)');
  await order(1);
  await untilAnswered(first, ['backup', 'now', '--here'], 0, '');
  await order(2);
  await untilAnswered(first, ['backup', 'logs'], 0, '');
  await untilAnswered(first, ['switchover', '--yes'], 0, 'is the primary');
  await order(3);
  await untilAnswered(first, ['status'], 0, 'would be survived.');
  console.log(await sql(first, 'SELECT id FROM shop.orders'));
};

const store = async (commit: string, server: Server): Promise<void> => {
  const cluster = await lay(commit, server);
  try {
    const { bed, hosts } = cluster;
    await bed.bootAll();
    await play(hosts);
    const world = await worldOf(cluster);
    await Promise.all(hosts.map((host) => host.powerOff()));
    mkdirSync(join(top, 'test/fixtures/clusters'), { recursive: true });
    writeFileSync(fileOf(commit, server, 'json'), `${world}\n`);
    const tar = join(bed.directory, 'stored.tar');
    for (const [at, { root, name }] of hosts.entries())
      await must(
        [
          'sh',
          '-ec',
          'exec "$@" >>"$0"',
          tar,
          'chroot',
          root,
          'sh',
          '-c',
          pack,
          name,
          at === 0 ? backups.slice(1) : '',
        ],
        slow,
      );
    await must(['zstd', '-qf', '-15', '--long=30', tar, '-o', fileOf(commit, server, 'tar.zst')], slow);
  } finally {
    await cluster.down();
  }
};

if (import.meta.main) {
  const [commit, only] = process.argv.slice(2);
  if (commit === undefined) throw new Error("name the release's commit: node lab/package/stored.ts 289bc3a");
  for (const server of storedServers) if (server === (only ?? server)) await store(commit, server);
}
