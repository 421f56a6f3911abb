/** A copy of a real MariaDB that is being written to, over a real connection; then one whose tool dies in the middle. */
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { folderInMemory } from '../../../lab/in-memory.ts';
import { giveCopy } from '../../../src/backup/mysql/seed/donor.ts';
import { Progress } from '../../../src/backup/mysql/seed/progress.ts';
import { takeCopy } from '../../../src/backup/mysql/seed/recipient.ts';
import { askForCopy, secured } from '../../../src/backup/mysql/seed/wire.ts';
import { type MariadbPrograms, mariadbPrograms } from '../../../src/backup/mysql/servers/mariadb/programs.ts';
import { close, listen, listenerFor } from '../../../src/daemon/http/server.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { mysql2Sql, withSession } from '../../../src/host/sql/mysql2.ts';
import type { Row } from '../../../src/host/sql/port.ts';
import { copyBegins } from '../../../src/model/copy.ts';
import { blankMariadb } from '../../support/mysql/alone.ts';
import { until } from '../../support/mysql/ask.ts';
import { ServerProcess } from '../../support/mysql/process.ts';
import { smallMariadb } from '../../support/mysql/programs.ts';

const key = '5c'.repeat(32);
const sql = mysql2Sql(systemClock());
const { signal } = new AbortController();
const top = folderInMemory('hk-copied-');
const servers: ServerProcess[] = [];
const address = `127.78.${10 + (process.pid % 200)}.1`;

const start = (name: string, datadir: string, number: number): string => {
  const socket = join(top, `${name}.sock`);
  const argv = [
    '/usr/sbin/mariadbd',
    '--no-defaults',
    '--user=root',
    `--datadir=${datadir}`,
    `--socket=${socket}`,
  ];
  // In a common one the next server to start would remove its temporary tables.
  mkdirSync(join(top, `${name}.tmp`), { recursive: true });
  const own = [
    `--tmpdir=${join(top, `${name}.tmp`)}`,
    `--pid-file=${join(top, `${name}.pid`)}`,
    `--server-id=${number}`,
    '--log-bin=binlog',
  ];
  const listens = number === 1 ? [`--bind-address=${address}`, '--port=33306'] : ['--skip-networking'];
  const rest = ['--log-slave-updates', '--gtid-strict-mode=ON', '--innodb-buffer-pool-size=32M'];
  const server = new ServerProcess(
    name,
    [...argv, ...own, ...listens, ...rest, smallMariadb],
    join(top, `${name}.log`),
  );
  servers.push(server);
  server.start();
  return socket;
};

const query = async (socket: string, ...statements: readonly string[]): Promise<Row> => {
  const texts = statements.map((statement) => [statement]);
  return (await sql.query({ socket }, texts, { signal, deadlineMs: 60_000 })).at(-1)?.[0] ?? {};
};

const answers = (socket: string) =>
  until('the server answers', async () => (await query(socket, 'SELECT 1 AS a'))['a'] === 1);

const follow = [
  `CHANGE MASTER TO MASTER_HOST='${address}', MASTER_PORT=33306, MASTER_USER='r', MASTER_PASSWORD='r', MASTER_USE_GTID=slave_pos`,
  'START SLAVE',
];

let source = '';

beforeAll(async () => {
  const datadir = join(top, 'source');
  await blankMariadb(datadir);
  source = start('source', datadir, 1);
  await answers(source);
  await query(
    source,
    'CREATE DATABASE shop',
    'USE shop',
    'CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY, what VARCHAR(250))',
    'INSERT INTO shop.orders (what) SELECT REPEAT(MD5(seq), 7) FROM seq_1_to_100000',
    "CREATE USER r@'%' IDENTIFIED BY 'r'",
    "GRANT REPLICATION SLAVE ON *.* TO r@'%'",
    'FLUSH BINARY LOGS',
    "PURGE BINARY LOGS TO 'binlog.000002'",
  );
}, 180_000);

