/** Five hosts with Debian 12's PostgreSQL 15, the oldest series. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Cluster, hurried, layCluster, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { updatablePostgresqlImage } from '../../../lab/cluster/images.ts';
import { sql, untilAnswered } from '../../../lab/cluster/look.ts';
import { withLogicalWal } from '../../../lab/soak/consumer.ts';
import { fillsOf, patiently, rolesOf, succeeds, underLoad } from '../../support/postgresql/cluster.ts';

let cluster: Cluster;

const yaml = hurried(withLogicalWal(postgresqlYaml), 'cycle: 4s', 'restart_interval: 2s').replace(
  'expected: 3',
  'expected: 5',
);

beforeAll(async () => {
  const image = await updatablePostgresqlImage();
  cluster = await layCluster({ name: 'pg-five', server: 'postgresql', size: 5, yaml, image });
  await cluster.bed.bootAll();
});
afterAll(() => cluster?.down());

it('loses the primary and one of the two replicas with its last commits at once', async () => {
  await underLoad(cluster, async (load, [primary, ...replicas]) => {
    await cluster.bed.partition(
      [primary.name],
      replicas.slice(0, 2).map(({ name }) => name),
    );
    await load.untilAcknowledged(Date.now() + 300, [primary]);
    const lost = [primary, ...replicas.slice(-1)];
    await Promise.all(lost.map((host) => host.pullPlug()));
    await cluster.bed.heal();
    await load.untilAcknowledged(Date.now(), replicas);
    await Promise.all(lost.map((host) => host.boot()));
  });
});

it('a primary that is cut off from two replicas says that it cannot tell whether its loss would be survived', async () => {
  const [primary, ...replicas] = await rolesOf(cluster.hosts);
  const names = replicas.slice(0, 2).map(({ name }) => name);
  await cluster.bed.partition([primary.name], names);
  const unknown = `may or may not be survived: this host gets no answer from ${names.join(', ')}`;
  await untilAnswered(primary, ['status'], 1, unknown);
  await cluster.bed.heal();
});

it('rewinds a primary that was cut off', async () => {
  const [old, ...replicas] = await rolesOf(cluster.hosts);
  await underLoad(cluster, async (load) => {
    await cluster.bed.partition(
      [old.name],
      replicas.map(({ name }) => name),
    );
    await load.untilAcknowledged(Date.now(), replicas);
    await cluster.bed.heal();
  });
  expect((await fillsOf(old)).at(-1)).toBe('rewound');
});

it('takes writes without two replicas', async () => {
  await underLoad(cluster, async (load, [primary, one, two]) => {
    await Promise.all([one.pullPlug(), two.pullPlug()]);
    await load.untilAcknowledged(Date.now() + 8_000, [primary]);
    await Promise.all([one.boot(), two.boot()]);
  });
});

it('switches over without a kill while the socket of a stalled consumer is full', async () => {
  const [old] = await rolesOf(cluster.hosts);
  const consumer = 'pg_recvlogical -d postgres --slot=cdc --create-slot --start --file=/tmp/changes'.split(
    ' ',
  );
  const patience = '--setenv=PGOPTIONS=-cwal_sender_timeout=0';
  await old.run(['systemd-run', '--unit=consumer', '--uid=postgres', patience, ...consumer]);
  const waits = () =>
    sql(old, "SELECT wait_event FROM pg_stat_activity WHERE application_name = 'pg_recvlogical'");
  await expect.poll(waits, patiently).toBe('WalSenderWaitForWAL');
  await old.run(['systemctl', 'kill', '-s', 'STOP', 'consumer']);
  await sql(old, "CREATE TABLE unread AS SELECT repeat('x', 100000) FROM generate_series(1, 100)");
  await expect.poll(waits, patiently).toBe('WalSenderWriteData');
  const before = (await old.journal('hostkeel-db.service')).length;
  await succeeds(old, 'switchover', '--yes');
  expect((await old.journal('hostkeel-db.service')).slice(before)).toContain('database system is shut down');
});
