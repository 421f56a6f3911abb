/** A cluster of one MariaDB is filled from a plain server, follows it, is compared with it, and cuts over. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ensureMariadbPlugins } from '../../../lab/apt.ts';
import { sourceAccount, sourceLogin } from '../../../lab/cluster/standby.ts';
import { folderInMemory } from '../../../lab/in-memory.ts';
import { withProgressFile } from '../../../src/backup/mysql/seed/progress.ts';
import { fenceServer } from '../../../src/guard/fence/server.ts';
import { Secret } from '../../../src/model/secret.ts';
import { compare } from '../../../src/moving-in/mysql/compare.ts';
import { cutOver, demote, untilArrived } from '../../../src/moving-in/mysql/cutover.ts';
import { fillByDump } from '../../../src/moving-in/mysql/fill.ts';
import { goneObjections } from '../../../src/moving-in/mysql/objections.ts';
import type { Sides } from '../../../src/moving-in/mysql/open.ts';
import { encodeMarker, names } from '../../../src/services/mysql/datadir/marker.ts';
import { mariadb as dialect } from '../../../src/services/mysql/dialect/mariadb.ts';
import type { Observed } from '../../../src/services/mysql/observed.ts';
import { optionsSchema } from '../../../src/services/mysql/options.ts';
import { guarded } from '../../../src/services/mysql/replication/guarded.ts';
import { readServerState } from '../../../src/services/mysql/server-state.ts';
import { surveySource } from '../../../src/services/mysql/source/observe.ts';
import {
  createStandbyTable,
  removeLink,
  standbyTable,
} from '../../../src/services/mysql/source/statements.ts';
import { tlsPaths } from '../../../src/tls/member-paths.ts';
import { bundle, config, members, serverOf } from '../../support/builders/mysql.ts';
import { type Alone, startAlone } from '../../support/mysql/alone.ts';
import { until } from '../../support/mysql/ask.ts';
import { LabHost, sqlPort as sql } from '../../support/mysql/host.ts';
import { findPlace } from '../../support/mysql/place.ts';
import { mariadbPrograms } from '../../support/mysql/programs.ts';

const place = await findPlace();
const top = folderInMemory('hk-');
const port = 33_306;
const { signal } = new AbortController();
const ctx = { signal, deadlineMs: 60_000 };
const login = (username: string, password: string) => ({
  username,
  password: new Secret(username, '1', password),
});
const endpoint = { host: place.address('9'), port, credential: login('mover', sourceLogin.password) };
const secret = { ...bundle(), credentials: { ...bundle().credentials, source: endpoint.credential } };
const address = place.address('1');
const dir = join(top, 'own');
const socket = join(top, 'own/s.sock');
const source = { hosts: [endpoint.host], port, authority: 'none' };
const given = {
  dialect: 'mariadb',
  socket,
  datadir: join(dir, 'data'),
  bind: address,
  port,
  source,
  failover: 'agents',
};
const identity = { cluster: 'orders', incarnation: 'inc-1' };
const table = standbyTable(identity);

const sides: Sides = {
  service: 'mysql',
  options: optionsSchema.parse(given),
  source,
  dialect,
  secret,
  endpoints: [endpoint],
  sql,
  ctx,
  configured: () => undefined,
  memoryBytes: async () => 128 * 1024 ** 2,
  here: (statements) => sql.query({ socket }, statements, ctx),
  server: () => readServerState({ sql }, dialect, { socket, start: '', boot: '' }, ctx),
  survey: () => surveySource(sql, [endpoint], signal),
};

let plain: Alone;
let host: LabHost;
let west: LabHost | undefined;

beforeAll(async () => {
  await ensureMariadbPlugins();
  const network = [
    '--skip-networking=0',
    `--bind-address=${endpoint.host}`,
    `--port=${port}`,
    '--skip-name-resolve',
  ];
  plain = await startAlone(top, network);
  await plain.query([
    ...sourceAccount('mariadb').split(';'),
    'CREATE DATABASE shop',
    'CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY, t TEXT, g POINT) ENGINE=MyISAM',
    'CREATE TABLE shop.floats (id INT PRIMARY KEY, f FLOAT) SELECT 1 AS id, 1.2345678 AS f',
    'CREATE TABLE mysql.rds_configuration (name VARCHAR(99) PRIMARY KEY, value TEXT)',
    "INSERT INTO mysql.rds_configuration VALUES ('binlog retention hours', NULL)",
    'CREATE ROLE writing',
    'GRANT ALL ON shop.* TO writing',
    "GRANT writing TO app IDENTIFIED BY 'app'",
    'SET DEFAULT ROLE writing FOR app',
  ]);
  const list = members(['i-1']);
  const world = {
    members: { ...list, desired: 1, members: list.members.map((one) => ({ ...one, address })) },
    store: new Map(),
    published: new Map(),
    bundle: () => secret,
  };
  host = new LabHost('i-1', address, dir, config(given, { expected: 1 }), world, await mariadbPrograms());
}, 240_000);

afterAll(async () => {
  await Promise.all([plain?.stop(), host?.process.stop('SIGKILL'), west?.process.stop('SIGKILL')]);
  place.leave();
  rmSync(top, { recursive: true, force: true });
});

const insert = 'INSERT INTO shop.orders (g) VALUES (POINT(1, 2))';
const asApp = async (statement: string) =>
  (await sql.query({ host: address, port, credential: login('app', 'app') }, [[statement]], ctx))[0]?.[0];

const whileWriting = async <T>(work: Promise<T>): Promise<T> => {
  const over = work.then(Boolean, Boolean).then(() => 'over');
  while ((await Promise.race([over, plain.query([insert, 'DO SLEEP(0.05)'])])) !== 'over');
  return work;
};

const fill = () =>
  withProgressFile(dir, 'the source', signal, async (progress) => ({
    restored: await fillByDump(sides, dir, progress, signal),
  }));

const passUntil = async (what: string, isSo: () => Promise<boolean>): Promise<void> => {
  let last: unknown;
  const pass = async (): Promise<boolean> => {
    last = [await host.pass().catch(String), await west?.pass().catch(String)];
    return isSo();
  };
  await until(what, pass, 90_000).catch(() =>
    expect.fail(`${what}: ${JSON.stringify([last, host.steps.slice(-5)])}`),
  );
};

/** The agents work until the command has ended. */
const withAgents = async <T>(command: Promise<T>): Promise<T> => {
  const over = command.then(Boolean, Boolean).then(() => true);
  await passUntil('the command has ended', () => Promise.race([over, sleep(20, false)]));
  return command;
};

