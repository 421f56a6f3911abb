/** Three PostgreSQL voters and a read replica, which becomes the delayed one and then a voter. Each test builds on the one before. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import type { Cluster } from '../../../lab/cluster/cluster.ts';
import { idOf, layCluster, withPostgresql } from '../../../lab/cluster/cluster.ts';
import { sentenceOf, sql, untilAnswered, untilConverged } from '../../../lab/cluster/look.ts';
import { hurriedReplacingYaml, terminate, untilListed, votersOf } from '../../../lab/cluster/replace.ts';
import { shellGet } from '../../../lab/cluster/shell-http.ts';
import { primaryHostOf } from '../../../lab/cluster/standing.ts';
import {
  fillsOf,
  patiently,
  reconfigure,
  rolesOf,
  succeeds,
  untilWhole,
} from '../../support/postgresql/cluster.ts';

const yaml = withPostgresql(hurriedReplacingYaml).replace('expected: 3\n', '$&  read_replicas: true\n');

let cluster: Cluster;
let voters: readonly Host[];
let reader: Host;

beforeAll(async () => {
  cluster = await layCluster({ name: 'pg-readers', server: 'postgresql', size: 4, yaml });
  await cluster.bed.bootAll('started');
  await untilConverged(cluster.hosts, 400_000);
  const [first = []] = await votersOf(cluster);
  voters = cluster.hosts.filter((host) => first.includes(idOf(host)));
  reader = cluster.hosts.find((host) => !voters.includes(host)) as Host;
}, 900_000);
afterAll(() => cluster?.down());

const replicaAnswer = async (): Promise<number> =>
  (await shellGet((argv) => reader.exec(argv), `http://${reader.address}:8701/replica?lag=600m`)).status;
const notes = () => sql(reader, "SELECT string_agg(note, ',' ORDER BY note) FROM public.notes");
const add = (host: Host, note: string) => sql(host, `INSERT INTO public.notes VALUES ('${note}')`);
const waitOf = () => sql(reader, "SELECT wait_event FROM pg_stat_activity WHERE backend_type = 'startup'");

/** Loses the primary with a commit that only the read replica has received, and adds `note` on its successor. */
const failOverBehindReader = async (note: string): Promise<void> => {
  const [lost, ...others] = await rolesOf(voters);
  const senders = await sql(lost, "SELECT pid FROM pg_stat_replication WHERE sync_state = 'quorum'");
  // One command, because the voters reconnect within seconds.
  await sql(
    lost,
    `COPY (SELECT WHERE false) TO PROGRAM 'kill -STOP ${senders.replaceAll('\n', ' ')} $(head -1 postmaster.pid)';
  SET synchronous_commit = local; INSERT INTO public.notes VALUES ('in doubt')`,
  );
  await lost.pullPlug();
  await expect.poll(async () => add(await primaryHostOf(others), note), patiently).toBeDefined();
  await lost.boot('started');
};

it('serves reads, and neither acknowledges nor is promoted', async () => {
  const primary = await untilWhole(cluster.hosts);
  await sql(
    primary,
    "CREATE TABLE public.notes AS SELECT 'a' AS note; CREATE TABLE public.precious AS SELECT 7 AS n",
  );
  await expect.poll(notes, patiently).toBe('a');
  expect(await replicaAnswer()).toBe(200);
  expect(await succeeds(primary, 'status')).toMatch(new RegExp(`${reader.address} +read replica `));
  expect(
    await sql(primary, `SELECT sync_state FROM pg_stat_replication WHERE client_addr = '${reader.address}'`),
  ).toBe('async');
  await untilAnswered(primary, ['switchover', '--to', reader.address, '--yes'], 4, 'is not a voter');
});

it('is rewound if it is ahead of the new primary', async () => {
  await failOverBehindReader('b');
  await expect.poll(notes, patiently).toBe('a,b');
  expect(await fillsOf(reader)).toEqual(['copied', 'rewound']);
});

it('as the delayed one, keeps a dropped table through a failover and a power loss', async () => {
  await reconfigure(cluster.hosts, yaml.replace('expected: 3\n', '$&  delayed_replica: 1h\n'));
  await expect.poll(waitOf, patiently).toBe('RecoveryApplyDelay');
  expect(await replicaAnswer()).toBe(503);
  await sql(await primaryHostOf(voters), 'DROP TABLE public.precious');
  const startOf = () => sql(reader, 'SELECT pg_postmaster_start_time()');
  const start = await startOf();
  await failOverBehindReader('c');
  await expect.poll(async () => (await startOf()) !== start, patiently).toBe(true);
  await reader.pullPlug();
  await reader.boot('started');
  await untilConverged(cluster.hosts);
  expect(await untilAnswered(reader, ['status'], 0, 'orders is healthy')).toContain('delayed replica (1h)');
  expect([await notes(), await sql(reader, 'TABLE public.precious')]).toEqual(['a,b', '7']);
}, 600_000);

it('stays paused through a switchover', async () => {
  await sql(reader, 'SELECT pg_wal_replay_pause()');
  await untilAnswered(await primaryHostOf(voters), ['switchover', '--yes'], 0, '');
  const { address } = await primaryHostOf(voters);
  await expect.poll(() => sql(reader, 'SHOW primary_conninfo'), patiently).toContain(address);
  await expect.poll(() => sentenceOf(reader), patiently).toContain('an operator');
  expect(await sql(reader, 'SELECT pg_is_wal_replay_paused()::int')).toBe('1');
  await sql(reader, 'SELECT pg_wal_replay_resume()');
});

it('catches up without a rewind, and votes, when the group shrinks', async () => {
  const [primary, gone, other] = await rolesOf(voters);
  await cluster.aws.world.setDesired('orders', 3);
  await terminate(cluster, gone);
  await untilListed(cluster, [primary, other, reader]);
  await untilWhole([primary, other, reader]);
  expect([await notes(), await replicaAnswer(), await fillsOf(reader)]).toEqual([
    'a,b,c',
    200,
    ['copied', 'rewound'],
  ]);
});