afterAll(async () => {
  await Promise.all(servers.map((server) => server.stop('SIGKILL')));
  rmSync(top, { recursive: true, force: true });
}, 60_000);

/** One copy into a new directory, as the two units make it. */
const copy = async (
  name: string,
  theirs: MariadbPrograms,
  own: MariadbPrograms,
  donor = source,
): Promise<string> => {
  const listener = listenerFor({ get: {} }, () => undefined, {
    keys: () => [key],
    giver: () => ['give'],
    handOver: async (_, socket) => {
      socket.write(`${copyBegins}\n`);
      const to = await secured(socket, key);
      await giveCopy({ to, socket: donor, sql, signal, programs: theirs }).catch(() => undefined);
    },
  });
  await listen(listener, { host: '127.0.0.1', port: 0 });
  const directory = join(top, name);
  mkdirSync(directory);
  const progress = new Progress(directory, 'i-1', () => undefined);
  try {
    const { port } = listener.address() as AddressInfo;
    const from = await askForCopy({ address: '127.0.0.1', port, service: 'mysql', name: 'i-1' }, key);
    await takeCopy({ from, name: 'i-1', directory, user: 'root', progress, signal, programs: own });
    return join(directory, 'data');
  } finally {
    await progress.end({});
    await close(listener);
  }
};

it('has all that was written before and since, and no row twice', { timeout: 180_000 }, async () => {
  const load = new AbortController();
  let rows = 0;
  const writing = (async () => {
    for (; !load.signal.aborted; rows += 1)
      await query(source, "INSERT INTO shop.orders (what) VALUES ('late')");
  })();
  const datadir = await copy('whole', mariadbPrograms, mariadbPrograms);
  const replica = start('replica', datadir, 2);
  await answers(replica);
  const before = await query(replica, 'SELECT COUNT(*) AS n, @@gtid_slave_pos AS at FROM shop.orders');
  expect(Number(before['n'])).toBeGreaterThanOrEqual(100_000);
  expect(before['at']).toMatch(/^0-1-\d+$/);
  await query(
    replica,
    `CHANGE MASTER TO MASTER_HOST='${address}', MASTER_PORT=33306, MASTER_USER='r', MASTER_PASSWORD='r', MASTER_USE_GTID=slave_pos, MASTER_DEMOTE_TO_SLAVE=1`,
    'START SLAVE',
  );
  load.abort();
  await writing;
  expect(rows).toBeGreaterThan(0);
  const state = 'SELECT @@gtid_binlog_state AS state';
  const wanted = await query(source, state);
  await expect.poll(() => query(replica, state), { timeout: 60_000 }).toEqual(wanted);
  const checksum = 'CHECKSUM TABLE shop.orders';
  expect(await query(replica, checksum)).toEqual(await query(source, checksum));
});

it("starts although the donor's parallel applier had prepared transactions, and keeps an application's", {
  timeout: 180_000,
}, async () => {
  const xa = [
    "XA START 'own'",
    "INSERT INTO shop.orders (what) VALUES ('xa')",
    "XA END 'own'",
    "XA PREPARE 'own'",
  ];
  const untilFollowed = async (replica: string) => {
    const state = 'SELECT @@gtid_binlog_state AS state';
    await expect.poll(() => query(replica, state), { timeout: 60_000 }).toEqual(await query(source, state));
  };
  const donor = start('donor', await copy('donor', mariadbPrograms, mariadbPrograms), 3);
  await answers(donor);
  await query(donor, 'SET GLOBAL slave_parallel_threads = 4, innodb_lock_wait_timeout = 170', ...follow);
  await query(source, ...xa);
  await untilFollowed(donor);
  const datadir = await withSession({ socket: donor }, signal, async (reader) => {
    await reader.ask('BEGIN', 'SELECT id FROM shop.orders WHERE id = 1 FOR UPDATE');
    const insert = "INSERT INTO shop.orders (what) VALUES ('behind')";
    await query(source, "UPDATE shop.orders SET what = 'held' WHERE id = 1", insert, insert);
    const waiting = `SELECT COUNT(*) AS n FROM information_schema.processlist WHERE state = 'Waiting for prior transaction to commit'`;
    await until('two workers have prepared', async () => Number((await query(donor, waiting))['n']) === 2);
    return copy('prepared', mariadbPrograms, mariadbPrograms, donor);
  });
  const replica = start('prepared', datadir, 4);
  await answers(replica);
  expect(await query(replica, 'XA RECOVER')).toMatchObject({ gtrid_length: 3 });
  await query(replica, ...follow);
  await query(source, "XA COMMIT 'own'");
  await untilFollowed(replica);
  const checksum = 'CHECKSUM TABLE shop.orders';
  expect(await query(replica, checksum)).toEqual(await query(source, checksum));
});

