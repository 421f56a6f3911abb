/** A MariaDB server of the laboratory: its own data directory, address 127.0.0.N:3306 inside the namespace, root over its socket. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { cp, mkdir, open, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Connection, createConnection } from 'mysql2/promise';
import { cached } from '../../bed/cache.ts';
import { runTool } from '../run.ts';
import type { Namespace } from './namespace.ts';
import { until } from './wait.ts';

export type Row = { readonly [column: string]: unknown };

/** Of the template too: each server would copy a larger log, and then make it again. */
const redoLog = '--innodb-log-file-size=16M';

/** An empty data directory, made once for all servers. */
const template = (): Promise<string> =>
  cached({
    name: 'mariadb-template',
    inputs: ['socket authentication, no test database', redoLog],
    build: async (draft) => {
      await runTool('mariadb-install-db', [
        '--no-defaults',
        '--user=root',
        `--datadir=${join(draft, 'data')}`,
        '--auth-root-authentication-method=socket',
        '--skip-test-db',
        redoLog,
      ]);
    },
  });

const accounts = [
  "create user 'orc'@'%' identified by 'orcpw'",
  "grant super, process, reload, replication slave, replication client, replication slave admin, replication master admin, replica monitor, binlog monitor, binlog admin, read_only admin, connection admin on *.* to 'orc'@'%'",
  "grant select on mysql.* to 'orc'@'%'",
  "create user 'repl'@'%' identified by 'replpw'",
  "grant replication slave on *.* to 'repl'@'%'",
];

export class Mariadb {
  readonly number: number;
  readonly host: string;
  readonly #dir: string;
  readonly #namespace: Namespace;
  readonly #options: readonly string[];
  #process: ChildProcess | undefined;
  #connection: Connection | undefined;

  constructor(number: number, top: string, namespace: Namespace, options: readonly string[]) {
    this.number = number;
    this.host = `127.0.0.${number}`;
    this.#dir = join(top, `my${number}`);
    this.#namespace = namespace;
    this.#options = options;
  }

  get up(): boolean {
    return (
      this.#process !== undefined && this.#process.exitCode === null && this.#process.signalCode === null
    );
  }

  /** Starts on a fresh data directory, or on the one it has; the accounts come with a fresh one and are in no binary log. */
  async start(): Promise<void> {
    const fresh = !existsSync(this.#dir);
    if (fresh) {
      await mkdir(this.#dir, { recursive: true });
      await cp(join(await template(), 'data'), join(this.#dir, 'data'), { recursive: true });
    }
    const log = await open(join(this.#dir, 'log'), 'a');
    const [command = '', ...args] = this.#namespace.inside([...this.#argv()]);
    this.#process = spawn(command, args, { stdio: ['ignore', log.fd, log.fd] });
    await log.close();
    await until(`MariaDB ${this.host} answers`, 120, async () => {
      if (!this.up) throw new Error(`MariaDB has ended:\n${await readFile(join(this.#dir, 'log'), 'utf8')}`);
      return this.sql('select 1').catch(() => undefined);
    });
    if (fresh) await this.run('set sql_log_bin=0', ...accounts, 'set sql_log_bin=1');
  }

  #argv(): readonly string[] {
    const data = join(this.#dir, 'data');
    return [
      '/usr/sbin/mariadbd',
      '--no-defaults',
      '--user=root',
      `--datadir=${data}`,
      `--socket=${join(this.#dir, 'sock')}`,
      `--pid-file=${join(this.#dir, 'pid')}`,
      // A server that starts removes the temporary tables of all others from theirs.
      `--tmpdir=${this.#dir}`,
      `--bind-address=${this.host}`,
      `--report-host=${this.host}`,
      `--server-id=${this.number}`,
      `--log-bin=binlog`,
      `--relay-log=my${this.number}-relay-bin`,
      '--log-slave-updates',
      '--binlog-format=ROW',
      '--gtid-strict-mode=1',
      '--slave-net-timeout=4',
      '--master-retry-count=0',
      '--innodb-buffer-pool-size=32M',
      redoLog,
      '--innodb-flush-log-at-trx-commit=0',
      '--skip-name-resolve',
      '--performance-schema=OFF',
      ...this.#options,
    ];
  }

  /** Rows of one statement, as root over the socket. */
  async sql(statement: string): Promise<readonly Row[]> {
    this.#connection ??= await this.#connect();
    const [rows] = await this.#connection.query(statement);
    return Array.isArray(rows) ? (rows as Row[]) : [];
  }

  async #connect(): Promise<Connection> {
    const connection = await createConnection({
      socketPath: join(this.#dir, 'sock'),
      user: 'root',
      supportBigNumbers: true,
    });
    connection.on('error', () => {
      this.#connection = undefined;
    });
    return connection;
  }

  async run(...statements: readonly string[]): Promise<void> {
    for (const statement of statements) await this.sql(statement);
  }

  /** Replicates from a server by GTID. */
  async follow(master: Mariadb): Promise<void> {
    await this.run(
      `change master to master_host='${master.host}', master_port=3306, master_user='repl', master_password='replpw', master_use_gtid=slave_pos, master_connect_retry=1`,
      'start slave',
      'set global read_only=1',
    );
  }

  /** Its replication, in the words of the recordings; undefined fields when it has none. */
  async replication(): Promise<{ [field: string]: unknown }> {
    const [status] = await this.sql('show slave status');
    const [variables] = await this.sql('select @@global.read_only as read_only');
    return {
      host: this.host,
      read_only: Number(variables?.['read_only']) === 1,
      master_host: status?.['Master_Host'] ?? null,
      io_running: status?.['Slave_IO_Running'] ?? null,
      sql_running: status?.['Slave_SQL_Running'] ?? null,
      using_gtid: status?.['Using_Gtid'] ?? null,
    };
  }

  /** Ends the process by a signal and waits for its end. */
  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    this.#connection?.destroy();
    this.#connection = undefined;
    const running = this.#process;
    if (running === undefined || !this.up) return;
    const ended = once(running, 'exit');
    running.kill(signal);
    await ended;
  }

  /** Stops the process where it is: it keeps its connections and answers nothing. */
  freeze(): void {
    this.#process?.kill('SIGSTOP');
  }

  async wipe(): Promise<void> {
    await this.kill();
    await rm(this.#dir, { recursive: true, force: true });
  }
}
