/** A real server with both sides of semi-synchronous replication, and clients that note how each commit ended. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import mysql2 from 'mysql2/promise';
import type { FencePorts } from '../../../src/guard/fence/server.ts';
import { sqlFence } from '../../../src/guard/fence/sql.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import type { Row } from '../../../src/host/sql/port.ts';
import type { Fenceable } from '../../../src/model/lease.ts';
import type { Text } from '../../../src/model/secret.ts';
import { dialects } from '../../../src/services/mysql/dialect/index.ts';
import { blankMariadb } from './alone.ts';
import { blankMysql } from './alone-mysql.ts';
import { until } from './ask.ts';
import { sqlPort } from './host.ts';
import { ServerProcess } from './process.ts';
import type { Programs } from './programs.ts';

export const port = 33_307;

const ownSettings = {
  mariadb: ['log_slave_updates = ON', 'slave_parallel_threads = 4'],
  mysql: [
    'plugin_load_add = semisync_source.so;semisync_replica.so',
    'gtid_mode = ON',
    'enforce_gtid_consistency = ON',
    'mysqlx = OFF',
    'secure_file_priv = NULL',
  ],
} as const;

/** A connection that stays open. */
export interface Client {
  run(statement: string): Promise<'ok' | 'error'>;
}

export class SemiSyncServer {
  readonly dialect: Programs['dialect'];
  readonly socket: string;
  readonly address: string;
  readonly process: ServerProcess;
  readonly ladder: FencePorts = {
    clock: systemClock(),
    fence: sqlFence(sqlPort),
    // Like systemctl kill, it does not wait for the end.
    kill: async () => {
      this.#dying = this.process.stop('SIGKILL');
    },
  };
  readonly #datadir: string;
  #blank = true;
  #dying: Promise<void> | undefined;

  constructor(programs: Programs, dir: string, id: number, address: string) {
    this.dialect = programs.dialect;
    this.socket = join(dir, 's.sock');
    this.address = address;
    this.#datadir = join(dir, 'data');
    const places = [`datadir = ${this.#datadir}`, `socket = ${this.socket}`, `tmpdir = ${dir}`];
    const network = [`bind_address = ${address}`, `port = ${port}`, 'skip_name_resolve = ON'];
    const logs = [`server_id = ${id}`, 'log_bin = binlog', 'binlog_format = ROW', 'sync_binlog = 1'];
    const lines = [...places, ...network, ...logs, 'innodb_buffer_pool_size = 32M'];
    mkdirSync(dir, { recursive: true });
    writeFileSync(join(dir, 'my.cnf'), ['[mysqld]', ...lines, ...ownSettings[this.dialect], ''].join('\n'));
    this.process = new ServerProcess('server', programs.server(join(dir, 'my.cnf')), join(dir, 'log'));
  }

  get closable(): Fenceable {
    const { unit, closing } = dialects[this.dialect];
    return { unit, closing, socket: this.socket, start: this.process.state.invocation };
  }

  /** Starts it unless it runs. */
  async up(): Promise<void> {
    if (this.#blank) await (this.dialect === 'mariadb' ? blankMariadb : blankMysql)(this.#datadir);
    this.#blank = false;
    await this.#dying;
    if (!this.process.running) this.process.start();
    await until('the server answers', async () => (await this.value('SELECT 1')) === 1, 90_000);
  }

  /** As root, on one connection. Answers the rows of the last statement. */
  async run(...statements: readonly (Text | string)[]): Promise<readonly Row[]> {
    const texts = statements.map((s) => (typeof s === 'string' ? [s] : s));
    const limits = { signal: new AbortController().signal, deadlineMs: 30_000 };
    return (await sqlPort.query({ socket: this.socket }, texts, limits)).at(-1) ?? [];
  }

  async value(question: string): Promise<unknown> {
    return Object.values((await this.run(question))[0] ?? {})[0];
  }

  /** Waits until exactly `count` threads meet a condition on the process list. */
  threads(count: number, where: string): Promise<void> {
    const question = `SELECT COUNT(*) FROM information_schema.processlist WHERE id <> CONNECTION_ID() AND ${where}`;
    return until(`${count} with ${where}`, async () => (await this.value(question)) === count);
  }

  async connect(user: string): Promise<Client> {
    const connection = await mysql2.createConnection({ socketPath: this.socket, user });
    connection.on('error', () => undefined);
    return {
      run: (statement) =>
        connection.query(statement).then(
          () => 'ok',
          () => 'error',
        ),
    };
  }
}

export const awaitingAck = "state LIKE 'Waiting for semi-sync ACK%'";

/** `app` is an ordinary account, `admin` has all privileges, and `o'rc` stands for one of the agent's. */
export const shop = [
  'CREATE DATABASE hostkeel',
  'CREATE TABLE hostkeel.probe (cluster VARCHAR(255) PRIMARY KEY, at DATETIME(6) NOT NULL)',
  'CREATE DATABASE app',
  'CREATE TABLE app.t (a INT AUTO_INCREMENT PRIMARY KEY)',
  "CREATE USER app@localhost, admin@localhost, `o'rc`@localhost, repl@'%'",
  'GRANT ALL ON app.* TO app@localhost',
  'GRANT ALL ON *.* TO admin@localhost',
  "GRANT REPLICATION SLAVE ON *.* TO repl@'%'",
];

export const insert = 'INSERT INTO app.t VALUES ()';

/**
 * Commits that wait. On MariaDB they are one group. Its leader has the newest connection, which is killed first, and idle ones
 * lie between it and its followers, which thus have the time to be answered.
 */
export const waitingCommits = async (server: SemiSyncServer, user: string, count = 30) => {
  const connect = (length: number) => Promise.all(Array.from({ length }, () => server.connect(user)));
  const followers = await connect(count - 1);
  await connect(server.dialect === 'mariadb' ? 3 * count : 0);
  const leader = await server.connect(user);
  const group = async (size: number): Promise<unknown> =>
    server.dialect === 'mariadb' &&
    server.run(`SET GLOBAL binlog_commit_wait_count = ${size}, GLOBAL binlog_commit_wait_usec = 30000000`);
  await group(count);
  const answers = [leader.run(insert)];
  await server.threads(1, `info = '${insert}'`);
  answers.push(...followers.map((client) => client.run(insert)));
  await server.threads(count, `info = '${insert}'`);
  const waiting = `SELECT COUNT(*) FROM information_schema.processlist WHERE ${awaitingAck}`;
  await until('a commit waits', async () => Number(await server.value(waiting)) > 0);
  await group(0);
  return { acknowledged: async () => (await Promise.all(answers)).filter((a) => a === 'ok').length };
};

/** Makes `replica` follow what listens at `address`. */
export const follow = (replica: SemiSyncServer, address: string): Promise<unknown> =>
  replica.dialect === 'mariadb'
    ? replica.run(
        `CHANGE MASTER TO MASTER_HOST='${address}', MASTER_PORT=${port}, MASTER_USER='repl', MASTER_USE_GTID=slave_pos, MASTER_CONNECT_RETRY=1`,
        'START SLAVE',
      )
    : replica.run(
        `CHANGE REPLICATION SOURCE TO SOURCE_HOST='${address}', SOURCE_PORT=${port}, SOURCE_USER='repl', SOURCE_AUTO_POSITION=1, SOURCE_SSL=0, SOURCE_CONNECT_RETRY=1`,
        'START REPLICA',
      );
