/** A PostgreSQL primary with many dirty buffers and much WAL switches over to the named host, and rejoins without a copy. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { type Cluster, hurried, idOf, layCluster, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { attachDataDisks, dataPathOf } from '../../../lab/cluster/data-disks.ts';
import { agent, sql } from '../../../lab/cluster/look.ts';
import { topEpoch } from '../../../lab/cluster/record.ts';
import { sharedDisk } from '../../../lab/cluster/shared-disk.ts';
import { backUp, backupTarget, withBackups } from '../../../lab/soak/restored-ledger.ts';
import { fillsOf, patiently, reconfigure, rolesOf, underLoad } from '../../support/postgresql/cluster.ts';

const settings =
  'wal_level: logical, shared_buffers: 256MB, bgwriter_lru_maxpages: 0, autovacuum: false, wal_keep_size: 0';
const yamlWith = (slots: string): string =>
  `${postgresqlYaml}      settings: { ${settings}, checkpoint_timeout: 1h, max_slot_wal_keep_size: ${slots} }\n`;

const repository = sharedDisk(backupTarget);
let cluster: Cluster;

const configured = (slots: string): string => hurried(withBackups(yamlWith(slots)), 'cycle: 5s');

beforeAll(async () => {
  cluster = await layCluster({
    name: 'pg-size',
    server: 'postgresql',
    yaml: configured('1GB'),
    memoryMb: 2048,
  });
  for (const host of cluster.hosts) {
    await attachDataDisks(host);
    await repository.mountOn(host, cluster.aws);
  }
  await cluster.bed.bootAll();
  await rolesOf(cluster.hosts);
  await backUp(cluster);
}, 900_000);

afterAll(async () => {
  await repository.remove();
  await cluster?.down();
}, 120_000);

/** To the replica that an election would choose last. Returns what the command has printed. */
const switchOver = async (replicas: readonly Host[]): Promise<string> => {
  const [on, to] = replicas.toSorted((a, b) => (idOf(a) < idOf(b) ? -1 : 1)) as [Host, Host];
  const said = await on.exec(['agent', 'switchover', '--to', to.name, '--yes'], { timeoutMs: 200_000 });
  expect(said.code, said.stdout + said.stderr).toBe(0);
  expect((await topEpoch(cluster.aws)).holder).toBe(idOf(to));
  return said.stderr;
};

