/** What clients see through the real PgBouncer and HAProxy while the primary changes. One server stands behind both members. */
import { Socket } from 'node:net';
import { join } from 'node:path';
import pg from 'pg';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { startRequests } from '../../../lab/client/requests.ts';
import { Secret } from '../../../src/model/secret.ts';
import type { Limits } from '../../../src/services/router/pooler/settings.ts';
import { startPostgresql } from '../../support/postgresql/server.ts';
import { addressOf, startMember, startRouter } from '../../support/router/loopback.ts';
import { unpackPgbouncer } from '../../support/router/pgbouncer.ts';

const password = 'a "quoted" \\ pässword;';
const patiently = { timeout: 60_000 };
let server: Awaited<ReturnType<typeof startPostgresql>>;
let pgbouncer: Awaited<ReturnType<typeof unpackPgbouncer>>;

beforeAll(async () => {
  [server, pgbouncer] = await Promise.all([startPostgresql([1, 2].map(addressOf).join()), unpackPgbouncer()]);
  const hba = join(server.top, 'data/pg_hba.conf');
  await server.sql(`COPY (VALUES ('local all all trust'), ('host all all 127.0.0.0/8 scram-sha-256')) TO '${hba}';
    SELECT pg_reload_conf(); CREATE USER app PASSWORD '${password}';
    CREATE USER jobs PASSWORD '${password}'; CREATE ROLE tenant ROLE app;
    CREATE TABLE numbers (n INT PRIMARY KEY); GRANT ALL ON numbers TO app`);
}, 600_000);
afterAll(async () => {
  await server?.stop();
  pgbouncer?.remove();
});

const startAll = async (more: object = {}, limits: readonly Limits[] = []) => {
  const one = await startMember(1, 'primary', false);
  const two = await startMember(2, 'none', false);
  // A name that the check's URL has to escape.
  two.state.group = 'orders/17';
  const router = await startRouter([one], {
    protocol: 'postgresql',
    server_port: 5432,
    hold: '100s',
    standby: { group: two.state.group },
    pooler: { users: ['app', 'jobs'], session_users: ['jobs'], tls: 'off', ...more },
  });
  router.list([two], 'members.standby');
  const place = await pgbouncer.start(
    router,
    ['app', 'jobs'].map((username) => ({ username, password: new Secret(username, '1', password) })),
    limits,
  );
  const login = { ...place, user: 'app', password, database: 'postgres' };
  const connect = async (more: object = {}) => {
    const client = new pg.Client({ ...login, ...more }).on('error', () => undefined);
    await client.connect();
    onTestFinished(() => client.end());
    return client;
  };
  return { one, two, router, login, connect };
};

/** Whether the pooler is drained, by that many further checks. */
const reportTo = async ({ poolers }: Awaited<ReturnType<typeof startMember>>, checks = 1) => {
  const heard = vi.spyOn(poolers, 'heard').mockClear();
  await expect.poll(() => heard.mock.calls.length, patiently).toBeGreaterThanOrEqual(checks);
  return heard.mock.calls.some(([, isDrained]) => isDrained);
};

const backendOf = async (client: pg.Client) => (await client.query('SELECT pg_backend_pid()')).rows;

/** Sends messages of the extended protocol and a Sync, as lib/pq does for each half of a query. Gives the command's tag, or the error. */
const roundTrip = (client: pg.Client, send: (wire: pg.Connection) => void): Promise<string> =>
  new Promise((resolve) => {
    let tag = '';
    client.query({
      submit: (wire: pg.Connection) => {
        send(wire);
        wire.sync();
      },
      handleCommandComplete: ({ text }: { text: string }) => {
        tag = text;
      },
      handleError: ({ message }: Error) => resolve(message),
      handleReadyForQuery: () => resolve(tag),
    });
  });