const script = (name: string, text: string): string => {
  const path = join(top, name);
  writeFileSync(path, `#!/bin/sh\n${text}\n`);
  chmodSync(path, 0o755);
  return path;
};

it("has the position of its data, although a busy replica's tool reports an earlier one", {
  timeout: 180_000,
}, async () => {
  const donor = start('lagging', await copy('lagging', mariadbPrograms, mariadbPrograms), 5);
  await answers(donor);
  const { at: earlier } = await query(donor, 'SELECT @@gtid_slave_pos AS at');
  await query(source, "INSERT INTO shop.orders (what) VALUES ('in between')");
  const { at } = await query(source, 'SELECT @@gtid_binlog_pos AS at');
  await query(donor, ...follow, `DO MASTER_GTID_WAIT('${at}')`);
  // The lag lasts only for moments, so the tool's output is edited as it passes.
  const edit = (command: string) =>
    `${command} "$@" 2>${top}/said; code=$?; sed 's/${at}/${earlier}/' ${top}/said >&2; exit $code`;
  const backup = script('lagging-backup', edit(mariadbPrograms.backup));
  const stream = script(
    'lagging-stream',
    `${mariadbPrograms.stream} "$@" && sed -i 's/${at}/${earlier}/' "$3"/*_binlog_info`,
  );
  const datadir = await copy('exact', { ...mariadbPrograms, backup }, { ...mariadbPrograms, stream }, donor);
  const replica = start('exact', datadir, 6);
  await answers(replica);
  expect(await query(replica, 'SELECT @@gtid_slave_pos AS at, @@gtid_binlog_state AS state')).toEqual({
    at,
    state: at,
  });
});

it('is discarded when the tool is killed midway: no server is started on it', {
  timeout: 120_000,
}, async () => {
  const pid = join(top, 'backup.pid');
  const started = join(top, 'started');
  const backup = script('backup', `echo $$ > ${pid}; exec ${mariadbPrograms.backup} "$@"`);
  // The recipient is slow, so that the tool waits in the middle of the data.
  const stream = script('stream', `sleep 2; exec ${mariadbPrograms.stream} "$@"`);
  const server = script(
    'server',
    `[ "$1" = --version ] || touch ${started}; exec ${mariadbPrograms.server} "$@"`,
  );
  const copying = expect(
    copy('cut', { ...mariadbPrograms, backup }, { ...mariadbPrograms, stream, server }),
  ).rejects.toThrow(/i-1: .*ended by SIGKILL/);
  const bytes = () => {
    const progress = join(top, 'cut/copy.json');
    return existsSync(progress) ? JSON.parse(readFileSync(progress, 'utf8')).bytes : 0;
  };
  await expect.poll(bytes, { timeout: 30_000 }).toBeGreaterThan(0);
  process.kill(Number(readFileSync(pid, 'utf8')), 'SIGKILL');
  await copying;
  expect(existsSync(started)).toBe(false);
});
