/** Servers without an agent that users attach to a cluster: a replica of MariaDB or MySQL, and a publisher for PostgreSQL. */
import type { Host } from '../bed/index.ts';
import { outsideHost } from '../watch/sample.ts';
import type { Cluster } from './cluster.ts';
import { sql, until } from './look.ts';
import { wordsOf } from './server.ts';
import { startPlainServer } from './standby.ts';

const password = 'outsider-of-the-test';

const bootWithoutAgent = async ({ bed }: Cluster): Promise<Host> => {
  const host = await bed.addHost({ name: outsideHost, memoryMb: 1024 });
  await host.disable('hostkeel.service');
  await host.boot();
  return host;
};

export interface OutsideReplica {
  readonly host: Host;
  /** Receives what this primary writes from now on, and applies nothing, as a reader of the binary log does. */
  attach(primary: Host, acknowledges: boolean): Promise<void>;
  detach(): Promise<void>;
  /** Whether it is connected to its source. */
  isReceiving(): Promise<boolean>;
}

const receivers = {
  mariadb: {
    setUp: '',
    position: 'SELECT @@gtid_binlog_pos',
    start: (primary: string, position: string, acknowledges: boolean) =>
      `SET GLOBAL gtid_slave_pos = '${position}', rpl_semi_sync_slave_enabled = ${Number(acknowledges)};
      CHANGE MASTER TO MASTER_HOST = '${primary}', MASTER_USER = 'outsider', MASTER_PASSWORD = '${password}',
        MASTER_USE_GTID = slave_pos, MASTER_CONNECT_RETRY = 1; START SLAVE IO_THREAD`,
    isReceiving:
      "SELECT COUNT(*) FROM information_schema.processlist WHERE state = 'Waiting for master to send event'",
  },
  mysql: {
    setUp: "INSTALL PLUGIN rpl_semi_sync_replica SONAME 'semisync_replica.so'",
    position: "SELECT REPLACE(@@gtid_executed, '\\n', '')",
    start: (primary: string, position: string, acknowledges: boolean) =>
      `RESET BINARY LOGS AND GTIDS; SET GLOBAL gtid_purged = '${position}'; SET GLOBAL rpl_semi_sync_replica_enabled = ${Number(acknowledges)};
      CHANGE REPLICATION SOURCE TO SOURCE_HOST = '${primary}', SOURCE_USER = 'outsider', SOURCE_PASSWORD = '${password}',
        SOURCE_AUTO_POSITION = 1, SOURCE_SSL = 1, SOURCE_CONNECT_RETRY = 1; START REPLICA IO_THREAD`,
    isReceiving:
      "SELECT COUNT(*) FROM performance_schema.replication_connection_status WHERE service_state = 'ON'",
  },
} as const;

export const addOutsideReplica = async (cluster: Cluster): Promise<OutsideReplica> => {
  const host = await bootWithoutAgent(cluster);
  const { client, stop, reset } = wordsOf(host);
  const server = client === 'mariadb' ? 'mariadb' : 'mysql';
  const receiver = receivers[server];
  await startPlainServer(host, server);
  await sql(host, `SET GLOBAL server_id = 4711; ${receiver.setUp}`.replace(/; $/, ''));
  const isReceiving = async () => (await sql(host, receiver.isReceiving)) === '1';
  const detach = async () => void (await sql(host, `${stop}; ${reset}`));
  return {
    host,
    detach,
    isReceiving,
    attach: async (primary, acknowledges) => {
      await sql(
        primary,
        `CREATE USER IF NOT EXISTS outsider IDENTIFIED BY '${password}'; GRANT REPLICATION SLAVE ON *.* TO outsider`,
      );
      await detach();
      await sql(host, receiver.start(primary.address, await sql(primary, receiver.position), acknowledges));
      await until('the outside replica receives', isReceiving, () => host.journal('plain'));
    },
  };
};

export interface Publisher {
  readonly host: Host;
  /** Creates the table `feed` and the subscription `feed` in the database `shop`, with PostgreSQL's defaults. */
  subscribe(primary: Host): Promise<void>;
  unsubscribe(primary: Host): Promise<void>;
  /** Inserts 50 rows a second until the returned function is called. */
  feed(): Promise<() => Promise<unknown>>;
}

const feedTable = 'CREATE TABLE feed (n serial PRIMARY KEY)';

export const addPublisher = async (cluster: Cluster): Promise<Publisher> => {
  const host = await bootWithoutAgent(cluster);
  const start = `bin=$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)
    install -d -o postgres /srv/plain /run/postgresql
    runuser -u postgres -- $bin/initdb -D /srv/plain --no-sync --locale=C.UTF-8 --auth-local=trust
    echo 'host all all all scram-sha-256' >> /srv/plain/pg_hba.conf
    systemd-run --unit=plain --uid=postgres $bin/postgres -D /srv/plain -h '*' -k /run/postgresql --wal_level=logical --wal_sender_timeout=5s`;
  await host.run(['sh', '-ec', start], { cwd: '/', timeoutMs: 300_000 });
  await until(
    'the publisher answers',
    async () => (await sql(host, 'SELECT 1')) === '1',
    () => host.journal('plain'),
  );
  await sql(
    host,
    `ALTER USER postgres PASSWORD '${password}'; ${feedTable}; CREATE PUBLICATION feed FOR TABLE feed`,
  );
  const insert =
    'DO $$ BEGIN LOOP INSERT INTO feed DEFAULT VALUES; COMMIT; PERFORM pg_sleep(0.02); END LOOP; END $$';
  const source = `host=${host.address} user=postgres dbname=postgres password=${password}`;
  return {
    host,
    subscribe: async (primary) => {
      await sql(primary, feedTable, 'shop');
      await sql(primary, `CREATE SUBSCRIPTION feed CONNECTION '${source}' PUBLICATION feed`, 'shop');
    },
    unsubscribe: async (primary) => {
      await sql(primary, 'DROP SUBSCRIPTION IF EXISTS feed', 'shop');
      await sql(primary, 'DROP TABLE IF EXISTS feed', 'shop');
    },
    feed: async () => {
      await host.writeFile('/srv/feed.sql', insert);
      await host.run(['systemd-run', '--uid=postgres', '--collect', 'psql', '-Xf', '/srv/feed.sql']);
      return () =>
        sql(host, "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE query LIKE 'DO %'");
    },
  };
};
