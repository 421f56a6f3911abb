/** The agent, its fence and the servers' own tools get into a MariaDB or MySQL whose connections a pool holds. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { must } from '../../../lab/bed/run.ts';
import type { Connection } from '../../../lab/database/index.ts';
import { mysql } from '../../../lab/database/mysql.ts';
import { backUpMariadb } from '../../../src/backup/mysql/servers/mariadb/back-up.ts';
import { sqlFence } from '../../../src/guard/fence/sql.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { reveal } from '../../../src/host/reveal.ts';
import { mysql2Sql } from '../../../src/host/sql/mysql2.ts';
import { Secret, type SecretBundle, type Text } from '../../../src/model/secret.ts';
import { adminAccountStatements, adminLoginWants } from '../../../src/services/mysql/admin-port/account.ts';
import { lastingQuestion } from '../../../src/services/mysql/admin-port/room.ts';
import { adminPortSettings } from '../../../src/services/mysql/admin-port/settings.ts';
import { dialects } from '../../../src/services/mysql/dialect/index.ts';
import { optionsSchema } from '../../../src/services/mysql/options.ts';
import { identityStatements } from '../../../src/services/mysql/replication/desired/accounts.ts';
import { readServerState } from '../../../src/services/mysql/server-state.ts';
import { clientOf } from '../../../src/services/mysql/sql-client.ts';
import { type Alone, startAlone } from '../../support/mysql/alone.ts';
import { startAloneMysql } from '../../support/mysql/alone-mysql.ts';
import { findPlace } from '../../support/mysql/place.ts';

const place = await findPlace();
afterAll(() => place.leave());

const ctx = { signal: new AbortController().signal, deadlineMs: 60_000 };
const limit = 12;

const bundleWith = (peers: { readonly [key: string]: string }): SecretBundle => {
  const passwords = { replication: 'r', monitor: 'm', orchestrator: 'o', ...peers };
  const credentials = Object.entries(passwords).map(([username, password]) => [
    username,
    { username, password: new Secret(username.replace('-other', ''), '1', password) },
  ]);
  return { name: 'orders', version: '1', credentials: Object.fromEntries(credentials) };
};

describe.each([
  ['mariadb', '1'],
  ['mysql', '2'],
] as const)('%s', (name, number) => {
  const top = mkdtempSync(join(tmpdir(), 'hostkeel-admin-'));
  const loginPath = join(top, 'admin-port.cnf');
  const sql = mysql2Sql(systemClock(), loginPath);
  const host = place.address(number);
  const socket = join(top, 's.sock');
  const options = optionsSchema.parse({ socket, bind: host, port: 33_306 });
  const held: Connection[] = [];
  let server: Alone;

  const ask = async (...statements: readonly (string | Text)[]) => {
    const texts = statements.map((statement) => [statement].flat());
    return (await sql.query({ socket }, texts, ctx)).at(-1)?.[0];
  };
  const state = () => readServerState({ sql }, dialects[name], { socket, start: '', boot: '' }, ctx);
  const connect = (user: string, password: string, port = options.port) =>
    mysql.connect({ to: { host, port }, user, password, timeoutMs: 30_000 });
  const hold = async (user: string, password: string): Promise<void> => {
    held.push(await connect(user, password));
  };
  const writeLogin = async (bundle: SecretBundle): Promise<void> => {
    const [want] = adminLoginWants(name, options, await state(), bundle);
    writeFileSync(loginPath, want?.kind === 'file' ? reveal(want.content) : '');
  };
  const setUpAccount = async (bundle: SecretBundle): Promise<void> => {
    await ask(...adminAccountStatements(name, await state(), bundle));
    expect(adminAccountStatements(name, await state(), bundle)).toEqual([]);
  };
  const once = (attempt: () => Promise<unknown>) =>
    expect.poll(() => attempt().then(() => true), { timeout: 30_000 }).toBe(true);

  beforeAll(async () => {
    const settings = [
      '--skip-networking=OFF',
      '--skip-name-resolve',
      `--bind-address=${host}`,
      `--port=${options.port}`,
      `--max-connections=${limit}`,
      ...adminPortSettings(name, options).map(([key, value]) => `--${key}=${value}`),
    ];
    server = await (name === 'mariadb' ? startAlone(top, settings) : startAloneMysql(top, 0, settings));
    const bundle = bundleWith({ peer: 'first' });
    await ask(...identityStatements(dialects[name], await state(), bundle, 'orders', 'one'));
    await ask("CREATE USER pool IDENTIFIED BY 'pool'");
    await setUpAccount(bundle);
  }, 180_000);
  afterAll(async () => {
    for (const connection of held) connection.destroy();
    await server?.stop();
    rmSync(top, { recursive: true, force: true });
  });

  it('exempts the agent from the time-outs that end the sessions of applications', async () => {
    const statement = name === 'mariadb' ? 'max_statement_time = 0.1' : 'max_execution_time = 100';
    await ask(`SET GLOBAL ${statement}, GLOBAL wait_timeout = 1`);
    const question = 'SELECT SLEEP(0.3) AS interrupted, @@session.wait_timeout > 1 AS waits';
    expect(await ask(question)).toEqual({ interrupted: 0, waits: 1 });
    if (name === 'mariadb')
      expect(await must([...clientOf(name, socket).argv, '-Ne', question])).toBe('0\t1\n');
    await ask(`SET GLOBAL ${statement.replace(/= .*/, '= DEFAULT')}, GLOBAL wait_timeout = DEFAULT`);
  });

  it('lets the agent in when a pool and Orchestrator hold every connection', async () => {
    await writeLogin(bundleWith({ peer: 'first' }));
    for (let count = 1; count < limit; count++) await once(() => hold('pool', 'pool'));
    await expect.poll(async () => (await state()).connections).toMatchObject({ limit, isFull: false });
    await once(() => hold('pool', 'pool'));
    expect((await state()).connections).toMatchObject({ isFull: true });
    await once(() => hold('orchestrator', 'o'));
    await expect(server.query(['SELECT 1'])).rejects.toMatchObject({ fault: 'throttled' });
    expect(await state()).toMatchObject({ connections: { limit, isFull: true }, bypass: [] });
    expect(await ask('SELECT CURRENT_USER() AS who')).toEqual({ who: 'hostkeel_agent@127.0.0.1' });
  });

  it('keeps a connection for a member, which no client gets', async () => {
    for (const [user, password] of [
      ['replication', 'r'],
      ['monitor', 'm'],
    ] as const) {
      await expect(connect(user, password)).rejects.toThrow('Too many connections');
      const counted = await ask(lastingQuestion(name, await state()));
      expect(counted).toMatchObject({ lasting: held.length });
      await ask(`SET GLOBAL max_connections = ${counted?.['lasting']}`);
      await expect(connect('pool', 'pool')).rejects.toThrow('Too many connections');
      await once(() => hold(user, password));
    }
    // The monitor's new connection may be a brief one, until it has outlasted a look.
    const first = await ask(lastingQuestion(name, await state()));
    const second = await ask(lastingQuestion(name, await state(), Number(first?.['newest'])));
    expect(second).toMatchObject({ lasting: held.length });
    await ask(`SET GLOBAL max_connections = ${limit}`);
  });

  it('gets in throughout a rotation of the key peer, and not with the old key afterwards', async () => {
    await writeLogin(bundleWith({ peer: 'second', 'peer-other': 'first' }));
    await setUpAccount(bundleWith({ peer: 'second' }));
    await writeLogin(bundleWith({ peer: 'first' }));
    await expect(ask('SELECT 1')).rejects.toMatchObject({ fault: 'throttled' });
    const known = { connections: { adminPort: { port: 63_132 } } } as Awaited<ReturnType<typeof state>>;
    const [want] = adminLoginWants(name, options, known, bundleWith({ peer: 'second' }));
    writeFileSync(loginPath, want?.kind === 'file' ? reveal(want.content) : '');
    expect(await ask('SELECT 1 AS one')).toEqual({ one: 1 });
  });

  if (name === 'mariadb')
    it('lets mariadb-backup and the client in', async () => {
      const login = [`--defaults-file=${loginPath}`];
      expect(await must([...clientOf(name, socket, login).argv, '-Ne', 'SELECT 1'])).toBe('1\n');
      const backup = backUpMariadb({ socket, login, scratch: join(top, 'tool'), signal: ctx.signal });
      await backup.output.toArray();
      expect(JSON.stringify(backup.position())).toContain('0-1-');
    }, 120_000);

  it('fences the server, and disconnects the pool', async () => {
    const lost = held.map((connection) => new Promise<void>((resolve) => connection.onLost(resolve)));
    const fenceable = { unit: '', start: '', socket, closing: dialects[name].closing };
    await sqlFence(sql).close(
      fenceable,
      () => ctx,
      () => undefined,
    );
    await Promise.all(lost);
    expect((await state()).readOnly).toBe(true);
  });
});
