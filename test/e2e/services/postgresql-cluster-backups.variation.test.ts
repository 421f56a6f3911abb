/**
 * The backups of a PostgreSQL cluster through a failover, a new member, two rewinds and the loss of all data. Each test builds on the
 * one before. By default postgresql-backups.test.ts holds the commands, on a single server.
 */

import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { type Cluster, hurried, idOf, layCluster, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { agent, sql, untilConverged } from '../../../lab/cluster/look.ts';
import { sharedDisk } from '../../../lab/cluster/shared-disk.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import type { BackupReport } from '../../../src/backup/report/backup.ts';
import { untilWhole } from '../../support/postgresql/cluster.ts';

const patiently = { timeout: 150_000, interval: 1_000 };
const yaml = hurried(
  `${postgresqlYaml}      backup: { target: /srv/backups, full: 7d, incremental: never, verify: 7d, begin: latest }\n`,
  'cycle: 5s',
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

const restored = async (host: Host, to: string): Promise<string> => {
  const printed = await ok(host, 'restore', '--to', to, '--into', '/srv/back');
  const [start, , stop] = printed.split('\n').filter((line) => line.startsWith('  '));
  const read = `runuser -u postgres -- psql -XAt -h /srv/back -c "${query}"`;
  return (await sh(host, `${start} >&2; ${read}; ${stop} >&2; rm -r /srv/back`)).trim();
};

const stop = (host: Host) => sh(host, 'systemctl stop hostkeel hostkeel-db hostkeel-db.backup.timer');
const start = (host: Host) => sh(host, 'systemctl start --no-block hostkeel');

beforeAll(async () => {
  cluster = await layCluster({ name: 'pg-cluster-backups', server: 'postgresql', yaml });
  for (const host of cluster.hosts) await disk.mountOn(host, cluster.aws);
  const [, single] = cluster.hosts as [Host, Host];
  await single.writeFile(
    '/etc/hostkeel/agent.yaml',
    yaml.replace(/^(cluster|roles):\n( .*\n)+|^ +replication: true\n/gm, ''),
  );
  chmodSync(join(single.root, 'srv/backups'), 0o755);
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
  const lead = await untilWhole(cluster.hosts);
  await sql(lead, 'INSERT INTO t VALUES (2)');
  await ok(lead, 'backup', 'logs');
  expect(await restored(others(lead)[0], 'latest')).toBe('1 2');
}, 600_000);

it('the timers of all members make no second backup, and replicas name the primary', async () => {
  const lead = await primary();
  await onAll((host) => sh(host, 'systemctl start hostkeel-db.backup hostkeel-db.proof'));
  expect(await stored(lead)).toHaveLength(1);
  for (const args of [
    ['backup', 'now'],
    ['backup', 'logs'],
    ['rewind', '--to', 'latest'],
  ])
    expect(await agent(others(lead)[0], ...args)).toMatchObject({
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
  await ok(await primary(), 'backup', 'now', '--incremental');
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

it('a new cluster begins with all that is archived', async () => {
  await sql(await primary(), 'INSERT INTO t VALUES (9)');
  await ok(await primary(), 'backup', 'logs');
  await onAll(stop);
  await onAll(async (host) => {
    await sh(host, 'rm -r /var/lib/hostkeel/* /var/lib/hostkeel-db /etc/hostkeel-db');
    await host.writeFile(
      '/etc/hostkeel/agent.yaml',
      yaml.replace('cluster:\n', 'cluster:\n  incarnation: second\n'),
    );
    await start(host);
  });
  await untilAllRead('1 2 3 4 5 6 7 9');
}, 600_000);
