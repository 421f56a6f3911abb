/** Declared databases and users on a real server, judged by logins. The tests build on each other. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import pg from 'pg';
import { afterAll, expect, it, vi } from 'vitest';
import { diskFiles } from '../../../src/host/files/disk.ts';
import type { Sql } from '../../../src/host/sql/port.ts';
import { withPostgres } from '../../../src/host/sql/postgres.ts';
import type { Facts } from '../../../src/model/facts.ts';
import { known } from '../../../src/model/reading.ts';
import { parseBundle } from '../../../src/providers/secrets/parse.ts';
import { changeStages } from '../../../src/services/postgresql/declared/desired.ts';
import { publishLimits } from '../../../src/services/postgresql/declared/limits.ts';
import { readCatalog } from '../../../src/services/postgresql/declared/observe.ts';
import { usersOf } from '../../../src/services/postgresql/declared/options.ts';
import { verdictOf } from '../../../src/services/postgresql/declared/verdict.ts';
import { mergeRules } from '../../../src/services/postgresql/edits.ts';
import { linesOf } from '../../../src/services/postgresql/settings.ts';
import * as by from '../../support/builders/mysql.ts';
import { startPostgresql } from '../../support/postgresql/server.ts';
import { inputOf } from '../../unit/services/postgresql/sample.ts';

const host = `127.${200 + ((process.pid >> 8) % 50)}.${process.pid % 256}.1`;
const server = await startPostgresql(host);
afterAll(() => server.stop());
const hba = join(server.top, 'data/pg_hba.conf');
writeFileSync(hba, 'local all postgres trust\n');
await server.sql(
  `CREATE ROLE shop LOGIN PASSWORD 'shop'; CREATE DATABASE shop OWNER shop; ALTER SYSTEM SET log_statement = 'all'`,
);

const call = { signal: new AbortController().signal, deadlineMs: 60_000 };
const sql: Sql = {
  query: (endpoint, ...rest) =>
    withPostgres({} as Sql).query({ ...endpoint, socket: join(server.top, '.s.PGSQL.5432') }, ...rest),
};
const ports = { sql, files: diskFiles({ root: '/', state: server.top }) };
const keys: Record<string, string> = {
  peer: 'p'.repeat(32),
  shop: 'shop',
  app: `a'"\\ $$ é`,
  twin: 'twin-pass',
  reports: 'reports-pass',
};
const odd = `We"ird 'db`;
const peersWith = (db: object) => ['i-2', 'i-3'].map((id) => by.peer(id, { services: { db: { ...db } } }));
const closed = { path: '', rules: [], isLoaded: true, isEditable: true };
let rules: readonly string[] = [];
/** The check `declared`, for the last declaration. */
let check: () => Promise<string>;

/** Runs passes until one has no step, and returns its refusals. */
const converge = async (users: object, more: Partial<Facts> = {}): Promise<readonly string[]> => {
  const input = inputOf({
    database: 'shop',
    databases: { crm: null, [odd]: { character_set: 'LATIN1', collation: 'C' } },
    users,
  });
  const secrets = known(parseBundle(JSON.stringify(keys), 'shop', '1', Object.keys(keys)), by.now);
  const facts = by.facts('i-1', {
    secrets,
    published: { db: { readOnly: false } },
    peers: peersWith(publishLimits(usersOf(input.options), { hba: closed })),
    ...more,
  });
  const before = rules;
  rules = linesOf(input, facts.host).hba;
  writeFileSync(hba, mergeRules(readFileSync(hba, 'utf8'), before, rules));
  await server.sql('SELECT pg_reload_conf()');
  check = async () => {
    const { outcome, found, warning } = verdictOf(
      input,
      facts,
      known(await readCatalog(ports, input, call), by.now),
    );
    return `${outcome}: ${found}${warning?.kind === 'security' ? `; ${warning.because}: ${warning.remedy}` : ''}`;
  };
  for (let pass = 0; pass < 4; pass += 1) {
    const wants = changeStages(input, facts, await readCatalog(ports, input, call)).flatMap(
      (one) => one.wants,
    );
    const steps = wants.flatMap((want) =>
      want.kind === 'do' && want.step.kind === 'sql.run' ? [want.step] : [],
    );
    if (steps.length === 0) return wants.flatMap((want) => (want.kind === 'refuse' ? [want.because] : []));
    for (const { target, statements } of steps) await sql.query(target, statements, call);
  }
  throw new Error('the passes do not end');
};

/** `ok`, or the server's error. */
const as = async (
  user: string,
  database: string,
  text = 'SELECT',
  password = keys[user],
): Promise<string> => {
  const client = new pg.Client({ host, port: 5432, user, database, password, ssl: false });
  return client
    .connect()
    .then(() => client.query(text))
    .then(() => 'ok', String)
    .finally(() => client.end());
};
const owners = { app: { database: 'crm' }, twin: { grants: { crm: 'ALL', shop: 'ALL', [odd]: 'ALL' } } };
const reports = (grants: object, more: object = {}) => converge({ reports: { grants, ...more } });