const untilFollowed = async (): Promise<void> => {
  const question = 'SELECT COUNT(*) AS n, @@gtid_binlog_state AS state FROM shop.orders';
  await plain.query([insert]);
  await passUntil(
    'the rows and the GTIDs are equal',
    async () => JSON.stringify(await asApp(question)) === JSON.stringify(await plain.query([question])),
  );
};

const differences = async () =>
  (
    await whileWriting(
      compare({ dialect, source: endpoint, own: { socket }, runsEvents: false, signal }, () => undefined),
    )
  ).differences;

it('names all that keeps a source from being followed', async () => {
  await expect(fill()).rejects.toThrow(
    /binlog_format to ROW.*binlog retention hours.*`shop`.`orders` to InnoDB/,
  );
  await plain.query([
    "SET GLOBAL binlog_format = 'ROW'",
    'ALTER TABLE shop.orders ENGINE=InnoDB',
    'UPDATE mysql.rds_configuration SET value = 1',
  ]);
}, 120_000);

it('is filled under load, and follows read-only without a transaction of its own, though its agent dies at each step', async () => {
  await whileWriting(fill());
  const marker = {
    v: 1,
    ...identity,
    dialect: 'mariadb',
    server: serverOf('i-1'),
    restored: 'a dump',
  } as const;
  writeFileSync(join(host.datadir, names.marker), encodeMarker({ ...marker, adopted: true, decided: false }));
  await plain.query(['UPDATE mysql.rds_configuration SET value = 2']);
  host.mortal = true;
  await untilFollowed();
  await expect(asApp(insert)).rejects.toThrow('1290');
  expect(await host.check()).toContainEqual(
    expect.objectContaining({ check: 'source', found: expect.stringMatching(/^\d+ s$/) }),
  );
}, 400_000);

