/**
 * Backups of a real MySQL that is being written to: stored, proved, fetched back, and what is left of those that come to nothing. As
 * the timer's unit makes them: of a server that is not root's, and with files for root alone.
 */
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { folderInMemory } from '../../../lab/in-memory.ts';
import type { BackupCatalog } from '../../../src/backup/mysql/full/catalog.ts';
import { newId } from '../../../src/backup/mysql/full/id.ts';
import type { ServerKinds } from '../../../src/backup/mysql/full/kind.ts';
import { serverKinds } from '../../../src/backup/mysql/full/kinds.ts';
import type { Manifest } from '../../../src/backup/mysql/full/manifest.ts';
import { findObstacles } from '../../../src/backup/mysql/full/obstacles.ts';
import { restoreTo } from '../../../src/backup/mysql/full/restore.ts';
import { takeBackup } from '../../../src/backup/mysql/full/take.ts';
import { verifyBackup } from '../../../src/backup/mysql/full/verify.ts';
import { whileFree } from '../../../src/backup/mysql/servers/mysql/back-up.ts';
import { cloneLocal } from '../../../src/backup/mysql/servers/mysql/clone-local.ts';
import { withCopy } from '../../../src/backup/mysql/servers/mysql/copy-place.ts';
import { mysqlKind } from '../../../src/backup/mysql/servers/mysql/kind.ts';
import { startMysqlScratch } from '../../../src/backup/mysql/servers/mysql/scratch-server.ts';
import { settingsFile } from '../../../src/backup/mysql/servers/server-settings.ts';
import { readSourceServer } from '../../../src/backup/mysql/servers/source.ts';
import { directoryStore } from '../../../src/backup/store/directory.ts';
import type { Store } from '../../../src/backup/store/port.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { mysql2Sql } from '../../../src/host/sql/mysql2.ts';
import { Secret } from '../../../src/model/secret.ts';
import { type AloneMysql, ballast, startAloneMysql } from '../../support/mysql/alone-mysql.ts';

const sql = mysql2Sql(systemClock());
const never = new AbortController().signal;
const top = folderInMemory('hk-backed-');
const at = (name: string): string => join(top, name);
const copy = { top: at('copies'), mark: 'one', note: at('note.json') };
const catalog: BackupCatalog = { store: directoryStore(at('target')), folder: 'orders/backups' };
const host = { instance: 'one', machineId: 'm' };
const secret = new Secret('s/backup', '1', 'a long random text');
const zstd = { program: undefined };
/** Nobody. */
const user = 65_534;
let server: AloneMysql;
let kinds: ServerKinds;

beforeAll(async () => {
  for (const name of ['server', 'copies', 'target', 'scratch']) mkdirSync(at(name));
  chmodSync(top, 0o755);
  process.umask(0o077);
  server = await startAloneMysql(at('server'), user);
  kinds = { ...serverKinds, mysql: mysqlKind(server.programs) };
  await server.query([
    'CREATE DATABASE hostkeel',
    'CREATE TABLE hostkeel.identity (cluster VARCHAR(99) PRIMARY KEY)',
    "INSERT INTO hostkeel.identity VALUES ('orders')",
    'CREATE DATABASE shop',
    'CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY, what BLOB)',
    'USE shop',
    'SET cte_max_recursion_depth = 100000',
    'INSERT INTO shop.orders (what) WITH RECURSIVE s (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < 20000) SELECT RANDOM_BYTES(1000) FROM s',
  ]);
}, 600_000);

afterAll(async () => {
  await server?.stop();
  rmSync(top, { recursive: true, force: true });
}, 60_000);

/** As `agent backup now` does it. */
const take = async (signal = never, to = catalog): Promise<Manifest> => {
  const { socket, datadir } = server;
  const { version, state } = await readSourceServer(sql, socket, { signal, deadlineMs: 10_000 });
  const own = { scratch: top, copy, zstd, signal, onBytes: () => undefined };
  const input = { sql, server: { socket, datadir }, ...own };
  const about = { cluster: 'orders', incarnation: 'one', host: 'one', serverVersion: version };
  return takeBackup({
    catalog: to,
    source: await kinds.mysql.open(input),
    about: {
      ...about,
      id: newId(host, new Date()),
      dialect: 'mysql',
      stateBefore: state,
      fromWriter: true,
      server: { variables: {}, plugins: [] },
      tool: 'clone',
    },
    secret,
    now: () => new Date(),
    signal,
  });
};

