/** A copy of a real MySQL that is being written to, taken by CLONE; then one that is stopped in the middle. */

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { folderInMemory } from '../../../lab/in-memory.ts';
import { Progress } from '../../../src/backup/mysql/seed/progress.ts';
import { takeClone } from '../../../src/backup/mysql/servers/mysql/take.ts';
import { readSourceServer } from '../../../src/backup/mysql/servers/source.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { mysql2Sql } from '../../../src/host/sql/mysql2.ts';
import type { Row, SqlTls } from '../../../src/host/sql/port.ts';
import { Secret } from '../../../src/model/secret.ts';
import { mysql } from '../../../src/services/mysql/dialect/mysql.ts';
import { ballast, blankMysql } from '../../support/mysql/alone-mysql.ts';
import { until } from '../../support/mysql/ask.ts';
import { imagePrograms } from '../../support/mysql/image-programs.ts';
import { memberOf } from '../../support/mysql/member-files.ts';
import { ServerProcess } from '../../support/mysql/process.ts';

const sql = mysql2Sql(systemClock());
const never = new AbortController().signal;
const top = folderInMemory('hk-cloned-');
const servers: ServerProcess[] = [];
const address = `127.79.${10 + (process.pid % 200)}.1`;
const port = 33_306;
const credential = { username: 'r', password: new Secret('replication', '1', "r'1") };
/** The source listens there too, but its certificate does not say so. */
const unnamed = address.replace(/1$/, '2');
const member = memberOf('orders', top, [address, 'localhost']);
const stranger = memberOf('billing', top, [address]);
let server: (args: readonly string[]) => readonly string[] = (args) => args;

const start = (name: string, datadir: string, number: number): string => {
  const socket = join(top, `${name}.sock`);
  const places = ['--no-defaults', `--datadir=${datadir}`, `--socket=${socket}`, `--pid-file=${socket}.pid`];
  const { authority, server: own } = member.tlsFiles;
  const listens =
    number === 1
      ? [
          `--bind-address=${address},${unnamed}`,
          `--port=${port}`,
          `--ssl-ca=${authority}`,
          `--ssl-cert=${own}`,
          `--ssl-key=${own}`,
        ]
      : ['--skip-networking'];
  const gtids = ['--gtid-mode=ON', '--enforce-gtid-consistency=ON', '--log-bin=binlog', '--relay-log=relay'];
  const rest = [
    `--server-id=${number}`,
    '--mysqlx=OFF',
    '--secure-file-priv=NULL',
    '--innodb-buffer-pool-size=32M',
  ];
  const argv = server([...places, ...listens, ...gtids, ...rest, '--plugin-load-add=mysql_clone.so']);
  const started = new ServerProcess(name, argv, join(top, `${name}.log`));
  servers.push(started);
  started.start();
  return socket;
};

const query = async (socket: string, ...statements: readonly string[]): Promise<Row> => {
  const texts = statements.map((statement) => [statement]);
  return (await sql.query({ socket }, texts, { signal: never, deadlineMs: 60_000 })).at(-1)?.[0] ?? {};
};

const answers = (socket: string) =>
  until('the server answers', async () => (await query(socket, 'SELECT 1 AS a'))['a'] === 1, 60_000);

let source = '';

beforeAll(async () => {
  const { translate } = await imagePrograms();
  server = (args) => translate(['/usr/sbin/mysqld', ...args]);
  const datadir = join(top, 'source');
  await blankMysql(datadir);
  source = start('source', datadir, 1);
  await answers(source);
  await query(
    source,
    'CREATE DATABASE shop',
    'CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY, what VARCHAR(250))',
    'USE shop',
    'SET cte_max_recursion_depth = 100000',
    'INSERT INTO shop.orders (what) WITH RECURSIVE s (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < 50000) SELECT REPEAT(SHA2(n, 256), 3) FROM s',
    "CREATE USER r@'%' IDENTIFIED BY 'r''1' REQUIRE X509",
    ...mysql.grants('replication').map(({ on, what }) => `GRANT ${what} ON ${on} TO r@'%'`),
    'FLUSH BINARY LOGS',
    "PURGE BINARY LOGS TO 'binlog.000002'",
    // A replica has a source of its own, which its copy must not follow by itself.
    "CHANGE REPLICATION SOURCE TO SOURCE_HOST='127.0.0.1', SOURCE_PORT=9, SOURCE_USER='x', SOURCE_AUTO_POSITION=1",
  );
}, 600_000);

afterAll(async () => {
  await Promise.all(servers.map((one) => one.stop('SIGKILL')));
  rmSync(top, { recursive: true, force: true });
}, 60_000);

const progressIn = (directory: string) => JSON.parse(readFileSync(join(directory, 'copy.json'), 'utf8'));

