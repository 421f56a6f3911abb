/**
 * A PostgreSQL cluster's backups, from a replica and through failovers, a new member, two rewinds and the loss of all data. Each test
 * builds on the one before.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { isAcknowledged } from '../../../lab/client/row.ts';
import { type Cluster, hurried, idOf, layCluster, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { agent, sql, untilConverged } from '../../../lab/cluster/look.ts';
import { sharedDisk } from '../../../lab/cluster/shared-disk.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import type { BackupReport } from '../../../src/backup/report/backup.ts';
import { reconfigure, rolesOf, succeeds, underLoad, untilWhole } from '../../support/postgresql/cluster.ts';

const patiently = { timeout: 150_000, interval: 1_000 };
let yaml = hurried(
  `${postgresqlYaml}      backup: { target: /srv/backups, full: 7d, incremental: never, verify: 7d, begin: latest }\n`,
  'cycle: 5s',
  'restart_interval: 2s',
);
const query = "SELECT string_agg(n::text, ' ' ORDER BY n) FROM t";
const disk = sharedDisk('/srv/backups');
const moments = { beforeFailover: '', beforeRewind: '' };
let cluster: Cluster;

const sh = (host: Host, script: string) => host.run(['sh', '-ec', script], { timeoutMs: 180_000, cwd: '/' });
const ok = (host: Host, ...args: string[]) => host.run(['agent', ...args], { timeoutMs: 400_000 });
const onAll = <T>(run: (host: Host) => Promise<T>) => Promise.all(cluster.hosts.map(run));
const primary = (hosts = cluster.hosts) => vi.waitFor(() => primaryHostOf(hosts), patiently);
const others = (host: Host) => cluster.hosts.filter((one) => one !== host) as [Host, Host];
const stored = async (host: Host) =>
  (JSON.parse(await ok(host, 'backup', 'list', '--format=json')) as BackupReport).backups;
const untilStored = (host: Host, count: number) =>
  vi.waitFor(async () => expect(await stored(host)).toHaveLength(count), patiently);
const untilAllRead = (rows: string) =>
  vi.waitFor(
    async () => expect(await onAll((host) => sql(host, query))).toEqual([rows, rows, rows]),
    patiently,
  );

const moment = async (): Promise<string> => {
  await sleep(1_000);
  return new Date().toISOString().slice(0, 19).replace('T', ' ');
};

const restored = async (host: Host, to: string, asked = query): Promise<string> => {
  const printed = await ok(host, 'restore', '--to', to, '--into', '/srv/back');
  const [start, , stop] = printed.split('\n').filter((line) => line.startsWith('  '));
  const read = `runuser -u postgres -- psql -XAt -h /srv/back -c "${asked}"`;
  return (await sh(host, `${start} >&2; ${read}; ${stop} >&2; rm -r /srv/back`)).trim();
};

const stop = (host: Host) => sh(host, 'systemctl stop hostkeel hostkeel-db hostkeel-db.backup.timer');
const start = (host: Host) => sh(host, 'systemctl start --no-block hostkeel');

const whose = '/var/lib/hostkeel-db/data/base/whose';
/** A file among the data that differs by host, so that a restore shows whose files were read. */
const markData = (hosts = cluster.hosts) =>
  Promise.all(
    hosts.map((host) => sh(host, `rm -f ${whose}; printf ${idOf(host)} >${whose}; chown postgres: ${whose}`)),
  );
const readFrom = (host: Host) => restored(host, 'latest', "SELECT pg_read_file('base/whose')");
/** A backup on that host hangs at this file. */
const blockData = (host: Host) => sh(host, `rm ${whose}; runuser -u postgres -- mkfifo ${whose}`);
const untilBlocked = (host: Host) =>
  vi.waitFor(() => sh(host, 'grep -qs -e wait_for_partner -e fifo_open /proc/[0-9]*/wchan'), patiently);
/** A new repository makes a backup due. */
const named = (name: string) =>
  yaml.replace('backup: {', `backup: { name: ${name},`).replace('verify: 7d', 'verify: never');

/** The replicas restart by themselves, and the primary after a switchover. */
const changeArchiveMode = async (text: string, mode: string): Promise<Host> => {
  const untilMode = (hosts: readonly Host[]) =>
    vi.waitFor(async () => {
      for (const host of hosts) expect(await sql(host, 'SHOW archive_mode')).toBe(mode);
    }, patiently);
  const old = await primary();
  await reconfigure(cluster.hosts, text);
  await untilMode(others(old));
  await vi.waitFor(() => succeeds(old, 'switchover', '--yes'), patiently);
  await untilMode([old]);
  return untilWhole(cluster.hosts);
};

