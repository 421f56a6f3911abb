/** pg_recvlogical keeps its ledger through switchovers, failovers, a rewind and a copy of PostgreSQL 17. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { isAcknowledged } from '../../../lab/client/row.ts';
import { type Cluster, hurried, idOf, layCluster, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { agent, sql } from '../../../lab/cluster/look.ts';
import {
  type Consumer,
  consumerSlot,
  startConsumer,
  untilSlotOn,
  withLogicalWal,
} from '../../../lab/soak/consumer.ts';
import { fillsOf, patiently, rolesOf, succeeds, underLoad } from '../../support/postgresql/cluster.ts';

let cluster: Cluster;
let consumer: Consumer;

beforeAll(async () => {
  cluster = await layCluster({
    name: 'pg-slots',
    server: 'postgresql',
    yaml: hurried(withLogicalWal(postgresqlYaml)),
  });
  await cluster.bed.bootAll();
});
afterAll(async () => {
  await consumer?.stop();
  await cluster?.down();
});

const consumed = async (play: Parameters<typeof underLoad>[1]): Promise<void> => {
  const { writer, rows } = await underLoad(cluster, play);
  await consumer.judge(writer, rows);
  await untilSlotOn(cluster.hosts);
};

const statusOf = async (host: Host): Promise<string> => (await agent(host, 'status')).stdout;

const untilNothingIsCarried = async (): Promise<void> => {
  const traces = `SELECT name FROM pg_settings WHERE name ~ '^(hot_standby_feedback|primary_slot_name|sync.*_slots)$' AND setting <> boot_val
    UNION ALL SELECT slot_name FROM pg_replication_slots WHERE failover OR slot_name ~ '__'`;
  for (const host of cluster.hosts) await expect.poll(() => sql(host, traces), patiently).toBe('');
};

const useUpWal = (host: Host, segments: number) =>
  sql(
    host,
    `SELECT pg_logical_emit_message(false, 'test', ''), pg_switch_wal() FROM generate_series(1, ${segments})`,
  );

it('names a slot without failover, and after the remedy a switchover takes it along unread', async () => {
  const [old, next] = await rolesOf(cluster.hosts);
  await sql(old, "SELECT pg_create_logical_replication_slot('unread', 'test_decoding')");
  await sql(old, 'CREATE TABLE early AS SELECT 7 AS n');
  await agent(old, 'once');
  await expect.poll(() => statusOf(old), patiently).toContain('would lose the slot unread');
  await untilNothingIsCarried();
  await old.run(['sh', '-c', /runuser .*'/.exec(await statusOf(old))?.[0] ?? 'false']);
  await succeeds(old, 'switchover', '--yes', '--to', idOf(next));
  expect(await sql(next, "SELECT data FROM pg_logical_slot_peek_changes('unread', NULL, NULL)")).toContain(
    'n[integer]:7',
  );
  await untilSlotOn(cluster.hosts, 'unread');
  consumer = await startConsumer(cluster);
  await sql(next, "SELECT pg_drop_replication_slot('unread')");
  await untilSlotOn(cluster.hosts);
});

it('shows the consumer nothing that only a primary has which is cut off, and rewound later', async () => {
  const [old, ...replicas] = await rolesOf(cluster.hosts);
  await consumed(async (load) => {
    await cluster.bed.partition(
      [old.name],
      replicas.map(({ name }) => name),
    );
    await load.untilAcknowledged(Date.now(), replicas);
    await cluster.bed.heal();
  });
  expect((await fillsOf(old)).at(-1)).toBe('rewound');
});

it('goes on without a replica, which streams again although its slot was dropped', () =>
  consumed(async (load, [primary, away]) => {
    await away.pullPlug();
    await load.untilAcknowledged(Date.now() + 1_000, [primary]);
    await consumer.untilHas(
      load
        .rows()
        .filter(isAcknowledged)
        .map(({ n }) => n),
    );
    const drop =
      "SELECT count(pg_drop_replication_slot(slot_name)) FROM pg_replication_slots WHERE slot_name ~ '__rx$' AND NOT active";
    await expect.poll(() => sql(primary, drop), patiently).toBe('1');
    await away.boot();
  }));

it('replaces a frozen primary, for which the workers of the replicas wait', () =>
  consumed(async (load, [primary, ...replicas]) => {
    await primary.freeze();
    await load.untilAcknowledged(Date.now(), replicas);
    await primary.pullPlug();
    await primary.boot();
  }));

it('keeps the slot through a restart of the primary', () =>
  consumed(async (load, [primary]) => {
    await primary.run(['systemctl', 'restart', 'hostkeel-db']);
    await load.untilAcknowledged(Date.now(), cluster.hosts);
  }));

it('switches over without a kill while the consumer stalls, to a host that was copied meanwhile', () =>
  consumed(async (load, [old, next]) => {
    await consumer.untilHas(
      load
        .rows()
        .filter(isAcknowledged)
        .map(({ n }) => n),
    );
    await sql(old, 'ALTER SYSTEM SET wal_sender_timeout = 0');
    await sql(old, 'SELECT pg_reload_conf()');
    await consumer.whileHeld(async () => {
      await useUpWal(old, 3);
      for (const host of [old, ...cluster.hosts]) await sql(host, 'CHECKPOINT');
      await succeeds(next, 'rebuild', '--yes', '--anyway');
      await rolesOf(cluster.hosts);
      await untilSlotOn(cluster.hosts);
      expect(await sql(old, 'SELECT active::int FROM pg_replication_slots WHERE failover')).toBe('1');
      const before = (await old.journal('hostkeel-db.service')).length;
      await succeeds(old, 'switchover', '--yes', '--to', idOf(next));
      expect((await old.journal('hostkeel-db.service')).slice(before)).toContain(
        'database system is shut down',
      );
    });
  }));

it('announces a slot that nears its limit, and undoes all once the remedy has dropped it', async () => {
  const [primary, replica] = await rolesOf(cluster.hosts);
  await consumer.stop();
  await sql(primary, "ALTER SYSTEM SET max_slot_wal_keep_size = '400MB'");
  await sql(primary, 'SELECT pg_reload_conf()');
  await useUpWal(primary, 15);
  await expect.poll(() => statusOf(replica), patiently).toContain(`the slot ${consumerSlot} keeps`);
  await primary.run(['sh', '-c', /agent sql -e ".*"/.exec(await statusOf(primary))?.[0] ?? 'false']);
  await untilNothingIsCarried();
  await rolesOf(cluster.hosts);
});