it('sends no password to a source that it cannot verify, says so, and does not take it for gone', async () => {
  const said = async () => JSON.stringify((await host.check()).find(({ check }) => check === 'source'));
  const logins = () =>
    plain.query(["SELECT total_connections FROM information_schema.user_statistics WHERE user = 'mover'"]);
  await plain.query(['SET GLOBAL userstat = 1']);
  host.configure({ source: { hosts: source.hosts, port } });
  await passUntil('the check names the step', async () =>
    /degraded.*set source\.authority/.test(await said()),
  );
  const before = await logins();
  await untilFollowed();
  const survey = await surveySource(sql, [{ ...endpoint, tls: { ca: '' } }], signal);
  expect(goneObjections(survey)).toMatchObject([{ because: expect.stringContaining('answers') }]);
  expect(await logins()).toEqual(before);
  host.configure({ source });
  await passUntil('it is followed again', async () => !(await said()).includes('source.authority'));
}, 240_000);

it('cannot cut over once it is fenced, and follows again afterwards', async () => {
  const facts = await host.look();
  const input = { service: 'mysql', options: sides.options, config: host.config };
  const server = guarded.serverToGuard(input, facts, facts.observed['mysql'] as Observed);
  if (typeof server !== 'object') throw new Error('the primary of a standby is not guarded');
  expect((await fenceServer(server, host.ladder, 60_000)).by).toBe('read_only');
  await expect(cutOver(sides, host.orders, true)).rejects.toThrow('this server is no longer the primary');
  await passUntil('it has left the source', async () => (await sides.server()).standby?.link === undefined);
  await untilFollowed();
}, 240_000);

it('finds rounded and changed values under load, and nothing else', async () => {
  expect(await differences()).toEqual([]);
  await host.query('SET STATEMENT sql_log_bin = 0 FOR UPDATE shop.floats SET f = 1.23457');
  expect(await differences()).toMatchObject([{ name: '`shop`.`floats`', kind: 'rows' }]);
  await plain.query([
    'UPDATE shop.floats SET f = 2',
    'SET sql_log_bin = 0',
    "UPDATE shop.orders SET t = '' WHERE id = 1",
  ]);
  expect(await differences()).toMatchObject([{ name: '`shop`.`orders`', kind: 'rows' }]);
}, 240_000);

it('gives up nothing that its applier has failed on, and follows again once the order is withdrawn', async () => {
  await host.query('SET STATEMENT sql_log_bin = 0 FOR INSERT INTO shop.floats VALUES (2, 0)');
  await plain.query(['INSERT INTO shop.floats VALUES (2, 0)']);
  await until('the applier has failed', async () => (await sides.server()).standby?.link?.sql === 'stopped');
  await expect(withAgents(cutOver(sides, host.orders, false))).rejects.toThrow(/has stopped: .*Duplicate/);
  await expect(asApp(insert)).rejects.toThrow('1290');
  await host.query('SET STATEMENT sql_log_bin = 0 FOR DELETE FROM shop.floats WHERE id = 2');
  await untilFollowed();
}, 240_000);

it('cuts over only from a read-only source, and only by its agent under a lease', async () => {
  expect(await untilArrived(sides, 0, () => undefined)).toMatchObject([
    { because: `${endpoint.host} is writable` },
  ]);
  const { position } = await plain.query([
    insert,
    'SET GLOBAL read_only = 1',
    'SELECT @@gtid_binlog_pos AS position',
  ]);
  expect(await untilArrived(sides, 60_000, () => undefined)).toEqual([]);
  const command = cutOver(sides, host.orders, false, [{ id: 'e'.repeat(64), enabled: true }]);
  host.daemon = { lease: { kind: 'none', because: 'no voter answers' } };
  await passUntil('it waits for a lease', async () =>
    /a lease for epoch/.test(JSON.stringify(await host.pass())),
  );
  await expect(asApp(insert)).rejects.toThrow('1290');
  host.daemon = {};
  expect(await withAgents(command)).toBe(position);
  await asApp(insert);
  expect(await host.query('SELECT enabled FROM hostkeel.event')).toEqual([[{ enabled: 1 }]]);
}, 240_000);

