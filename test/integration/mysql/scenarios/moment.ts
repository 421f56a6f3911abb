/** Back to any second, and what a new cluster begins with, by real servers of either kind. */
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { folderInMemory } from '../../../../lab/in-memory.ts';
import { binlogCatalog } from '../../../../src/backup/mysql/binlogs/catalog.ts';
import { planFor } from '../../../../src/backup/mysql/binlogs/plan.ts';
import { parsePoint, showPoint } from '../../../../src/backup/mysql/binlogs/point.ts';
import { type Replayed, replayLogs } from '../../../../src/backup/mysql/binlogs/replay.ts';
import { chooseStart, gtidStateAfter } from '../../../../src/backup/mysql/full/begin.ts';
import { type BackupCatalog, readCatalog } from '../../../../src/backup/mysql/full/catalog.ts';
import { newId } from '../../../../src/backup/mysql/full/id.ts';
import type { ServerKind, ServerKinds } from '../../../../src/backup/mysql/full/kind.ts';
import { serverKinds } from '../../../../src/backup/mysql/full/kinds.ts';
import type { DialectName } from '../../../../src/backup/mysql/full/manifest.ts';
import { restoreInto, restoreTo } from '../../../../src/backup/mysql/full/restore.ts';
import { takeBackup } from '../../../../src/backup/mysql/full/take.ts';
import { verifyBackup } from '../../../../src/backup/mysql/full/verify.ts';
import { archiveNewLogs } from '../../../../src/backup/mysql/jobs/binlogs-now.ts';
import type { Target } from '../../../../src/backup/mysql/jobs/target.ts';
import { type OwnServer, startOwnServer } from '../../../../src/backup/mysql/servers/own-server.ts';
import { readSourceServer } from '../../../../src/backup/mysql/servers/source.ts';
import { directoryStore } from '../../../../src/backup/store/directory.ts';
import { systemClock } from '../../../../src/host/clock/system.ts';
import { mysql2Sql } from '../../../../src/host/sql/mysql2.ts';
import { OperatorError } from '../../../../src/model/errors.ts';
import { Secret } from '../../../../src/model/secret.ts';
import type { Alone } from '../../../support/mysql/alone.ts';

export interface Servers {
  readonly dialect: DialectName;
  /** In a directory that is there and empty. */
  readonly start: (top: string, more: readonly string[]) => Promise<{ server: Alone; kind: ServerKind }>;
  /** A read-only server on restored data. */
  readonly open: (directory: string) => Promise<OwnServer>;
  /** What runs a server on data as its cluster would, with binary logs; this socket is added. */
  readonly serve: (directory: string) => readonly string[];
  /** Answers rows while a server follows another one. */
  readonly status: string;
  /** Has a server follow the one at this address, from its first transaction on. */
  readonly follow: (address: string) => readonly string[];
  /** Answers the transactions of a server as `position`, and waits on another one until it has them. */
  readonly position: string;
  readonly waitFor: (position: string) => string;
  readonly leave: string;
  /** Make accounts whose way to log in a server knows by a plugin. */
  readonly accounts: readonly string[];
  /** Have the server refuse weak passwords from then on. */
  readonly strict: readonly string[];
}

const { signal } = new AbortController();
const nowhere = { domain: 0, server: 0, number: 0 };
const sql = mysql2Sql(systemClock());
const host = { instance: 'one', machineId: 'm' };
const incarnationId = { cluster: 'orders', incarnation: 'one' };
const secret = new Secret('s/backup', '1', 'a long random text');
const common = { secret, zstd: { program: undefined }, signal, doing: () => undefined };