beforeAll(async () => {
  cluster = await layCluster({ name: 'pg-cluster-backups', server: 'postgresql', yaml });
  for (const host of cluster.hosts) await disk.mountOn(host, cluster.aws);
  const [, single] = cluster.hosts as [Host, Host];
  await single.writeFile(
    '/etc/hostkeel/agent.yaml',
    yaml.replace(/^(cluster|roles):\n( .*\n)+|^ +replication: true\n/gm, ''),
  );
  await single.boot('started');
}, 600_000);

afterAll(async () => {
  await disk.remove();
  await cluster?.down();
}, 120_000);

it('a single server becomes the first primary, and its backup leads into the cluster', async () => {
  const [, single] = cluster.hosts as [Host, Host];
  await untilStored(single, 1);
  await sh(single, "runuser -u postgres -- psql -c 'CREATE TABLE t AS SELECT 1 AS n'");
  await single.writeFile('/etc/hostkeel/agent.yaml', yaml);
  await sh(single, 'systemctl restart --no-block hostkeel');
  await Promise.all(others(single).map((host) => host.boot('started')));
  await untilAllRead('1');
  // No server takes writes while the single one restarts as a member.
  const lead = await vi.waitFor(() => untilWhole(cluster.hosts), patiently);
  await sql(lead, 'INSERT INTO t VALUES (2)');
  await ok(lead, 'backup', 'logs');
  expect(await restored(others(lead)[0], 'latest')).toBe('1 2');
}, 600_000);

it('the timers of all members make no second backup, and replicas name the primary', async () => {
  const lead = await primary();
  await onAll((host) => sh(host, 'systemctl start hostkeel-db.backup hostkeel-db.proof'));
  expect(await stored(lead)).toHaveLength(1);
  for (const args of [
    ['backup', 'logs'],
    ['rewind', '--to', 'latest'],
  ])
    expect(await agent(others(lead)[0], ...args, '--host', others(lead)[0].address)).toMatchObject({
      code: 4,
      stderr: expect.stringContaining(`run this on ${idOf(lead)}`),
    });
  for (const host of cluster.hosts)
    await vi.waitFor(async () => {
      const { stdout } = await agent(host, 'check', '--format=json');
      for (const words of ['F is complete', 'F was restored', 'the archive keeps up'])
        expect(stdout).toContain(words);
    }, patiently);
}, 600_000);

it('a successor archives what the dead primary could not', async () => {
  const old = await primary();
  await sh(old, 'chmod -x /usr/bin/pgbackrest');
  for (const n of [3, 4]) {
    await sql(old, 'SELECT pg_switch_wal()');
    await sql(old, `INSERT INTO t VALUES (${n})`);
  }
  moments.beforeFailover = await moment();
  await sql(old, 'INSERT INTO t VALUES (5)');
  await old.pullPlug();
  const lead = await primary(others(old));
  await sql(lead, 'INSERT INTO t VALUES (6)');
  await ok(lead, 'backup', 'logs');
  expect(await restored(lead, 'latest')).toBe('1 2 3 4 5 6');
  expect(await restored(lead, moments.beforeFailover)).toBe('1 2 3 4');
  await old.boot('started');
  await sh(old, 'chmod +x /usr/bin/pgbackrest');
  await untilAllRead('1 2 3 4 5 6');
}, 600_000);

it.for([
  ['from the repository', '+x', 'restored from the repository'],
  ['from a member if the repository fails', '-x', 'the repository is not used'],
] as const)('a host without data fills %s', { timeout: 600_000 }, async ([, mode, words]) => {
  await untilConverged(cluster.hosts);
  const [host] = others(await primary());
  await stop(host);
  const before = (await host.journal()).length;
  await sh(host, `rm -r /var/lib/hostkeel-db /etc/hostkeel-db; chmod ${mode} /usr/bin/pgbackrest`);
  await start(host);
  await untilAllRead('1 2 3 4 5 6');
  await untilConverged(cluster.hosts);
  await sh(host, 'chmod +x /usr/bin/pgbackrest');
  expect((await host.journal()).slice(before)).toContain(words);
});

it('a rewind takes all members back, and another undoes it', async () => {
  await vi.waitFor(async () => ok(await primary(), 'backup', 'now', '--incremental', '--here'), patiently);
  await sql(await primary(), 'INSERT INTO t VALUES (7)');
  moments.beforeRewind = await moment();
  await ok(await primary(), 'rewind', '--to', moments.beforeFailover, '--yes');
  await sql(await primary(), 'INSERT INTO t VALUES (8)');
  await untilAllRead('1 2 3 4 8');
  await untilStored(await primary(), 3);
  await ok(await primary(), 'rewind', '--to', moments.beforeRewind, '--yes');
  await untilAllRead('1 2 3 4 5 6 7');
  await untilStored(await primary(), 4);
}, 900_000);

