/** What `agent sessions` finds on a real PostgreSQL, and what clients see when it ends a session. */
import { join } from 'node:path';
import pg from 'pg';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { must } from '../../../lab/bed/run.ts';
import { endSession } from '../../../src/activity/end.ts';
import { readSessions } from '../../../src/activity/read.ts';
import type { Server } from '../../../src/activity/server.ts';
import { sessionsReport } from '../../../src/activity/sessions-report.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { mysql2Sql } from '../../../src/host/sql/mysql2.ts';
import { withPostgres } from '../../../src/host/sql/postgres.ts';
import { startPostgresql } from '../../support/postgresql/server.ts';

let postgresql: Awaited<ReturnType<typeof startPostgresql>>;
const ports = { primary: 5432, standby: 5433 };
const patiently = { timeout: 30_000 };
const clients: pg.Client[] = [];

const tool = (program: string, ...args: string[]) =>
  must(['runuser', '-u', 'nobody', '--', join(postgresql.bin, program), ...args], { timeoutMs: 120_000 });
const inShop = (statements: string) => postgresql.sql(statements, postgresql.urlOf('shop', 'postgres'));

beforeAll(async () => {
  postgresql = await startPostgresql();
  const { top } = postgresql;
  await postgresql.sql(`CREATE USER app SUPERUSER; CREATE DATABASE shop;
    CREATE DATABASE old ENCODING LATIN1 LOCALE 'C' TEMPLATE template0; ALTER SYSTEM SET max_prepared_transactions = 5;`);
  await tool('pg_ctl', 'restart', '-D', join(top, 'data'), '-l', join(top, 'log'));
  await inShop('CREATE TABLE stock (id INT PRIMARY KEY, note TEXT); INSERT INTO stock VALUES (1)');
}, 600_000);
afterEach(() => {
  for (const client of clients.splice(0)) client.connection.stream.destroy();
});
afterAll(() => postgresql.stop());

const serverAt = (port: number): Server => ({
  kind: 'postgresql',
  socket: join(postgresql.top, `.s.PGSQL.${port}`),
  sql: withPostgres(mysql2Sql(systemClock())),
  signal: new AbortController().signal,
});

const reportOf = async (port = ports.primary, hasStatements = true) =>
  sessionsReport(await readSessions(serverAt(port), hasStatements), {
    host: 'one',
    hasStatements,
    isWhole: false,
  });

const chainOf = async (length: number, port = ports.primary) => {
  const chain = async () => (await reportOf(port)).sessions.filter(({ depth }) => depth !== undefined);
  await expect.poll(chain, patiently).toHaveLength(length);
  return chain();
};

const connect = async (port = ports.primary, database = 'shop') => {
  const client = new pg.Client({ host: postgresql.top, port, user: 'app', database });
  clients.push(client.on('error', () => undefined));
  await client.connect();
  const pid = Number((await client.query('SELECT pg_backend_pid() AS pid')).rows[0].pid);
  const run = (statement: string) =>
    client.query(statement).then(
      () => 'ok',
      () => 'error',
    );
  return { pid, run };
};

const update = "UPDATE stock SET note = 'Pa55 🙂'";

it('shows a forgotten transaction above the migration that it blocks, and the reader behind that', async () => {
  const [holder, migration, reader] = await Promise.all([connect(), connect(), connect()]);
  await holder.run('BEGIN; TABLE stock');
  const migrated = migration.run('ALTER TABLE stock ADD b INT');
  await chainOf(2);
  const read = reader.run('TABLE stock');
  expect(await chainOf(3)).toMatchObject([
    { id: `${holder.pid}`, state: 'idle in transaction', blocks: 2, statement: 'BEGIN; TABLE stock' },
    { id: `${migration.pid}`, depth: 1, wait: { on: 'table public.stock' } },
    { id: `${reader.pid}`, depth: 2, user: 'app', database: 'shop', client: 'local' },
  ]);
  expect(await endSession(serverAt(ports.primary), holder.pid)).toBe('ended');
  expect([await migrated, await read, await holder.run('COMMIT')]).toEqual(['ok', 'ok', 'error']);
});