export const momentSuite = (servers: Servers): void => {
  const { dialect, start, open, follow, position, waitFor, leave } = servers;
  const top = folderInMemory('hk-moment-');
  const at = (name: string): string => join(top, name);
  const catalog: BackupCatalog = { store: directoryStore(at('target')), folder: 'orders/backups' };
  /** Of this process alone. */
  const address = `127.${(process.pid >> 8) & 255}.${process.pid & 255}.${dialect === 'mysql' ? 8 : 7}`;
  let writer: Alone;
  let replica: Alone;
  let kinds: ServerKinds;

  beforeAll(async () => {
    for (const name of ['target', 'one', 'two', 'copies', 'scratch']) mkdirSync(at(name));
    const one = await start(at('one'), ['--skip-networking=0', `--bind-address=${address}`]);
    writer = one.server;
    kinds = { ...serverKinds, [dialect]: one.kind };
    replica = (await start(at('two'), ['--server-id=2'])).server;
    await writer.query([
      "CREATE USER follower IDENTIFIED BY 'x'",
      'GRANT REPLICATION SLAVE ON *.* TO follower',
      ...servers.strict,
      'CREATE DATABASE shop',
      'CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY, what VARCHAR(99))',
    ]);
    await replica.query(follow(address));
  }, 600_000);
  afterAll(async () => {
    await replica?.stop();
    await writer?.stop();
    rmSync(top, { recursive: true, force: true });
  }, 60_000);

  const insert = (server: Alone, what: string) =>
    server.query([`INSERT INTO shop.orders (what) VALUES ('${what}')`]);

  /** ms since 1970, by the servers' clock: what was written is before it, and what follows is not. */
  const nextSecond = async (): Promise<number> => {
    const moment = Math.floor(Date.now() / 1_000 + 1) * 1_000;
    await sleep(moment - Date.now() + 50);
    return moment;
  };

  const targetOf = ({ socket, datadir }: Alone): Target => {
    const target: Partial<Target> = {
      settings: { target: { kind: 'directory', path: at('target') }, server: { socket, datadir } },
      catalog,
      host,
      sql,
      cluster: incarnationId.cluster,
      ctx: { signal, deadlineMs: 60_000 },
      incarnationId: async () => incarnationId,
      keys: async () => ({ secret }),
    };
    return target as Target;
  };
  /** It makes its process give way to all others, which is not meant for the rest of a test. */
  const storeLogs = (server: Alone) => {
    const before = getPriority();
    return archiveNewLogs(targetOf(server), signal).finally(() => setPriority(before));
  };

  const backUp = async ({ socket, datadir }: Alone) => {
    const { version, state } = await readSourceServer(sql, socket, { signal, deadlineMs: 10_000 });
    const copy = { top: at('copies'), mark: 'one', note: at('note.json') };
    const reading = { sql, server: { socket, datadir }, scratch: at('scratch'), copy, signal };
    return takeBackup({
      catalog,
      source: await kinds[dialect].open({ ...reading, zstd: common.zstd, onBytes: () => undefined }),
      about: {
        id: newId(host, new Date()),
        ...incarnationId,
        host: 'one',
        dialect,
        serverVersion: version,
        stateBefore: state,
        fromWriter: true,
        server: { variables: {}, plugins: [] },
        tool: kinds[dialect].tool,
      },
      secret,
      now: () => new Date(),
      signal,
    });
  };

  /** As a new cluster begins with the newest backup and its binary logs; answers where it stands. */
  const begin = async (name: string): Promise<string> => {
    const start = await chooseStart(catalog, await readCatalog(catalog, signal), { which: 'latest' }, signal);
    if (start === undefined) throw new Error('there is a backup');
    const { manifest, steps, moment } = start;
    const directory = at(name);
    const kind = kinds[dialect];
    const room = { directory: top, remedy: '' };
    mkdirSync(directory);
    await restoreInto(directory, room, { ...common, catalog, manifest, kinds, like: writer.datadir });
    const logs = { ...common, catalog: binlogCatalog(catalog.store, manifest), steps, moment, sql, room };
    const replayed = await replayLogs(directory, { ...logs, kind: kind.logs });
    const standing = gtidStateAfter(start, replayed);
    await kind.settle({ ...standing, directory, sql, signal });
    return standing.position;
  };

  /** As `agent restore --to` does it; without a name, as a verification does. */
  const restore = async (name: string | undefined, moment: number): Promise<Replayed> => {
    const wish = { id: undefined, moment, incarnationId };
    const { manifest, steps } = await planFor(
      catalog.store,
      await readCatalog(catalog, signal),
      wish,
      signal,
    );
    const logs = { ...common, catalog: binlogCatalog(catalog.store, manifest), steps, moment, sql };
    let done: Replayed = {};
    const run = async (directory: string, room: Parameters<typeof replayLogs>[1]['room']) => {
      done = await replayLogs(directory, { ...logs, room, kind: kinds[dialect].logs });
    };
    const finish = { bytes: 0, run };
    const how = { ...common, catalog, manifest, kinds, like: writer.datadir, finish };
    if (name !== undefined) await restoreTo(at(name), how);
    else await verifyBackup({ ...how, ...incarnationId, scratch: top, remedy: '', by: 'timer', host, sql });
    return done;
  };

  /** What the restored orders are. */
  const ordersIn = async (name: string): Promise<string> => {
    const back = await open(at(name));
    try {
      const statement = ['SELECT GROUP_CONCAT(what ORDER BY id) AS found FROM shop.orders'];
      const [[row = {}] = []] = await sql.query(back, [statement], { signal, deadlineMs: 60_000 });
      return String(row['found']);
    } finally {
      await back.stop();
    }
  };

  it('goes back to the second before a mistake, by the logs of two servers', async () => {
    await insert(writer, 'in the backup');
    await backUp(writer);
    await insert(writer, 'in the first log');
    expect(await storeLogs(writer)).toMatchObject({ logs: 1 });
    expect(await storeLogs(writer)).toMatchObject({ logs: 0 });
    await writer.query([
      "CREATE USER late@localhost IDENTIFIED BY 'Not-2-weak'",
      'GRANT SELECT ON shop.* TO late@localhost',
      ...servers.accounts,
    ]);
    await insert(writer, 'in the second log');
    const reached = String((await writer.query([position]))['position']);
    await replica.query([waitFor(reached)]);
    await replica.query([leave]);
    await insert(replica, 'after a failover');
    const moment = await nextSecond();
    await insert(replica, 'too late');
    await replica.query(['DROP TABLE shop.orders']);
    expect(await storeLogs(replica)).toMatchObject({ logs: expect.any(Number) });

    const { last, next } = await restore('back', moment);
    expect(await restore(undefined, moment)).toEqual({ last, next });
    expect(last?.at).toBeLessThan(moment / 1_000);
    expect(next?.at).toBeGreaterThanOrEqual(moment / 1_000);
    expect(readdirSync(at('back')).filter((name) => /hostkeel|sock|auto/.test(name))).toEqual([]);
    expect(await ordersIn('back')).toBe('in the backup,in the first log,in the second log,after a failover');
  }, 300_000);

  it('begins a new cluster with all that was stored, as nobody’s replica', async () => {
    await replica.query(['CREATE TABLE shop.later (id INT PRIMARY KEY)']);
    await storeLogs(replica);
    const before = String((await replica.query([position]))['position']);
    const reached = await begin('begun');
    const socket = join(at('begun'), 's.sock');
    const argv = [...servers.serve(at('begun')), `--socket=${socket}`];
    const server = await startOwnServer({
      argv,
      socket,
      sql,
      signal,
      failed: (why) => new OperatorError('failed', why, ''),
    });
    const ask = async (...statements: readonly string[]) => {
      const asked = statements.map((text) => [text]);
      return (await sql.query(server, asked, { signal, deadlineMs: 60_000 })).at(-1) ?? [];
    };
    try {
      expect(await ask(servers.status)).toEqual([]);
      const [now] = await ask(position);
      expect(showPoint(parsePoint(String(now?.['position'])) ?? nowhere)).toBe(reached);
      expect(showPoint(parsePoint(before) ?? nowhere)).toBe(reached);
      await ask('INSERT INTO shop.later VALUES (1)');
      const [next] = await ask(position);
      const one = parsePoint(reached);
      const other = parsePoint(String(next?.['position']));
      expect(other?.number).toBe((one?.number ?? 0) + 1);
    } finally {
      await server.stop();
    }
  }, 300_000);
};
