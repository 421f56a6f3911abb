/**
 * All that a cluster of a release has stored, as a fixture: its hosts' files, its backups, and what AWS holds for it.
 * `node lab/package/stored.ts COMMIT [SERVER]` makes the fixtures of a release.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensurePackages } from '../apt.ts';
import { top } from '../bed/paths.ts';
import { must } from '../bed/run.ts';
import { type Cluster, worldOf } from '../cluster/cluster.ts';
import { type Database, type DatabaseCluster, storedDatabase } from './stored-databases.ts';
import { storedPulsar } from './stored-pulsar.ts';

export interface Recipe<Laid extends Cluster = Cluster> {
  /** Blank hosts with that release's package, which are off. `world`: of a stored cluster. */
  lay(commit: string, world?: string): Promise<Laid>;
  /** Forms the cluster, and gives it its data. */
  play(cluster: Cluster): Promise<void>;
  /** Patterns of what is stored of each host. The agents write all else again from these. */
  readonly paths: string;
  /** A folder that all hosts have, and that is stored once. */
  readonly shared?: string;
}

type Laid = Record<Database, DatabaseCluster> & Record<'pulsar', Cluster>;

const recipes: { readonly [Server in keyof Laid]: Recipe<Laid[Server]> } = {
  mariadb: storedDatabase('mariadb'),
  mysql: storedDatabase('mysql'),
  postgresql: storedDatabase('postgresql'),
  pulsar: storedPulsar,
};

const fileOf = (commit: string, server: string, suffix: string): string =>
  join(top, 'test/fixtures/clusters', `${commit}-${server}.${suffix}`);

const slow = { timeoutMs: 600_000 };

/** The cluster as it was when it was shut down. Its hosts are off. */
export const storedCluster = async <Server extends keyof Laid>(
  commit: string,
  server: Server,
): Promise<Laid[Server]> => {
  await ensurePackages(['zstd']);
  const cluster = await recipes[server].lay(commit, readFileSync(fileOf(commit, server, 'json'), 'utf8'));
  // The host's own tar, so that files get their owners by name.
  const unpack = 'zstd -dc --long=30 "$0" | chroot "$1" tar -xp --ignore-zeros --strip-components=1 "$2"';
  for (const { root, name } of cluster.hosts)
    await must(['sh', '-ec', unpack, fileOf(commit, server, 'tar.zst'), root, name], slow);
  return cluster;
};

/** The spare file is 16 MiB of noise. */
const pack =
  'cd /; tar -cS --exclude=.hostkeel-spare --transform="s,^,$0/,Sh" $(ls -d var/lib/hostkeel* etc/hostkeel-* $1 2>/dev/null)';

const store = async (commit: string, server: string, { lay, play, paths, shared = '' }: Recipe) => {
  await ensurePackages(['zstd']);
  const cluster = await lay(commit);
  try {
    const { bed, hosts } = cluster;
    await play(cluster);
    const world = await worldOf(cluster);
    await Promise.all(hosts.map((host) => host.powerOff()));
    mkdirSync(join(top, 'test/fixtures/clusters'), { recursive: true });
    writeFileSync(fileOf(commit, server, 'json'), `${world}\n`);
    const tar = join(bed.directory, 'stored.tar');
    for (const [at, { root, name }] of hosts.entries()) {
      const packing = ['chroot', root, 'sh', '-c', pack, name, `${paths} ${at === 0 ? shared.slice(1) : ''}`];
      await must(['sh', '-ec', 'exec "$@" >>"$0"', tar, ...packing], slow);
    }
    await must(['zstd', '-qf', '-15', '--long=30', tar, '-o', fileOf(commit, server, 'tar.zst')], slow);
  } finally {
    await cluster.down();
  }
};

if (import.meta.main) {
  const [commit, only] = process.argv.slice(2);
  if (commit === undefined) throw new Error("name the release's commit: node lab/package/stored.ts 2edc340f");
  for (const [server, recipe] of Object.entries(recipes))
    if (server === (only ?? server)) await store(commit, server, recipe);
}