it('agents that have lost their state do not rewind again', async () => {
  await sql(await primary(), 'INSERT INTO t VALUES (9)');
  await onAll(stop);
  await onAll(async (host) => {
    await sh(host, 'rm -r /var/lib/hostkeel/*');
    await start(host);
  });
  await untilWhole(cluster.hosts);
  await untilAllRead('1 2 3 4 5 6 7 9');
});

it('a new cluster begins with all that is archived', async () => {
  await ok(await primary(), 'backup', 'logs');
  await onAll(stop);
  yaml = yaml.replace('cluster:\n', 'cluster:\n  incarnation: second\n');
  await onAll(async (host) => {
    await sh(host, 'rm -r /var/lib/hostkeel/* /var/lib/hostkeel-db /etc/hostkeel-db');
    await host.writeFile('/etc/hostkeel/agent.yaml', yaml);
    await start(host);
  });
  await untilAllRead('1 2 3 4 5 6 7 9');
}, 600_000);

it('backups are added to a running cluster, and a replica makes the first', async () => {
  await untilWhole(cluster.hosts);
  await changeArchiveMode(yaml.replace(/^ +backup: .*\n/m, ''), 'off');
  await onAll((host) =>
    sh(host, 'test ! -e /etc/hostkeel-db/pgbackrest.pem; ! systemctl is-active hostkeel-db.pgbackrest'),
  );
  await markData();
  const lead = await changeArchiveMode(named('added'), 'always');
  await untilStored(lead, 1);
  expect(others(lead).map(idOf)).toContain(await readFrom(lead));
  expect(await restored(lead, 'latest')).toBe(await sql(lead, query));
}, 600_000);

it('one backup by hand runs at a time, and holds up no switchover', async () => {
  const [lead, one, other] = await rolesOf(cluster.hosts);
  expect(await agent(lead, 'backup', 'now', '--host', 'primary')).toMatchObject({
    code: 4,
    stderr: expect.stringContaining('--here'),
  });
  await markData();
  await blockData(one);
  const cut = one.run(['agent', 'backup', 'now'], { timeoutMs: 200_000 }).catch(String);
  await untilBlocked(one);
  for (const host of [lead, other])
    expect(await agent(host, 'backup', 'now', '--here')).toMatchObject({ code: 75 });
  await succeeds(lead, 'switchover', '--to', idOf(one), '--yes');
  expect(await cut).toContain('stopped replicating');
  await markData();
  await onAll((host) => sh(host, 'systemctl start hostkeel-db.backup'));
  await vi.waitFor(() => ok(other, 'backup', 'now', '--incremental'), patiently);
  await ok(other, 'backup', 'now');
  expect(await readFrom(one)).toBe(idOf(other));
}, 600_000);

it('a backup that a failover cuts short is made again, and restores all acknowledged rows', async () => {
  const { rows, writer } = await underLoad(cluster, async (_, [old, ...replicas]) => {
    const [first] = replicas.toSorted((a, b) => (idOf(a) < idOf(b) ? -1 : 1)) as [Host];
    await markData();
    await blockData(first);
    await reconfigure(cluster.hosts, named('cut'));
    await untilBlocked(first);
    await old.pullPlug();
    await markData([first]);
    await untilStored(await primary(replicas), 1);
    await old.boot('started');
  });
  await ok(writer, 'backup', 'logs');
  const found = new Set((await restored(writer, 'latest', 'TABLE client.numbers')).split('\n').map(Number));
  expect(rows.filter(isAcknowledged).filter(({ n }) => !found.has(n))).toEqual([]);
  expect(others(writer).map(idOf)).toContain(await readFrom(writer));
}, 600_000);

it('the primary makes the backup if all replicas fail, and says why', async () => {
  const lead = await primary();
  const dropIn = '/run/systemd/system/hostkeel-db.pgbackrest.service.d';
  await markData();
  await sh(lead, `mkdir ${dropIn}; printf '[Service]\\nPrivateNetwork=yes' >${dropIn}/closed.conf`);
  await sh(lead, 'systemctl daemon-reload; systemctl restart hostkeel-db.pgbackrest');
  await reconfigure(cluster.hosts, named('closed'));
  await vi.waitFor(
    async () =>
      expect((await agent(lead, 'check', '--format=json')).stdout).toMatch(
        /the primary made it, because .*port 8432/,
      ),
    patiently,
  );
  expect(await readFrom(lead)).toBe(idOf(lead));
}, 600_000);
