/** A PostgreSQL member that has most of the data fetches only what differs, as counted by its network interface. */

import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import {
  type Cluster,
  hurried,
  layCluster,
  postgresqlSecretName,
  postgresqlSecrets,
  postgresqlYaml,
} from '../../../lab/cluster/cluster.ts';
import { sql } from '../../../lab/cluster/look.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import { startMinioBeside, tlsS3 } from '../../../lab/s3/beside-hosts.ts';
import { login } from '../../../lab/s3/minio.ts';
import { rebuildsOverOldData } from '../../support/journey/postgresql-delta.ts';
import { fillsOf, rolesOf, untilWhole } from '../../support/postgresql/cluster.ts';

const patiently = { timeout: 240_000, interval: 1_000 };
const folder = '/var/lib/hostkeel-db';
/** Of random bytes, which no compression shrinks. */
const tableBytes = 100e6;
/** A verification would fetch a whole backup while the bytes are counted. */
const yaml = hurried(
  `${postgresqlYaml}      backup: { target: "s3://backups/shop", endpoint: "${tlsS3.endpoint}", ca_file: ${tlsS3.caFile}, incremental: never, verify: never }
      settings: { max_slot_wal_keep_size: 64MB, wal_keep_size: 32MB, max_wal_size: 64MB, min_wal_size: 32MB }\n`,
  'cycle: 5s',
);
const digest = 'SELECT sum(hashtext(n || md5(bytes))) FROM bulk';
let cluster: Cluster;

const ok = (host: Host, ...args: string[]) => host.run(['agent', ...args], { timeoutMs: 400_000 });

/** Whatever is sent to the host, until its data is replaced once more and equals the primary's. */
const receivedWhile = async (host: Host, act: () => Promise<unknown>): Promise<number> => {
  const received = async () =>
    Number(
      await host.run([
        'sh',
        '-c',
        "sed -n '/ lo:/d; s/.*: *//p' /proc/net/dev | awk '{ n += $1 } END { print n }'",
      ]),
    );
  const fills = await fillsOf(host);
  const before = await received();
  await act();
  await vi.waitFor(async () => expect(await fillsOf(host)).toEqual([...fills, 'copied']), patiently);
  const bytes = (await received()) - before;
  console.log(`${expect.getState().currentTestName}: ${bytes} bytes`);
  const primary = await untilWhole(cluster.hosts);
  await vi.waitFor(async () => expect(await sql(host, digest)).toBe(await sql(primary, digest)), patiently);
  return bytes;
};

beforeAll(async () => {
  cluster = await layCluster({ name: 'pg-delta', server: 'postgresql', yaml });
  await cluster.aws.world.putSecret(postgresqlSecretName, {
    ...postgresqlSecrets,
    'backup-encryption': '7d1f0c9be24a8635f1d07c4e9a2b5863',
    'backup-s3': { username: login.AWS_ACCESS_KEY_ID, password: login.AWS_SECRET_ACCESS_KEY },
  });
  const [first, ...others] = cluster.hosts as [Host, Host, Host];
  await first.boot('started');
  await startMinioBeside(cluster.bed, first, 'backups');
  for (const host of others) {
    await host.writeFile(tlsS3.caFile, await first.readFile(tlsS3.caFile));
    await host.writeFile(
      '/etc/hosts',
      `${await host.readFile('/etc/hosts')}${cluster.bed.address} s3.test\n`,
    );
  }
  await Promise.all(others.map((host) => host.boot('started')));
  const primary = await vi.waitFor(() => untilWhole(cluster.hosts), { timeout: 400_000 });
  // In parts, so that the replicas keep within the WAL that is kept for them.
  await sql(primary, 'CREATE EXTENSION pgcrypto; CREATE TABLE bulk (n int, bytes bytea)');
  for (let part = 0; part < 4; part++)
    await sql(
      primary,
      `INSERT INTO bulk SELECT n, gen_random_bytes(1000) FROM generate_series(1, ${tableBytes / 4_000}) n`,
    );
  await sql(primary, 'VACUUM FREEZE');
  await vi.waitFor(() => ok(primary, 'backup', 'now', '--here'), patiently);
  // A restore that compared whole files would now fetch the table.
  await sql(primary, "UPDATE bulk SET bytes = 'changed' WHERE n = 7; CHECKPOINT");
  await ok(primary, 'backup', 'logs');
}, 1_200_000);
afterAll(() => cluster?.down(), 120_000);

it('a rebuild that discards the old data builds on it', async () => {
  const [, replica] = await rolesOf(cluster.hosts);
  await sql(replica, 'CHECKPOINT');
  expect(await receivedWhile(replica, () => rebuildsOverOldData(cluster.hosts))).toBeLessThan(tableBytes / 2);
}, 600_000);

it('a rebuild that keeps the old data leaves it whole, and copies a member', async () => {
  const [, replica] = await rolesOf(cluster.hosts);
  const bytes = await receivedWhile(replica, () => ok(replica, 'rebuild', '--anyway', '--yes'));
  expect(bytes).toBeGreaterThan(tableBytes);
  const kept = await replica.run(['sh', '-c', `du -sb ${folder}/.hostkeel-kept-*/base`]);
  expect(Number.parseInt(kept, 10)).toBeGreaterThan(tableBytes);
}, 600_000);

it('a replica whose WAL the primary has removed builds on its data', async () => {
  const [primary, absent] = await rolesOf(cluster.hosts);
  await absent.run(['systemctl', 'stop', 'hostkeel', 'hostkeel-db']);
  for (let n = 0; n < 14; n++) {
    await sql(primary, `INSERT INTO bulk VALUES (${n}, ''); SELECT pg_switch_wal()`);
    await sql(primary, 'CHECKPOINT');
  }
  await ok(primary, 'backup', 'logs');
  await sql(primary, 'CHECKPOINT');
  const start = () => absent.run(['systemctl', 'start', '--no-block', 'hostkeel']);
  expect(await receivedWhile(absent, start)).toBeLessThan(tableBytes / 2);
}, 600_000);

it('a former primary whose pg_rewind dies halfway saves its own WAL, and builds on the rest', async () => {
  const [old, ...replicas] = await rolesOf(cluster.hosts);
  const dying = `printf '#!/bin/sh\\nrm -r data/global; exit 1\\n' | tee /usr/lib/postgresql/*/bin/pg_rewind`;
  await old.run(['sh', '-c', dying]);
  await cluster.bed.partition(
    [old.name],
    replicas.map(({ name }) => name),
  );
  await sql(old, "SET synchronous_commit = local; INSERT INTO bulk VALUES (666, 'errant')");
  const next = await vi.waitFor(() => primaryHostOf(replicas), patiently);
  await vi.waitFor(() => ok(next, 'backup', 'logs'), patiently);
  expect(await receivedWhile(old, () => cluster.bed.heal())).toBeLessThan(tableBytes / 2);
  expect(await old.run(['ls', '-A', folder])).toMatch(/\.hostkeel-unacknowledged-.*\.tar\.gz$/m);
}, 600_000);