it('finishes a demotion and a cutover that ended after their transaction', async () => {
  const takesWrites = () =>
    asApp(insert).then(
      () => true,
      () => false,
    );
  await host.query(createStandbyTable(table));
  await passUntil('it is read-only', async () => !(await takesWrites()));
  await host.query(`DROP TABLE hostkeel.${table}`);
  await passUntil('it is writable', takesWrites);
}, 240_000);

it('is the source of a second cluster, hands over to it, and takes over when that is lost', async () => {
  const there = place.address('2');
  const folder = join(top, 'west');
  const list = members(['i-2']);
  const own = { socket: join(folder, 's.sock'), datadir: join(folder, 'data'), bind: there };
  const options = { ...given, ...own, source: { hosts: [address], port } };
  const world = {
    members: {
      ...list,
      incarnation: 'inc-2',
      desired: 1,
      members: list.members.map((one) => ({ ...one, address: there })),
    },
    store: new Map(),
    published: new Map(),
    bundle: () => secret,
  };
  const other = new LabHost(
    'i-2',
    there,
    folder,
    config(options, { expected: 1 }),
    world,
    await mariadbPrograms(),
  );
  const tls = { ca: readFileSync(host.tls.real(tlsPaths.authority), 'utf8') };
  const endpoints = [{ ...endpoint, host: address, tls }];
  const theirs: Sides = {
    ...sides,
    options: optionsSchema.parse(options),
    endpoints,
    source: options.source,
    here: (statements) => sql.query({ socket: own.socket }, statements, ctx),
    server: () => readServerState({ sql }, dialect, { socket: own.socket, start: '', boot: '' }, ctx),
    survey: (some = endpoints) => surveySource(sql, some, signal),
  };
  await withProgressFile(folder, 'the source', signal, async (progress) => ({
    restored: await fillByDump(theirs, folder, progress, signal),
  }));
  const marker = {
    v: 1,
    cluster: 'orders',
    incarnation: 'inc-2',
    dialect: 'mariadb',
    server: serverOf('i-2'),
    restored: 'a dump',
  } as const;
  writeFileSync(join(own.datadir, names.marker), encodeMarker({ ...marker, adopted: true, decided: false }));
  west = other;
  const rowsOn = async (one: LabHost) => JSON.stringify(await one.query('SELECT id FROM shop.orders'));
  const untilEqual = () =>
    passUntil('both have the same rows', async () => (await rowsOn(host)) === (await rowsOn(other)));
  await asApp(insert);
  await untilEqual();
  expect(JSON.stringify(await other.query('SHOW ALL SLAVES STATUS'))).toContain(
    '"Master_SSL_Verify_Server_Cert":"Yes"',
  );
  expect((await untilArrived(theirs, 0, () => undefined))[0]?.remedy).toContain('--demote');
  host.configure({ source: { hosts: [there], port } });
  await withAgents(demote(sides, host.orders));
  await expect(asApp(insert)).rejects.toThrow('1290');
  await passUntil(
    'each follows the other',
    async () => (await sides.server()).standby?.link?.io === 'running',
  );
  expect(await untilArrived(theirs, 60_000, () => undefined)).toEqual([]);
  await withAgents(cutOver(theirs, other.orders, false));
  await sql.query({ host: there, port, credential: login('app', 'app') }, [[insert]], ctx);
  await untilEqual();
  await other.process.stop('SIGKILL');
  west = undefined;
  // As after a failover of its own, when it finds no server of the source.
  await sides.here(removeLink('mariadb'));
  await withAgents(cutOver(sides, host.orders, true));
  expect(await host.query('SHOW ALL SLAVES STATUS')).toEqual([[]]);
  await asApp(insert);
}, 400_000);