const nothingLeft = () => {
  expect(readdirSync(copy.top)).toEqual([]);
  expect(existsSync(copy.note)).toBe(false);
};

const row = (text: string) => server.query([text]);
const doing = () => undefined;

/** Of a new member: whose data it has, once a server may go on from it. */
const joined = async (directory: string, { position }: Manifest): Promise<string> => {
  const settings = readFileSync(join(directory, settingsFile));
  const own = { directory, joining: true, sql, signal: never };
  await kinds.mysql.settle({ ...own, position, before: '', after: '' });
  // The cluster's own server has others.
  writeFileSync(join(directory, settingsFile), settings);
  chownSync(join(directory, settingsFile), user, user);
  const back = await startMysqlScratch(directory, { sql, signal: never, programs: server.programs });
  try {
    const statement = `SELECT cluster, REPLACE(@@global.gtid_executed, '\\n', '') AS executed FROM hostkeel.identity`;
    const [[found = {}] = []] = await sql.query(back, [[statement]], { signal: never, deadlineMs: 60_000 });
    return `${found['cluster']} up to ${found['executed']}`;
  } finally {
    await back.stop();
  }
};

it('backs up a server under write load, then verifies and restores the backup', {
  timeout: 300_000,
}, async () => {
  const load = new AbortController();
  const writing = (async () => {
    for (; !load.signal.aborted;) await row("INSERT INTO shop.orders (what) VALUES ('late')");
  })();
  const manifest = await take().finally(() => load.abort());
  await writing;
  nothingLeft();
  const { position, stateBefore } = manifest;
  expect(
    await row(
      `SELECT GTID_SUBSET('${stateBefore}', '${position}') + GTID_SUBSET('${position}', @@global.gtid_executed) AS both_hold`,
    ),
  ).toEqual({ both_hold: 2 });
  const common = { catalog, manifest, secret, zstd, kinds, signal: never, doing, like: server.datadir };
  const scratch = { scratch: at('scratch'), remedy: 'name another', by: 'person' } as const;
  const proof = await verifyBackup({ ...common, ...scratch, cluster: 'orders', host, sql });
  expect(proof.position).toBe(position);
  expect(proof.tables).toBeGreaterThan(20);
  expect(readdirSync(at('scratch'))).toEqual([]);
  await restoreTo(at('back'), common);
  expect(readdirSync(at('back'))).toEqual(expect.arrayContaining(['backup-my.cnf', 'ibdata1', 'shop']));
  expect(readdirSync(at('back'))).not.toContain('auto.cnf');
  const other = { ...manifest, position: `${position}0` };
  await expect(kinds.mysql.start(at('back'), { manifest: other, sql, signal: never })).rejects.toThrow(
    `its data goes up to "${position}", its manifest says`,
  );
  const later = { ...manifest, serverVersion: '10.1.0' };
  await expect(restoreTo(at('later'), { ...common, manifest: later })).rejects.toThrow('of the same series');
  expect(await joined(at('back'), manifest)).toBe(`orders up to ${position}`);
});

it('leaves no copy when the target takes no more', { timeout: 120_000 }, async () => {
  const put: Store['put'] = async (_key, body) => {
    for await (const piece of body) throw new Error(`no room for ${piece.length > 0 ? 'more' : 'less'}`);
  };
  await expect(take(never, { ...catalog, store: { ...catalog.store, put } })).rejects.toThrow(
    'no room for more',
  );
  nothingLeft();
});

/** What a backup that is under way notes. */
const noted = () => JSON.parse(readFileSync(copy.note, 'utf8')) as { directory: string };

