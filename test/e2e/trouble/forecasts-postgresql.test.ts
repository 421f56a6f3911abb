/** What `agent status` says while a PostgreSQL cluster nears a stop and reaches it. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { type Cluster, hurried, layCluster, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { overviewOf, sql } from '../../../lab/cluster/look.ts';
import { statusSaying, typeRemedyOn } from '../../support/forecasts-on-hosts.ts';
import { rolesOf } from '../../support/postgresql/cluster.ts';
import { sql as psql } from '../../support/postgresql/index.ts';

let cluster: Cluster;
let primary: Host;
let replica: Host;

const write = () => psql(primary, 'INSERT INTO orders DEFAULT VALUES', 'shop');

/** A VACUUM makes the server take the new limits. */
const age = (by: number) => {
  const id = (back: number) =>
    `((pg_snapshot_xmax(pg_current_snapshot())::text::int8 + 4294967296 - ${back}) % 4294967296)::text::xid`;
  const statements = `UPDATE pg_class SET relfrozenxid = ${id(by)} WHERE relname = 'invoices';
    UPDATE pg_database SET datfrozenxid = ${id(by + 1_000)} WHERE datname = 'shop'; VACUUM orders`;
  return psql(primary, statements, 'shop');
};

beforeAll(async () => {
  const yaml = hurried(`${postgresqlYaml}      settings: { max_prepared_transactions: 5 }\n`);
  cluster = await layCluster({ name: 'pg-forecasts', server: 'postgresql', yaml });
  await cluster.bed.bootAll();
  [primary, replica] = await rolesOf(cluster.hosts);
  await psql(primary, 'CREATE TABLE orders (id serial); CREATE TABLE invoices (n int)', 'shop');
});
afterAll(() => cluster?.down());

it('warns of wraparound on every host, is down at the stop without a failover, and the remedy ends it', async () => {
  const { epoch } = (await overviewOf(replica)) ?? {};
  await psql(primary, "BEGIN; LOCK invoices; PREPARE TRANSACTION 'pay-17'", 'shop');
  await age(600_000_000);
  await statusSaying(replica, 0, /is healthy[\s\S]*warning: .*the prepared transaction 'pay-17'/);
  await age(2_120_000_000);
  await statusSaying(replica, 1, /is degraded\. \S+ takes the writes[\s\S]*pay-17/);
  await age(2_145_000_000);
  await expect(write()).rejects.toThrow('is not accepting commands');
  const status = await statusSaying(replica, 1, /is down\. .* is refusing writes[\s\S]*ids are used up/);
  await typeRemedyOn(primary, status);
  await statusSaying(replica, 0, /is healthy\. \S+ takes the writes/);
  await write();
  expect((await overviewOf(replica))?.epoch).toBe(epoch);
});

it('is down while the primary is read-only by default', async () => {
  await sql(primary, 'ALTER SYSTEM SET default_transaction_read_only = on');
  await sql(primary, 'SELECT pg_reload_conf()');
  await typeRemedyOn(
    primary,
    await statusSaying(replica, 1, /is down[\s\S]*default_transaction_read_only is on/),
  );
  await statusSaying(replica, 0, /takes the writes/);
  await write();
});

it('names a sequence near its end in agent check', async () => {
  await psql(primary, "SELECT setval('orders_id_seq', 1800000000)", 'shop');
  const { stdout } = await primary.exec(['agent', 'check']);
  console.log(stdout);
  expect(stdout).toContain(
    'warning db/sequences: the sequence public.orders_id_seq in shop is at 1,800,000,000',
  );
});
