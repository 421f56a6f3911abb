/** A real primary with one voting replica, for the tests of held answers. */
import { appendFileSync, chownSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '../../../lab/bed/run.ts';
import { mysql } from '../../../lab/database/mysql.ts';
import { postgresql } from '../../../lab/database/postgresql.ts';
import { folderInMemory } from '../../../lab/in-memory.ts';
import type { CommitWaits } from '../../../src/model/commit-waits.ts';
import { acknowledge, startWaiting, stopWaiting } from '../../../src/services/mysql/dialect/semi-sync.ts';
import { mariadbCommitWaits } from '../../../src/services/mysql/replication/commit-waits.ts';
import { commitWaits } from '../../../src/services/postgresql/cluster/commit-waits.ts';
import { until } from '../mysql/ask.ts';
import { ServerProcess } from '../mysql/process.ts';
import { mariadbPrograms } from '../mysql/programs.ts';
import { follow, port, SemiSyncServer } from '../mysql/semi-sync-server.ts';
import { programs } from '../postgresql/server.ts';
import { enterOwnNetwork } from './namespace.ts';

export interface Client {
  readonly query: (text: string) => Promise<unknown>;
  /** From another connection, as a driver's time-out does. */
  readonly cancel: () => Promise<unknown>;
}

/** The table `app.t` has the key `a`. A replica that is no voter streams all the time. */
export interface Servers {
  readonly waits: () => CommitWaits;
  readonly start: () => string;
  readonly connect: (host?: string) => Promise<Client>;
  /** Starts the primary unless it runs, and has the voter acknowledge. */
  readonly mend: () => Promise<void>;
  readonly loseVoter: () => Promise<unknown>;
  /** As the voter's agent does when it is asked. */
  readonly report: () => Promise<void>;
  readonly kill: () => Promise<void>;
  readonly stop: () => Promise<void>;
}

const login = { user: 'app', password: '', timeoutMs: 30_000 };

export const mariadbServers = async (): Promise<Servers> => {
  const found = await mariadbPrograms();
  await enterOwnNetwork();
  const top = folderInMemory('hk-');
  const server = (id: number, address: string) => new SemiSyncServer(found, join(top, `${id}`), id, address);
  const all = [server(1, '127.0.0.1,::1'), server(2, '127.0.0.2'), server(3, '127.0.0.3')] as const;
  const [primary, voter, reader] = all;
  await Promise.all(all.map((one) => one.up()));
  await primary.run(
    'CREATE DATABASE app',
    'CREATE TABLE app.t (a INT PRIMARY KEY)',
    'CREATE USER app, repl',
    'GRANT ALL ON app.* TO app',
    'GRANT REPLICATION SLAVE ON *.* TO repl',
  );
  await voter.run(...acknowledge('mariadb', true), 'SET GLOBAL rpl_semi_sync_slave_kill_conn_timeout = 0');
  for (const replica of [voter, reader]) await follow(replica, '127.0.0.1');
  let received = '';
  return {
    waits: () => mariadbCommitWaits({ socket: primary.socket, port, acks: 1 }, [received]),
    start: () => primary.process.state.invocation,
    connect: async (host = '127.0.0.1') => {
      const { query } = await mysql.connect({ to: { host, port }, ...login });
      const [[id] = []] = await query('SELECT CONNECTION_ID()');
      return { query, cancel: () => primary.run(`KILL QUERY ${id}`) };
    },
    mend: async () => {
      const wasDown = !primary.process.running;
      await primary.up();
      if (wasDown || (await primary.value('SELECT @@rpl_semi_sync_master_enabled')) === 0)
        await primary.run(...stopWaiting('mariadb'), ...startWaiting('mariadb', { acks: 1 }));
      await voter.run('START SLAVE');
      await primary.run('SET GLOBAL read_only = 0', 'REPLACE INTO app.t VALUES (0)');
    },
    loseVoter: () => voter.run('STOP SLAVE IO_THREAD'),
    report: async () => {
      received = String(await voter.value('SELECT @@gtid_binlog_state'));
    },
    kill: () => primary.process.stop('SIGKILL'),
    stop: async () => {
      await Promise.all(all.map(({ process }) => process.stop('SIGKILL')));
      rmSync(top, { recursive: true, force: true });
    },
  };
};

export const postgresqlServers = async (): Promise<Servers> => {
  const top = mkdtempSync(join(tmpdir(), 'hostkeel-pg-'));
  chownSync(top, 65_534, 65_534);
  const bin = await programs(top);
  await enterOwnNetwork();
  const argv = (program: string, name: string, ...more: string[]) => [
    ...['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'],
    ...[join(bin, program), '-D', join(top, name), ...more],
  ];
  const server = (name: string, ...more: string[]) =>
    new ServerProcess(name, argv('postgres', name, '-F', '-k', top, ...more), join(top, `${name}.log`));
  const sql = (text: string) => must([join(bin, 'psql'), '-XqAt', '-h', top, '-U', 'postgres', '-c', text]);
  const primary = server('primary', '-h', '127.0.0.1,::1');
  const up = async () => {
    if (!primary.running) primary.start();
    await until('the server answers', async () => (await sql('SELECT 1')) !== '', 90_000);
  };
  await must(argv('initdb', 'primary', '--no-sync', '--auth=trust', '--username=postgres'));
  await up();
  await sql('CREATE USER app; CREATE SCHEMA AUTHORIZATION app CREATE TABLE t (a INT PRIMARY KEY)');
  const replica = async (name: string, at: string) => {
    const source = `host=127.0.0.1 user=postgres application_name=${name}`;
    await must(argv('pg_basebackup', name, '-RN', '--checkpoint=fast', '-d', source));
    return server(name, '-h', '', '-p', at, '-c', 'wal_retrieve_retry_interval=100');
  };
  const voter = await replica('voter', '5433');
  const reader = await replica('reader', '5434');
  reader.start();
  appendFileSync(join(top, 'primary/postgresql.conf'), "synchronous_standby_names = 'ANY 1 (voter)'\n");
  await sql('SELECT pg_reload_conf()');
  const halt = async (one: ServerProcess) => {
    if (one.running) await must(argv('pg_ctl', one.state.name, 'stop', '--mode=immediate'));
    await one.stop('SIGKILL');
  };
  return {
    waits: () => commitWaits({ socket: join(top, '.s.PGSQL.5432'), port: 5432, acks: 1 }),
    start: () => primary.state.invocation,
    connect: async (host = '127.0.0.1') => {
      const { query } = await postgresql.connect({ to: { host }, ...login });
      const [[pid] = []] = await query('SELECT pg_backend_pid()');
      return { query, cancel: async () => process.kill(Number(pid), 'SIGINT') };
    },
    mend: async () => {
      await up();
      if (!voter.running) voter.start();
      await sql('INSERT INTO app.t VALUES (0) ON CONFLICT (a) DO UPDATE SET a = 0');
    },
    loseVoter: () => halt(voter),
    report: async () => undefined,
    kill: () => halt(primary),
    stop: async () => {
      await Promise.all([primary, voter, reader].map(halt));
      rmSync(top, { recursive: true, force: true });
    },
  };
};