it('changes nothing while no replica acknowledges, or on a server that is not the primary', async () => {
  await server.sql(`ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 ("i-2", "i-3")'`);
  await converge(owners);
  await server.sql('ALTER SYSTEM RESET synchronous_standby_names');
  await converge(owners, { published: { db: { readOnly: true } } });
  expect(await server.sql("SELECT count(*) FROM pg_database WHERE datname = 'crm'")).toBe('0');
});

it('lets users with ALL share their tables, and nobody else', async () => {
  expect(await converge(owners)).toEqual([]);
  expect(await as('app', 'crm', 'CREATE TABLE leads (id serial)')).toBe('ok');
  expect(await as('twin', 'crm', 'ALTER TABLE leads ADD note text')).toBe('ok');
  expect(await as('twin', odd, 'CREATE TABLE t ()')).toBe('ok');
  expect(await as('twin', 'shop', 'CREATE TABLE orders (id serial)')).toBe('ok');
  expect(await as('shop', 'shop', 'TABLE orders')).toBe('ok');
  expect(await as('app', 'shop', 'TABLE orders')).toContain('permission denied');
  expect(await as('app', 'postgres', 'TABLE hostkeel.declared_account')).toContain('permission denied');
  await converge({ twin: { grants: {} } });
  expect(await as('twin', 'shop', 'TABLE orders')).toContain('permission denied');
});

it('grants on a database, also what is created later, and narrows that to a table', async () => {
  await reports({ 'crm.*': 'select, insert' });
  await as('app', 'crm', 'CREATE SCHEMA sales; CREATE TABLE sales.deals (id serial)');
  expect(await as('reports', 'crm', 'TABLE leads; INSERT INTO sales.deals DEFAULT VALUES')).toBe('ok');
  expect(await as('reports', 'crm', 'DELETE FROM leads')).toContain('permission denied');
  const narrow = { 'crm.sales.deals': 'INSERT', 'crm.Later': 'SELECT' };
  await reports(narrow);
  await as('app', 'crm', 'CREATE TABLE "Later" ()');
  expect(await as('reports', 'crm', 'INSERT INTO sales.deals DEFAULT VALUES')).toBe('ok');
  for (const table of ['leads', 'sales.deals', '"Later"'])
    expect(await as('reports', 'crm', `TABLE ${table}`)).toContain('permission denied');
  await reports(narrow);
  expect(await as('reports', 'crm', 'TABLE "Later"')).toBe('ok');
  await reports({ '*.*': 'SELECT' });
  expect(await as('reports', 'shop', 'TABLE orders')).toBe('ok');
});

it('undoes changes by hand, unless no grants are declared', async () => {
  const byHand = `ALTER ROLE reports SUPERUSER NOLOGIN PASSWORD 'other'; GRANT shop TO reports; GRANT ALL ON orders TO reports WITH GRANT OPTION`;
  await server.sql(byHand, server.urlOf('shop', 'postgres'));
  await converge({ reports: {} });
  expect(await as('reports', 'shop', 'DELETE FROM orders')).toBe('ok');
  await reports({ 'shop.orders': 'SELECT' });
  expect(await as('reports', 'shop', 'DELETE FROM orders')).toContain('permission denied');
  expect(await as('reports', 'shop', 'TABLE orders; GRANT SELECT ON orders TO app')).toBe('ok');
  expect(await as('app', 'shop', 'TABLE orders')).toContain('permission denied');
});

it.for([
  [{ allow: ['10.0.0.0/8'] }, 'rejects connection'],
  [{ allow: ['10.0.0.0/8', '127.0.0.0/8'] }, 'ok'],
  [{ allow: ['127.0.0.0/8'], require_tls: true }, 'no encryption'],
  [{ locked: true }, 'not permitted to log in'],
  [{}, 'ok'],
] as const)('answers a login with %j: %s', async ([more, answer]) => {
  await reports({}, more);
  await vi.waitFor(async () => expect(await as('reports', 'shop')).toContain(answer));
  expect(await as('app', 'crm')).toBe('ok');
});

const limited = { allow: ['192.0.2.0/24'] };

/** Puts a person's line before all others. */
const withLine = async (line: string, test: () => Promise<void>): Promise<void> => {
  writeFileSync(hba, `${line}\n${readFileSync(hba, 'utf8')}`);
  await test().finally(() => writeFileSync(hba, readFileSync(hba, 'utf8').slice(line.length + 1)));
};

