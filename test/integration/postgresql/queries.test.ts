/** What `agent queries` finds in pg_stat_statements of a real PostgreSQL. Each test builds on the one before. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { must } from '../../../lab/bed/run.ts';
import { queriesReport, rank } from '../../../src/activity/queries-report.ts';
import { readStatistics, readTexts } from '../../../src/activity/read.ts';
import { ask, type Server } from '../../../src/activity/server.ts';
import { between, isCollected, type Statistics, type Uncollected } from '../../../src/activity/statements.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { mysql2Sql } from '../../../src/host/sql/mysql2.ts';
import { withPostgres } from '../../../src/host/sql/postgres.ts';
import { startPostgresql } from '../../support/postgresql/server.ts';

let postgresql: Awaited<ReturnType<typeof startPostgresql>>;
let server: Server;

beforeAll(async () => {
  postgresql = await startPostgresql();
  const socket = join(postgresql.top, '.s.PGSQL.5432');
  const { signal } = new AbortController();
  server = { kind: 'postgresql', socket, sql: withPostgres(mysql2Sql(systemClock())), signal };
  await postgresql.sql(
    "CREATE USER app SUPERUSER; CREATE DATABASE old ENCODING LATIN1 LOCALE 'C' TEMPLATE template0;",
  );
}, 600_000);
afterAll(() => postgresql.stop());

const read = async (): Promise<Statistics> => {
  const found = await readStatistics(server);
  if (!isCollected(found)) throw new Error(found.because);
  return found;
};

const statementsDuring = async (act: () => Promise<unknown>, hasStatements = true) => {
  const before = await read();
  await act();
  const ranking = rank(between(before, await read(), 1), 'calls', 100);
  const texts = await readTexts(server, ranking.costliest);
  return queriesReport(ranking, texts, { host: 'one', server: 'postgresql', hasStatements }).statements;
};

it('names what is missing, and each statement that it gives mends that', async () => {
  const lacking = async () => (await readStatistics(server)) as Uncollected;
  expect(await lacking()).toEqual({ because: 'shared_preload_libraries lacks pg_stat_statements' });
  await postgresql.sql('ALTER SYSTEM SET shared_preload_libraries = pg_stat_statements');
  const { bin, top } = postgresql;
  await must(
    [
      'runuser',
      '-u',
      'nobody',
      '--',
      join(bin, 'pg_ctl'),
      'restart',
      '-D',
      join(top, 'data'),
      '-l',
      join(top, 'log'),
    ],
    { timeoutMs: 120_000 },
  );
  await postgresql.sql((await lacking()).statement ?? '');
  await read();
  await postgresql.sql(`DROP EXTENSION pg_stat_statements; CREATE SCHEMA "my ""tools";
    CREATE EXTENSION pg_stat_statements SCHEMA "my ""tools" VERSION '1.8'`);
  await postgresql.sql((await lacking()).statement ?? '');
  await read();
}, 180_000);

it("sums a statement's users, and counts none of the agent's own", async () => {
  const found = await statementsDuring(async () => {
    for (const user of ['app', 'postgres'])
      await postgresql.sql("SELECT length('ann')", postgresql.urlOf('postgres', user));
    await ask(server, ["ALTER ROLE app PASSWORD 'ann'", 'SELECT now()']);
  });
  expect(found).toMatchObject([{ calls: 2, database: 'postgres', statement: 'SELECT length($1)' }]);
});

it('reads the statements of a database with another encoding', async () => {
  const url = `${postgresql.urlOf('old', 'app')}&client_encoding=UTF8`;
  expect(await statementsDuring(() => postgresql.sql('SELECT 1 AS größe', url))).toMatchObject([
    { database: 'old', statement: 'SELECT $1 AS größe' },
  ]);
});

it('shows comments and utility statements to root alone', async () => {
  const act = () =>
    postgresql.sql("ALTER ROLE app PASSWORD 'ann'; SELECT /* ann */ 1, 2; DO $$ BEGIN PERFORM 'ann'; END $$");
  const count = async (hasStatements: boolean) =>
    (await statementsDuring(act, hasStatements)).filter(({ statement }) => statement?.includes('ann')).length;
  expect([await count(true), await count(false)]).toEqual([3, 0]);
});

it('keeps the figures while a statement has bytes that no encoding allows', async () => {
  await postgresql.sql("CREATE DATABASE raw ENCODING SQL_ASCII LOCALE 'C' TEMPLATE template0");
  const url = `${postgresql.urlOf('raw', 'app')}&client_encoding=SQL_ASCII`;
  const found = await statementsDuring(() =>
    postgresql.sql(String.raw`SELECT E'SELECT /* caf\xe9 */ 1' \gexec`, url),
  );
  expect(found.map(({ database, calls, statement }) => [database, calls, statement])).toContainEqual([
    'raw',
    1,
    undefined,
  ]);
});

it('counts what has run since a reset in the middle', async () => {
  await postgresql.sql('SELECT 1; SELECT 2; SELECT 3');
  const found = await statementsDuring(() =>
    postgresql.sql('SELECT "my ""tools".pg_stat_statements_reset(); SELECT 4'),
  );
  expect(found).toContainEqual(expect.objectContaining({ calls: 1, statement: 'SELECT $1' }));
});

it.for([
  ['the database', 'ALTER DATABASE postgres OWNER TO shop'],
  ['the schema', 'ALTER SCHEMA "my ""tools" OWNER TO shop'],
  ['a part of the extension', 'ALTER FUNCTION "my ""tools".pg_stat_statements_info OWNER TO shop'],
])(
  'calls nothing while an application owns %s, and its statement mends that',
  async ([what, giving = '']) => {
    const counted = await read();
    await postgresql.sql(`DROP ROLE IF EXISTS shop; CREATE USER shop; ${giving}`);
    const { because, statement = '' } = (await readStatistics(server)) as Uncollected;
    expect(because).toMatch(new RegExp(`^${what}.* belongs to a role that is no superuser`));
    expect(await readTexts(server, counted.counters)).toEqual(new Map());
    await postgresql.sql(statement);
    await read();
  },
);