it('names the holder of a row for which many wait, and gives no statement unless it is asked to', async () => {
  const holder = await connect();
  await holder.run(`BEGIN; ${update}`);
  for (let n = 0; n < 40; n += 1) void (await connect()).run(update);
  await expect
    .poll(async () => (await reportOf()).sessions[0], patiently)
    .toMatchObject({ id: `${holder.pid}`, blocks: 40 });
  expect((await reportOf()).sessions[1]).toMatchObject({
    wait: { on: 'a row of public.stock' },
    statement: update,
  });
  expect(JSON.stringify(await reportOf(ports.primary, false))).not.toContain('Pa55');
  await holder.run('ROLLBACK');
  await chainOf(0);
});

it('reads statements of a database with another encoding', async () => {
  await (await connect(ports.primary, 'old')).run("BEGIN; SELECT 'café'");
  expect((await reportOf()).sessions).toMatchObject([{ statement: "BEGIN; SELECT 'caf\uFFFD'" }]);
});

it('names a prepared transaction that has a row, with a rollback that works', async () => {
  await (await connect()).run(`BEGIN; ${update}; PREPARE TRANSACTION 'it''s'`);
  const answer = (await connect()).run(update);
  const [root] = await chainOf(2);
  expect(root).toMatchObject({ kind: 'prepared', database: 'shop', blocks: 1 });
  await inShop(root?.rollback ?? '');
  expect(await answer).toBe('ok');
});

it("shows the query that holds a replica's replay up, by its snapshot or by a lock", {
  timeout: 180_000,
}, async () => {
  const { top } = postgresql;
  const data = join(top, 'standby');
  await tool('pg_basebackup', '-h', top, '-U', 'postgres', '-D', data, '-R', '-c', 'fast', '--no-sync');
  const options = `-F -h '' -k ${top} -p ${ports.standby} -c max_standby_streaming_delay=-1`;
  await tool('pg_ctl', 'start', '-D', data, '-l', join(top, 'standby.log'), '-o', options);
  try {
    for (const change of [`${update}; VACUUM stock`, 'ALTER TABLE stock ADD c INT']) {
      const reader = await connect(ports.standby);
      await reader.run('BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE stock');
      await inShop(change);
      expect(await chainOf(2, ports.standby)).toMatchObject([
        { id: `${reader.pid}` },
        { application: 'startup' },
      ]);
      expect(await endSession(serverAt(ports.standby), reader.pid)).toBe('ended');
      await chainOf(0, ports.standby);
    }
  } finally {
    await tool('pg_ctl', 'stop', '-D', data, '--mode=immediate');
  }
});

it('answers no commit that waits for a replica, however the two race', { timeout: 120_000 }, async () => {
  await postgresql.sql("ALTER SYSTEM SET synchronous_standby_names = 'away'; SELECT pg_reload_conf()");
  const waiting = await connect();
  const answers: string[] = [];
  await expect.poll(() => postgresql.sql('SHOW synchronous_standby_names'), patiently).toBe('away');
  await postgresql.sql('CHECKPOINT');
  void waiting.run('INSERT INTO stock VALUES (2)').then((answer) => answers.push(answer));
  await expect.poll(async () => (await reportOf()).counts.waitingForReplica, patiently).toBe(1);
  expect(await endSession(serverAt(ports.primary), waiting.pid)).toBe('committing');
  for (let delayMs = 0; delayMs < 30; delayMs += 1) {
    const target = await connect();
    await target.run(`BEGIN; INSERT INTO stock VALUES (${10 + delayMs})`);
    const ending = endSession(serverAt(ports.primary), target.pid);
    await new Promise((resolve) => setTimeout(resolve, delayMs));
    const answer = target.run('COMMIT').then((one) => answers.push(one));
    if ((await ending) === 'ended') await answer;
  }
  expect(answers).not.toContain('ok');
});