it('stops the clone when it is stopped, and removes the leftovers of a killed run', {
  timeout: 300_000,
}, async () => {
  await row(ballast.add);
  await row('SET GLOBAL clone_max_data_bandwidth = 5');
  const stop = new AbortController();
  const stopped = expect(take(stop.signal)).rejects.toThrow('it was stopped');
  await expect
    .poll(() => existsSync(copy.note) && existsSync(join(noted().directory, 'data')), { timeout: 30_000 })
    .toBe(true);
  stop.abort(new Error('it was stopped'));
  await stopped;
  nothingLeft();
  // A killed one leaves its note, its directory, and the server at work.
  const left = join(copy.top, 'killed');
  mkdirSync(left);
  chownSync(left, user, user);
  writeFileSync(copy.note, JSON.stringify({ v: 1, directory: left, pid: 1, boot: 'before' }));
  const killed = row(`CLONE LOCAL DATA DIRECTORY = '${left}/data'`).catch((error: Error) => error.message);
  await expect.poll(() => existsSync(`${left}/data`), { timeout: 30_000 }).toBe(true);
  // One whose disk was away since; another host's stays.
  mkdirSync(join(copy.top, 'hostkeel-backup-one-1'));
  mkdirSync(join(copy.top, 'hostkeel-backup-two-1'));
  const stopNext = new AbortController();
  const next = expect(take(stopNext.signal)).rejects.toThrow('it was stopped');
  expect(await killed).toContain('CLONE LOCAL');
  // A server makes one clone at a time.
  const hasNextBegun = () => noted().directory !== left && existsSync(join(noted().directory, 'data'));
  await expect.poll(hasNextBegun, { timeout: 60_000 }).toBe(true);
  stopNext.abort(new Error('it was stopped'));
  await next;
  expect(readdirSync(copy.top)).toEqual(['hostkeel-backup-two-1']);
  rmSync(join(copy.top, 'hostkeel-backup-two-1'), { recursive: true });
  nothingLeft();
});

it('aborts the clone before the disk is full', { timeout: 120_000 }, async () => {
  await row(ballast.add);
  await row('SET GLOBAL clone_max_data_bandwidth = 5');
  const { socket, datadir } = server;
  /** What the server has put there. */
  const begun = () => existsSync(copy.note) && existsSync(join(noted().directory, 'data'));
  const space = async () => ({ free: begun() ? 0 : 1024 ** 4, total: 1024 ** 4 });
  async function* copied(directory: string, signal: AbortSignal): AsyncGenerator<Buffer> {
    await cloneLocal({ sql, socket, data: join(directory, 'data'), signal, onBytes: () => undefined });
    yield Buffer.from('whole');
  }
  const output = whileFree({ directory: copy.top, remedy: 'name another', space }, never, (signal) =>
    withCopy({ sql, socket, datadir }, copy, (directory) => copied(directory, signal)),
  );
  await expect(output.next()).rejects.toThrow('has only 0 B left');
  nothingLeft();
  await row(ballast.drop);
  // A server makes one at a time: this one has ended.
  await row('SET GLOBAL clone_max_data_bandwidth = 0');
  await take();
});

it('refuses before it begins where something would be missing', { timeout: 60_000 }, async () => {
  await row('CREATE TABLE shop.old (id INT) ENGINE=MyISAM');
  await expect(take()).rejects.toThrow('a backup would lack shop.old (MyISAM)');
  await row('DROP TABLE shop.old');
  nothingLeft();
  // Such a server fills no copy, either: what is left of one goes.
  await row('UNINSTALL PLUGIN clone');
  mkdirSync(join(copy.top, 'hostkeel-backup-one-2'));
  await expect(take()).rejects.toThrow('this server runs without the plugin clone');
  nothingLeft();
});

it('names tables of the engine MEMORY, a few of many', async () => {
  const ask = async () =>
    (await findObstacles(sql, server.socket, { signal: never, deadlineMs: 30_000 })).map(
      ({ because }) => because,
    );
  expect(await ask()).toEqual([]);
  const names = ['a', 'b', 'c', 'd', 'e'].map((name) => `kept.${name}`);
  await server.query([
    'CREATE DATABASE kept',
    ...names.map((name) => `CREATE TABLE ${name} (id INT PRIMARY KEY) ENGINE=MEMORY`),
  ]);
  expect(await ask()).toEqual([expect.stringMatching(/of (kept\.\w \(MEMORY\), ){3}others, whose/)]);
  await server.query(['DROP DATABASE kept']);
});