it.for([
  ['host all all 127.0.0.0/8 scram-sha-256', limited, 'from outside 192.0.2.0/24'],
  ['host shop reports samehost scram-sha-256', limited, 'from outside'],
  ['host all /^rep 127.0.0.0 255.0.0.0 scram-sha-256', limited, 'from outside'],
  ['host all +reports all scram-sha-256', { require_tls: true }, 'without TLS'],
  ['host all all 127.0.0.0/8 scram-sha-256', { allow: ['127.0.0.0/32'] }, 'from outside'],
  ['host all all all scram-sha256', limited, 'has an error'],
] as const)('names the line "%s", which lets a user with %j in', async ([line, more, words]) => {
  await reports({});
  await withLine(line, async () => {
    await reports({}, more);
    expect(await as('reports', 'shop')).toBe('ok');
    expect(await check()).toMatch(new RegExp(`^degraded: .*line 1 of .*${words}`));
  });
});

it.for([
  'host all all 192.0.2.128/25 scram-sha-256',
  'host all app,+twin all scram-sha-256',
  'host replication all all scram-sha-256',
])('accepts the line "%s", which does not', (line) =>
  withLine(line, async () => {
    await reports({}, limited);
    expect(await as('reports', 'shop')).toContain('rejects connection');
    expect(await check()).toBe('pass: as declared');
  }),
);

it('gives a new user no login until its limits are in force on all members', async () => {
  keys['late'] = 'late-pass';
  const exists = () => server.sql("SELECT count(*) FROM pg_roles WHERE rolname = 'late' AND rolcanlogin");
  await withLine('host all all all scram-sha-256', async () => {
    await converge({ late: limited });
    expect(await as('late', 'shop')).toContain('password authentication failed');
  });
  expect(await check()).toMatch(/^degraded: the server has not loaded/);
  for (const published of [{}, { limitsInForce: [], declared: { 'user/late': 'same' } }])
    await converge({ late: limited }, { peers: peersWith(published) });
  expect(await exists()).toBe('0');
  await converge({ late: limited });
  expect([await exists(), await as('late', 'shop')]).toEqual([
    '1',
    expect.stringContaining('rejects connection'),
  ]);
});

it.for([
  ['SET local_preload_libraries = nosuch', 'pass: as declared'],
  ['SET idle_session_timeout = 1', 'pass: as declared'],
  ['ALLOW_CONNECTIONS false', 'degraded: the grants in crm cannot be read'],
] as const)(
  'locks one user and grants to another after an owner has run ALTER DATABASE %s',
  async ([change, verdict]) => {
    await converge({ twin: { grants: {} }, reports: { grants: {} } });
    expect(await as('app', 'postgres', `ALTER DATABASE crm ${change}`)).toBe('ok');
    await converge({ twin: { locked: true }, reports: { grants: { 'shop.orders': 'SELECT' } } });
    expect(await as('twin', 'shop')).toContain('not permitted to log in');
    expect(await as('reports', 'shop', 'TABLE orders')).toBe('ok');
    expect(await check()).toContain(verdict);
    await server.sql('ALTER DATABASE crm RESET ALL; ALTER DATABASE crm ALLOW_CONNECTIONS true');
  },
);

it("ends a locked user's sessions, which a pooler would lend out", async () => {
  await converge({ twin: {} });
  const pooled = as('twin', 'shop', 'SELECT pg_sleep(600)');
  await expect
    .poll(() => server.sql("SELECT usename FROM pg_stat_activity WHERE wait_event = 'PgSleep'"), {
      timeout: 30_000,
    })
    .toBe('twin');
  await converge({ twin: { locked: true } });
  expect(await pooled).toContain('terminating connection');
});

it('limits the connections', async () => {
  await converge({ twin: { max_connections: 1 } });
  const both = await Promise.all([1, 2].map(() => as('twin', 'shop', 'SELECT pg_sleep(1)')));
  expect(both.join()).toContain('too many connections for role');
});

it('changes a password once the members agree, and logs none', async () => {
  keys['reports'] = 'second-pass';
  await converge({ reports: {} }, { peers: peersWith({ declared: { 'user/reports': 'older' } }) });
  expect(await as('reports', 'shop', 'SELECT', 'reports-pass')).toBe('ok');
  await converge({ reports: {} });
  expect(await as('reports', 'shop')).toBe('ok');
  expect(readFileSync(join(server.top, 'log'), 'utf8')).not.toMatch(/SCRAM-SHA-256\$|-pass/);
});

it('gives nobody the rights of a superuser, and replaces no dropped database', async () => {
  await server.sql('ALTER DATABASE crm OWNER TO postgres');
  expect(await reports({ crm: 'ALL' })).toEqual([expect.stringContaining('rights over the whole server')]);
  await server.sql('DROP DATABASE crm');
  expect(await converge(owners)).toEqual(['the database crm no longer exists']);
});