/** One copy into a new directory, as the unit makes it. */
const copy = async (
  name: string,
  signal: AbortSignal,
  bytesPerSecond = 0,
  tlsFiles = member.tlsFiles,
): Promise<string> => {
  const directory = join(top, name);
  mkdirSync(directory);
  const progress = new Progress(directory, 'i-1', () => undefined);
  const from = { host: address, port, credential, tls: member.tls };
  const own = { directory, user: 'root', bytesPerSecond, progress, sql, signal, programs: { server } };
  try {
    await progress.say({});
    await takeClone({ from, tlsFiles, ...own });
    return join(directory, 'data');
  } finally {
    await progress.end({});
  }
};

it('logs in only to a server that it has verified, and resumes the TLS session', async () => {
  const reused = async (host: string, tls: SqlTls) => {
    const [[row] = []] = await sql.query(
      { host, port, credential, tls },
      [["SHOW STATUS LIKE 'Ssl_sessions_reused'"]],
      { signal: never, deadlineMs: 60_000 },
    );
    return row?.['Value'];
  };
  expect(await reused(address, member.tls)).toBe('0');
  expect(await reused(address, { ...member.tls })).toBe('1');
  for (const ca of [stranger.tls.ca, ''])
    await expect(reused(address, { ...member.tls, ca })).rejects.toThrow(/HANDSHAKE_SSL_ERROR.*certificate/);
  await reused(unnamed, { ...member.tls, identity: false });
  await expect(reused(unnamed, member.tls)).rejects.toThrow(/is not in the cert's list/);
});

it('is refused from a donor of another authority', async () => {
  const files = { ...member.tlsFiles, authority: stranger.tlsFiles.authority };
  await expect(copy('foreign', never, 0, files)).rejects.toThrow(/SSL connection error/);
}, 240_000);

it('has all writes from before and after the clone, and replicates only from the configured source', {
  timeout: 240_000,
}, async () => {
  const load = new AbortController();
  let rows = 0;
  const writing = (async () => {
    for (; !load.signal.aborted; rows += 1)
      await query(source, "INSERT INTO shop.orders (what) VALUES ('late')");
  })();
  const datadir = await copy('whole', never);
  expect(readdirSync(datadir)).not.toContain('auto.cnf');
  const { phase, bytes, total } = progressIn(join(top, 'whole'));
  expect([phase, bytes === total, total > 10 * 1024 ** 2]).toEqual(['preparing', true, true]);
  const replica = start('replica', datadir, 2);
  await answers(replica);
  expect(await query(replica, 'SHOW REPLICA STATUS')).toEqual({});
  const uuid = 'SELECT @@server_uuid AS uuid';
  expect(await query(replica, uuid)).not.toEqual(await query(source, uuid));
  const before = await query(replica, 'SELECT COUNT(*) AS n FROM shop.orders');
  expect(Number(before['n'])).toBeGreaterThanOrEqual(50_000);
  const limits = { signal: never, deadlineMs: 60_000 };
  await query(source, "ALTER USER r@'%' REQUIRE SSL");
  await sql.query({ socket: replica }, mysql.replicateFrom({ address, port, credential }, false, ''), limits);
  load.abort();
  await writing;
  expect(rows).toBeGreaterThan(0);
  const state = 'SELECT @@gtid_executed AS state';
  const wanted = await query(source, state);
  await expect.poll(() => query(replica, state), { timeout: 60_000 }).toEqual(wanted);
  const checksum = 'CHECKSUM TABLE shop.orders';
  expect(await query(replica, checksum)).toEqual(await query(source, checksum));
});

it('is discarded when stopped midway: no server is left, and the next attempt begins at once', {
  timeout: 240_000,
}, async () => {
  await query(source, ballast.add);
  const stop = new AbortController();
  const cut = copy('cut', stop.signal, 4 * 1024 ** 2);
  const stopped = expect(cut).rejects.toThrow('it was stopped');
  const directory = join(top, 'cut');
  await expect.poll(() => progressIn(directory).bytes, { timeout: 120_000 }).toBeGreaterThan(0);
  // A backup waits for it.
  expect(await readSourceServer(sql, source, { signal: never, deadlineMs: 60_000 })).toMatchObject({
    isCopied: true,
  });
  stop.abort(new Error('it was stopped'));
  await stopped;
  expect(progressIn(directory).phase).toBe('receiving');
  // Its socket goes with the server.
  expect(existsSync(join(directory, 'work/s.sock.pid'))).toBe(false);
  await query(source, ballast.drop);
  // The next one is refused for what it lacks, once it is all there.
  await query(source, 'CREATE TABLE shop.old (id INT) ENGINE=MyISAM');
  await expect(copy('next', never)).rejects.toThrow('the copy lacks shop.old (MyISAM)');
});
