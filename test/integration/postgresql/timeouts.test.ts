/** The time-outs that are set for applications end none of the agent's sessions on PostgreSQL 17. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { must } from '../../../lab/bed/run.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { mysql2Sql } from '../../../src/host/sql/mysql2.ts';
import { withPostgres } from '../../../src/host/sql/postgres.ts';
import { superuserSessionOn, withoutTimeouts } from '../../../src/model/postgresql-session.ts';
import { startPostgresql } from '../../support/postgresql/server.ts';

let server: Awaited<ReturnType<typeof startPostgresql>>;
const slow = 'SELECT 1 AS one FROM pg_sleep(1)';

beforeAll(async () => {
  server = await startPostgresql();
  await server.sql("ALTER DATABASE postgres SET transaction_timeout = '500ms'");
}, 600_000);
afterAll(() => server.stop());

it("ends an application's transaction", async () => {
  await expect(server.sql(slow)).rejects.toThrow('transaction timeout');
});

it.each([{}, { replication: true } as const])("spares the agent's own, with %o", async (more) => {
  const target = { socket: join(server.top, '.s.PGSQL.5432'), ...more };
  const ctx = { signal: new AbortController().signal, deadlineMs: 30_000 };
  expect(await withPostgres(mysql2Sql(systemClock())).query(target, [[slow]], ctx)).toEqual([[{ one: '1' }]]);
});

it.each([
  ['agent sql', withoutTimeouts(17)],
  ['a backup', superuserSessionOn(17)],
])('spares the programs of %s', async (_, options) => {
  const argv = [join(server.bin, 'psql'), '-XAtc', slow, server.urlOf('postgres', 'postgres')];
  expect(await must(argv, { env: { PGOPTIONS: options } })).toBe('1\n');
});