it('fails no request in cutovers that meet logins, to servers with other verifiers', {
  timeout: 600_000,
}, async () => {
  const { one, two, login } = await startAll();
  const plan = {
    login,
    table: 'numbers',
    first: 1,
    workers: 16,
    betweenMs: 20,
    prelude: 'SELECT pg_sleep(0.1)',
  };
  const { seen, stop } = startRequests({ driver: 'postgresql', ...plan });
  for (let round = 0; round < 20; round++) {
    const [from, to] = round % 2 === 0 ? [one, two] : [two, one];
    // The pool is still growing then.
    const before = seen.acknowledged.length;
    await expect.poll(() => seen.acknowledged.length, patiently).toBeGreaterThan(before);
    from.state.role = 'none';
    await expect.poll(() => reportTo(from), patiently).toBe(true);
    await server.sql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'app';
      ALTER USER app PASSWORD '${password}'`);
    to.state.role = 'primary';
  }
  const { failed, dropped = 0, acknowledged } = await stop();
  expect({ failed: failed.slice(0, 5), dropped }).toEqual({ failed: [], dropped: 0 });
  expect(await server.sql('SELECT count(*) FROM numbers')).toBe(String(acknowledged.length));
});

it('is not drained during a transaction, and pools again after a switchover that is given up', async () => {
  const { one, connect } = await startAll();
  const client = await connect();
  await client.query('BEGIN');
  one.state.admits = false;
  expect(await reportTo(one, 8)).toBe(false);
  await client.query('COMMIT');
  await expect.poll(() => reportTo(one), patiently).toBe(true);
  const held = backendOf(client);
  one.state.admits = true;
  await held;
  await vi.waitFor(async () => expect(await backendOf(client)).toEqual(await backendOf(client)), patiently);
});

it("goes on serving while the primary's agent is down", async () => {
  const { one, router, connect } = await startAll();
  const client = await connect();
  const backend = await backendOf(client);
  await one.stopAgent();
  await router.until({ primary: '' });
  await client.query('SELECT pg_sleep(0.5)');
  expect(await backendOf(client)).toEqual(backend);
  await one.startAgent();
});

it.for([
  ['settings', "SET search_path = ''", 'SHOW search_path'],
  ['role', 'SET ROLE tenant', 'SELECT current_user'],
  ['temporary tables', 'CREATE TEMP TABLE basket ()', "SELECT to_regclass('basket')"],
  [
    'locks',
    'SELECT pg_advisory_lock(1)',
    "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()",
  ],
  ['prepared statements', 'PREPARE mine AS SELECT', 'SELECT name FROM pg_prepared_statements'],
  ['cursors', 'DECLARE mine CURSOR WITH HOLD FOR SELECT', 'SELECT name FROM pg_cursors'],
  ['channels', 'LISTEN news', 'SELECT pg_listening_channels()'],
] as const)("gives a client none of another's %s", async ([, change, question]) => {
  const { connect } = await startAll({ pool_size: 1 });
  const one = await connect();
  const other = await connect();
  const backend = await backendOf(other);
  const { rows } = await other.query(question);
  await one.query(change);
  expect((await other.query(question)).rows).toEqual(rows);
  expect(await backendOf(other)).toEqual(backend);
});

it.for([
  [undefined, 'unnamed prepared statement does not exist'],
  [false, 'DELETE 1'],
] as const)("with reset: %s, a client that binds after another's parse gets: %s", async ([reset, answer]) => {
  const { connect } = await startAll({ pool_size: 1, reset });
  const reader = await connect();
  const writer = await connect();
  await server.sql('INSERT INTO numbers VALUES (-7) ON CONFLICT DO NOTHING');
  await roundTrip(reader, (wire) =>
    wire.parse({ name: '', text: 'SELECT n FROM numbers WHERE n = $1', types: [] }, true),
  );
  await roundTrip(writer, (wire) =>
    wire.parse({ name: '', text: 'DELETE FROM numbers WHERE n = $1', types: [] }, true),
  );
  const said = await roundTrip(reader, (wire) => {
    wire.bind({ values: ['-7'] }, true);
    wire.execute({}, true);
  });
  expect(said).toBe(answer);
});

it('keeps the session of a session user, and is drained without it', async () => {
  const { one, connect } = await startAll();
  const client = await connect({ user: 'jobs' });
  await client.query("SET search_path = ''; CREATE TEMP TABLE basket ()");
  one.state.admits = false;
  await expect.poll(() => reportTo(one), patiently).toBe(true);
  expect((await client.query('TABLE basket; SHOW search_path').then((all) => [all].flat()))[1]?.rows).toEqual(
    [{ search_path: '""' }],
  );
});

it("refuses a connection's options by name, and keeps the same as a setting of the role", async () => {
  const { connect } = await startAll();
  await expect(connect({ statement_timeout: 9_000 })).rejects.toThrow(
    'unsupported startup parameter: statement_timeout',
  );
  await server.sql("ALTER ROLE app SET statement_timeout = '9s'");
  onTestFinished(() => server.sql('ALTER ROLE app RESET ALL').then(() => undefined));
  const client = await connect();
  await client.query('SET statement_timeout = 0');
  expect((await client.query('SHOW statement_timeout')).rows).toEqual([{ statement_timeout: '9s' }]);
});

it("holds a client to its user's networks and TLS, although the server sees only the pooler", async () => {
  const { connect } = await startAll({}, [
    { name: 'app', allow: [`${addressOf(50)}/32`] },
    { name: 'jobs', require_tls: true },
  ]);
  const from = (localAddress: string, user: string) => {
    const socket = new Socket();
    const open = socket.connect.bind(socket);
    const bound = { connect: (port: number, host: string) => open({ port, host, localAddress }) };
    return connect({ user, stream: () => Object.assign(socket, bound) });
  };
  await backendOf(await from(addressOf(50), 'app'));
  await backendOf(await from('127.0.0.1', 'jobs'));
  await expect(from(addressOf(51), 'app')).rejects.toThrow('login rejected');
  await expect(from(addressOf(50), 'jobs')).rejects.toThrow('login rejected');
});

it('admits no wrong password or other user, and nobody to its console', async () => {
  const { connect } = await startAll();
  for (const more of [
    { password: 'wrong' },
    { user: 'postgres' },
    { database: 'pgbouncer' },
    { user: 'pgbouncer', database: 'pgbouncer' },
  ])
    await expect(connect(more)).rejects.toThrow(/authentication failed|not allowed/);
});
