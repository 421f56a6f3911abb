/** A real subscription with PostgreSQL's defaults comes to wait for a replica, and no event trigger runs for that. */
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { Sql } from '../../../src/host/sql/port.ts';
import { withPostgres } from '../../../src/host/sql/postgres.ts';
import { premisesReport } from '../../../src/protocol/terms/premises-report.ts';
import { withWaivers } from '../../../src/services/common/premises/option.ts';
import { hastySubscriptions } from '../../../src/services/postgresql/premises/findings.ts';
import { readPremises } from '../../../src/services/postgresql/premises/observe.ts';
import { subscriptionStages } from '../../../src/services/postgresql/premises/subscriptions.ts';
import * as by from '../../support/builders/mysql.ts';
import { startServer } from '../../support/postgresql/move.ts';
import { inputOf } from '../../unit/services/postgresql/sample.ts';

const patiently = { timeout: 60_000 };
const call = { signal: new AbortController().signal, deadlineMs: 60_000 };
const server = await startServer(18);
afterAll(() => server.stop());
const sql: Sql = {
  query: (endpoint, ...rest) =>
    withPostgres({} as Sql).query(
      { ...endpoint, socket: join(server.top, `.s.PGSQL.${server.port}`) },
      ...rest,
    ),
};

/** Runs the steps of one pass of the primary, and returns their events. */
const pass = async (waive: readonly string[] = []): Promise<readonly unknown[]> => {
  const input = inputOf({ replication: true });
  const answers = await readPremises(sql, input, 0, call);
  const broken = withWaivers(hastySubscriptions('db', answers), { waive });
  const db = {
    readOnly: false,
    ...premisesReport.write({ primaryPremises: { epoch: 1, number: 1, broken } }),
  };
  const steps = subscriptionStages(input, by.facts('i-1', { published: { db } }), answers)
    .flatMap(({ wants }) => wants)
    .flatMap((want) => (want.kind === 'do' && want.step.kind === 'sql.run' ? [want.step] : []));
  for (const { target, statements } of steps) await sql.query(target, statements, call);
  return steps.map(({ event }) => event);
};

it('confirms rows without a replica only while that is waived', { timeout: 240_000 }, async () => {
  await server.sql('CREATE DATABASE shop; CREATE DATABASE feed', 'postgres');
  await server.sql(
    "CREATE TABLE feed (n int PRIMARY KEY); CREATE PUBLICATION feed FOR TABLE feed; SELECT pg_create_logical_replication_slot('feed', 'pgoutput')",
    'feed',
  );
  await server.sql(`CREATE TABLE feed (n int PRIMARY KEY);
    CREATE SUBSCRIPTION feed CONNECTION 'host=${server.top} port=${server.port} user=postgres dbname=feed' PUBLICATION feed WITH (create_slot = false, copy_data = false);
    CREATE FUNCTION trap() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN RAISE ''it ran''; END';
    CREATE EVENT TRIGGER trap ON ddl_command_start EXECUTE FUNCTION trap(); ALTER EVENT TRIGGER trap ENABLE ALWAYS`);
  await server.sql("ALTER SYSTEM SET synchronous_standby_names = 'absent'; SELECT pg_reload_conf()");
  const feed = (n: number) =>
    server.sql(`SET synchronous_commit = local; INSERT INTO feed VALUES (${n})`, 'feed');

  expect(await pass(['subscriptions-without-wait'])).toEqual([]);
  await feed(1);
  await expect.poll(() => server.sql('TABLE feed'), patiently).toBe('1');

  expect(await pass()).toEqual([expect.stringContaining('now wait for a replica (feed in shop)')]);
  expect(await pass()).toEqual([]);
  await feed(2);
  await expect
    .poll(
      () => server.sql("SELECT backend_type FROM pg_stat_activity WHERE wait_event = 'SyncRep'"),
      patiently,
    )
    .toBe('logical replication apply worker');
  expect(await server.sql('TABLE feed')).toBe('1');
});
