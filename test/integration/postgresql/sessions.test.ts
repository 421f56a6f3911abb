/** What a pool's requests see when a real PostgreSQL closes their sessions. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeRequests, faultsOfRequests, noFaults, startRequests } from '../../../lab/client/requests.ts';
import { postgresql } from '../../../lab/database/postgresql.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { sessionCloser } from '../../../src/host/sessions/close.ts';
import { mysql2Sql } from '../../../src/host/sql/mysql2.ts';
import { withPostgres } from '../../../src/host/sql/postgres.ts';
import { findPlace } from '../../support/mysql/place.ts';
import { startPostgresql } from '../../support/postgresql/server.ts';
import { holdingRouter } from '../../support/router/holding.ts';

const place = await findPlace();
const host = place.address('1');
let server: Awaited<ReturnType<typeof startPostgresql>>;

beforeAll(async () => {
  server = await startPostgresql(host);
  const hba = join(server.top, 'data/pg_hba.conf');
  await server.sql(`COPY (VALUES ('local all all trust'), ('host all all 127.0.0.0/8 trust')) TO '${hba}';
    SELECT pg_reload_conf(); CREATE USER spared; CREATE TABLE numbers (n INT PRIMARY KEY)`);
}, 600_000);
afterAll(async () => {
  await server.stop();
  place.leave();
});

const closeSessions = () => {
  const target = { socket: join(server.top, '.s.PGSQL.5432'), replication: true } as const;
  const clock = systemClock();
  const close = sessionCloser(withPostgres(mysql2Sql(clock)), clock);
  return close({ protocol: 'postgresql', target, spared: ['spared'] }, new AbortController().signal);
};

const sessions = "FROM pg_stat_activity WHERE usename = 'postgres' AND client_addr IS NOT NULL";

it('commits no request that fails', { timeout: 240_000 }, async () => {
  const router = await holdingRouter(host, 5432);
  const login = { ...router.place, user: 'postgres', password: '' };
  const plan = { login, table: 'numbers', first: 1, workers: 16, betweenMs: 0 };
  const { seen, stop } = startRequests({ driver: 'postgresql', ...plan });
  for (let round = 0; round < 20; round++) {
    await expect.poll(() => server.sql(`SELECT count(*) ${sessions}`), { timeout: 30_000 }).toBe('16');
    await router.holding(async () => {
      await closeSessions();
      // As a fast shutdown does.
      await server.sql(`SELECT pg_terminate_backend(pid) ${sessions}`);
    });
  }
  console.log(describeRequests(await stop()));
  const stored = new Set((await server.sql('SELECT n FROM numbers')).split('\n').map(Number));
  expect(faultsOfRequests(seen, 'postgresql', stored)).toEqual(noFaults);
});

it('lets an open transaction end, rolls an endless one back, and spares the accounts that are named', async () => {
  const connect = (user = 'postgres') => postgresql.connect({ to: { host }, user, timeoutMs: 30_000 });
  const [open, endless, idle, spared] = await Promise.all([
    connect(),
    connect(),
    connect(),
    connect('spared'),
  ]);
  await open.query('BEGIN; INSERT INTO numbers VALUES (-1)');
  await endless.query('BEGIN; INSERT INTO numbers VALUES (-2)');
  const closed = closeSessions();
  await new Promise<void>((resolve) => idle.onLost(resolve));
  await open.query('COMMIT');
  await closed;
  await expect(endless.query('COMMIT')).rejects.toThrow(/not queryable|terminat/);
  await spared.query('SELECT 1');
  await spared.end();
  expect(await server.sql('SELECT n FROM numbers WHERE n < 0')).toBe('-1');
});

it("repeats the agent's own statement after a standby's cancellation, twice at most", async () => {
  await server.sql('CREATE SEQUENCE tries');
  const ask = (failsUntil: number) =>
    withPostgres(mysql2Sql(systemClock())).query(
      { socket: join(server.top, '.s.PGSQL.5432') },
      [
        [
          `DO $$ BEGIN IF nextval('public.tries') <= ${failsUntil} THEN RAISE serialization_failure; END IF; END $$`,
        ],
      ],
      { signal: new AbortController().signal, deadlineMs: 30_000 },
    );
  expect(await ask(2)).toEqual([[]]);
  await expect(ask(6)).rejects.toThrow('serialization_failure');
});