it('clients commit for as long as the checkpoint takes, and the switchover outlives its command', async () => {
  await underLoad(cluster, async (load, [primary, to]) => {
    const pid = await sql(primary, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'");
    const signal = (name: string) => primary.run(['sh', '-c', `kill -${name} ${pid}`]);
    await signal('STOP');
    expect((await agent(primary, 'switchover', '--to', to.name, '--yes', '--timeout', '1s')).code).toBe(75);
    await load.untilAcknowledged(Date.now() + 30_000, [primary]);
    await signal('CONT');
    await load.untilAcknowledged(Date.now(), [to]);
  });
  expect(await topEpoch(cluster.aws)).toMatchObject({ elected: 'switchover' });
}, 600_000);

// The throttle has one queue without a bound, so commits wait behind the checkpoint's writes.
it('a checkpoint of half a minute on a slow disk causes no election', async () => {
  await underLoad(cluster, async (_, [primary, ...replicas]) => {
    // One row on each page: 160 MiB of dirty buffers.
    await sql(primary, 'CREATE TABLE wide (filling char(500)) WITH (fillfactor = 10)');
    await sql(primary, "INSERT INTO wide SELECT '' FROM generate_series(1, 20000)");
    const disk = primary.disk(dataPathOf(primary));
    await primary.run(['sync', '--file-system', disk.path]);
    await disk.slow(5e6);
    expect(await switchOver(replicas).finally(disk.mend)).toContain('writes its dirty buffers first');
  });
  expect(await topEpoch(cluster.aws)).toMatchObject({ elected: 'switchover' });
}, 600_000);

// By itself the server would spread it over 54 minutes.
it('the successor checkpoints at once, so that no crash or rewind replays its time as a replica', async () => {
  const [primary] = await rolesOf(cluster.hosts);
  const isOnTimeline =
    'SELECT (left(redo_wal_file, 8) = left(pg_walfile_name(pg_current_wal_lsn()), 8))::int FROM pg_control_checkpoint()';
  await expect.poll(() => sql(primary, isOnTimeline), patiently).toBe('1');
});

it('a logical consumer that has stopped reading does not change the successor', async () => {
  await underLoad(cluster, async (_, [primary, ...replicas]) => {
    const consumer = 'pg_recvlogical -d postgres --slot=cdc --create-slot --start --file=-'.split(' ');
    await primary.run([
      'systemd-run',
      '--unit=consumer',
      '--uid=postgres',
      '-p',
      'StandardOutput=null',
      ...consumer,
    ]);
    const state = "SELECT state FROM pg_stat_replication WHERE application_name = 'pg_recvlogical'";
    await expect.poll(() => sql(primary, state), patiently).toBe('streaming');
    await primary.run(['systemctl', 'kill', '-s', 'STOP', 'consumer']);
    await switchOver(replicas);
    await primary.run(['systemctl', 'kill', '-s', 'KILL', 'consumer']);
    const drop =
      'SELECT count(pg_drop_replication_slot(slot_name)) FROM pg_replication_slots WHERE plugin IS NOT NULL';
    await expect.poll(() => sql(primary, drop), patiently).toBe('0');
  });
}, 600_000);

/** Cuts the primary off 192 MiB after its last checkpoint. The one of its shutdown removes all WAL that no slot keeps. */
const expectRewound = async (prepare: (old: Host) => Promise<unknown>): Promise<void> => {
  const [old] = await rolesOf(cluster.hosts);
  const before = await fillsOf(old);
  await underLoad(cluster, async (load, [, ...replicas]) => {
    await sql(old, 'CHECKPOINT');
    for (let n = 0; n < 12; n += 1)
      await sql(old, "SELECT pg_logical_emit_message(true, '', ''), pg_switch_wal()");
    const unarchived = "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'";
    await expect.poll(() => sql(old, unarchived), patiently).toBe('0');
    // The agents learn each other's positions, and then move the slots.
    for (const host of [...replicas, old]) await agent(host, 'once');
    await cluster.bed.partition(
      [old.name],
      replicas.map(({ name }) => name),
    );
    await sql(old, 'CHECKPOINT').catch(String);
    await load.untilAcknowledged(Date.now(), replicas);
    await prepare(old);
    await cluster.bed.heal();
    await expect.poll(() => fillsOf(old), patiently).toHaveLength(before.length + 1);
    await old.run(['rm', '-f', withoutArchive]);
  });
  expect(await fillsOf(old)).toEqual([...before, 'rewound']);
};

const withoutArchive = '/usr/local/bin/pgbackrest';

it('the members keep the WAL that pg_rewind needs', async () => {
  await expectRewound((old) => old.run(['ln', '-s', '/bin/false', withoutArchive]));
}, 600_000);

/** Replaces a program of the old primary for one run. `$real` is the program itself. */
const once = (old: Host, program: string, script: string): Promise<unknown> =>
  old.run([
    'sh',
    '-ec',
    `path=$(readlink -f ${program}); mv $path $path.real; printf %s "$1" >$path; chmod 755 $path`,
    'once',
    `#!/bin/sh\nreal=$(readlink -f "$0").real\nif mkdir "/run/postgresql/once-\${0##*/}" 2>/dev/null; then ${script}; fi\nexec "$real" "$@"\n`,
  ]);

it('a rewind is tried again after a kill before pg_rewind, and after pg_rewind has lost its source', async () => {
  const [old] = await rolesOf(cluster.hosts);
  await expectRewound(async () => {
    await once(old, '/usr/bin/tar', 'kill -KILL 0');
    const closedPort = "--source-server='host=127.0.0.1 port=1'";
    await once(old, '/usr/lib/postgresql/*/bin/pg_rewind', `exec "$real" "$@" ${closedPort}`);
  });
  await old.run(['ls', '/run/postgresql/once-tar', '/run/postgresql/once-pg_rewind']);
}, 600_000);

it('pg_rewind takes from the archive what they could not keep', async () => {
  await reconfigure(cluster.hosts, configured('32MB'));
  for (const host of cluster.hosts)
    await expect.poll(() => sql(host, 'SHOW max_slot_wal_keep_size'), patiently).toBe('32MB');
  await expectRewound(async (old) => {
    const invalidated = /invalidating obsolete replication slot/;
    expect(await old.journal('hostkeel-db.service')).toMatch(invalidated);
  });
}, 600_000);

it('a rebuild of four minutes on a slow disk is watched to its end', async () => {
  const [primary, replica] = await rolesOf(cluster.hosts);
  await sql(primary, 'CREATE TABLE IF NOT EXISTS wide (filling char(500)) WITH (fillfactor = 10)');
  await sql(primary, "INSERT INTO wide SELECT '' FROM generate_series(1, 8000)");
  const bytes = Number(await sql(primary, 'SELECT sum(pg_database_size(oid)) FROM pg_database'));
  const disk = replica.disk(dataPathOf(replica));
  const rebuilding = replica.exec(['agent', 'rebuild', '--anyway', '--yes'], { timeoutMs: 600_000 });
  await replica.run(['sh', '-c', `until [ -e ${disk.path}/.hostkeel-copy ]; do sleep 0.05; done`]);
  await disk.slow(Math.round(bytes / 220));
  const { code, stdout, stderr } = await rebuilding.finally(disk.mend);
  expect(code, stdout + stderr).toBe(0);
  expect(stderr).toMatch(/ of \S+ MiB, \w+ left/);
  expect(stderr).toContain(`${replica.name}: its disk moves`);
}, 900_000);
