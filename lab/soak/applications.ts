/** What applications and their owners do while `npm run soak -- faults` throws a fault. Each returns what ends it. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Host } from '../bed/index.ts';
import { startCrowd } from '../client/crowd.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { sql, until } from '../cluster/look.ts';
import {
  addOutsideReplica,
  addPublisher,
  type OutsideReplica,
  type Publisher,
} from '../cluster/outsiders.ts';
import { primaryHostOf } from '../cluster/standing.ts';
import { type Connection, driverOf } from '../database/index.ts';
import type { Fault } from './fault-kinds.ts';
import type { Shared } from './options.ts';

type Server = Shared['server'];

const rows = 200_000;

const digits =
  '(SELECT 0 d UNION SELECT 1 UNION SELECT 2 UNION SELECT 3 UNION SELECT 4 UNION SELECT 5 UNION SELECT 6 UNION SELECT 7 UNION SELECT 8 UNION SELECT 9)';

const ofMysql = {
  fill: `INSERT INTO apps.wide (n) SELECT 0 FROM ${[1, 2, 3, 4, 5].map((n) => `${digits} t${n}`).join(', ')}, (SELECT 0 UNION SELECT 1) t6`,
  setUp: [
    'CREATE SCHEMA IF NOT EXISTS apps',
    'CREATE TABLE IF NOT EXISTS apps.wide (id INT AUTO_INCREMENT PRIMARY KEY, n INT)',
    'CREATE TABLE IF NOT EXISTS apps.payments (id BIGINT PRIMARY KEY)',
  ],
  prepare: (id: number) =>
    `XA START 'p${id}'; INSERT INTO apps.payments VALUES (${id}); XA END 'p${id}'; XA PREPARE 'p${id}'`,
  commit: (id: number) => `XA COMMIT 'p${id}'`,
  change: ['ALTER TABLE apps.wide FORCE, ALGORITHM = INPLACE, LOCK = NONE'],
};

const statements = {
  mysql: ofMysql,
  mariadb: {
    ...ofMysql,
    change: ofMysql.change.map((alter) => `SET SESSION binlog_alter_two_phase = ON; ${alter}`),
  },
  postgresql: {
    fill: `INSERT INTO apps.wide (n) SELECT 0 FROM generate_series(1, ${rows})`,
    setUp: [
      'CREATE SCHEMA IF NOT EXISTS apps',
      'CREATE TABLE IF NOT EXISTS apps.wide (id serial PRIMARY KEY, n int)',
      'CREATE TABLE IF NOT EXISTS apps.payments (id bigint PRIMARY KEY)',
    ],
    prepare: (id: number) => `BEGIN; INSERT INTO apps.payments VALUES (${id}); PREPARE TRANSACTION 'p${id}'`,
    commit: (id: number) => `COMMIT PREPARED 'p${id}'`,
    change: [
      'DROP INDEX CONCURRENTLY IF EXISTS apps.by_n',
      'CREATE INDEX CONCURRENTLY by_n ON apps.wide (n, id)',
    ],
  },
};

/** The slot of the soak's consumer is in another database. */
const databaseOf = (server: Server): string | undefined => (server === 'postgresql' ? 'shop' : undefined);

export const withPreparedTransactions = (yaml: string): string =>
  yaml.replace('wal_level: logical', '$&, max_prepared_transactions: 5');

export const setUpApplications = async ({ hosts }: Cluster, server: Server): Promise<void> => {
  const primary = await primaryHostOf(hosts);
  const { setUp, fill } = statements[server];
  for (const statement of [...setUp, fill]) await sql(primary, statement, databaseOf(server));
};

/** The primary may be changing when a trouble ends. */
const onAnyPrimary = async ({ hosts }: Cluster, what: string, work: (primary: Host) => Promise<unknown>) => {
  let failure = '';
  const isDone = () =>
    primaryHostOf(hosts.filter((host) => host.leaderPid() !== undefined))
      .then(work)
      .then(
        () => true,
        (error: unknown) => {
          failure = String(error);
          return false;
        },
      );
  await until(what, isDone, async () => failure, 150_000, 1_000);
};

const connectTo = (host: Host, server: Server): Promise<Connection> =>
  driverOf(host).connect({
    to: { root: `/proc/${host.leaderPid()}/root` },
    database: databaseOf(server),
    timeoutMs: 10_000,
  });

const fullPool: Fault['begin'] = async (cluster) => {
  const primary = await primaryHostOf(cluster.hosts);
  const replicas = cluster.hosts.filter((host) => host !== primary);
  const crowd = await startCrowd(cluster, { readsFrom: replicas });
  await crowd.untilFull(replicas);
  return crowd.stop;
};

const openTransaction =
  (server: Server): Fault['begin'] =>
  async ({ hosts }) => {
    const connection = await connectTo(await primaryHostOf(hosts), server);
    await connection.query('BEGIN; UPDATE apps.wide SET n = n + 1');
    return async () => connection.destroy();
  };

/** Its PREPARE was acknowledged, so whichever server is the primary afterwards has to commit it. */
const preparedTransaction =
  (server: Server): Fault['begin'] =>
  async (cluster) => {
    const id = Date.now();
    const { prepare, commit } = statements[server];
    const ask = (host: Host, statement: string) => sql(host, statement, databaseOf(server));
    await ask(await primaryHostOf(cluster.hosts), prepare(id));
    return () =>
      onAnyPrimary(cluster, 'the prepared transaction is committed', async (primary) => {
        if ((await ask(primary, `SELECT COUNT(*) FROM apps.payments WHERE id = ${id}`)) === '0')
          await ask(primary, commit(id));
      });
  };

/** It ends with its connection, as a migration does. */
const schemaChange =
  (server: Server): Fault['begin'] =>
  async ({ hosts }) => {
    const connection = await connectTo(await primaryHostOf(hosts), server);
    const changing = async (): Promise<never> => {
      for (;;) {
        const began = Date.now();
        for (const statement of statements[server].change) await connection.query(statement);
        // Replicas need as long again.
        await sleep(Date.now() - began);
      }
    };
    changing().catch(() => undefined);
    return async () => connection.destroy();
  };

/** Adds its host to the bed when it is first needed. */
const readers = (): readonly Fault[] => {
  let replica: OutsideReplica | undefined;
  const reading =
    (acknowledges: boolean): Fault['begin'] =>
    async (cluster) => {
      replica ??= await addOutsideReplica(cluster);
      await replica.attach(await primaryHostOf(cluster.hosts), acknowledges);
      return replica.detach;
    };
  return [
    { name: 'an outside reader', begin: reading(false) },
    { name: 'an outside reader that acknowledges', begin: reading(true), breaks: 'outside-acknowledger' },
  ];
};

const subscription = (): Fault => {
  let publisher: Publisher | undefined;
  return {
    name: 'a subscription',
    async begin(cluster) {
      publisher ??= await addPublisher(cluster);
      const { subscribe, unsubscribe, feed } = publisher;
      await subscribe(await primaryHostOf(cluster.hosts));
      const stopFeeding = await feed();
      return async () => {
        await stopFeeding();
        await onAnyPrimary(cluster, 'the subscription is dropped', unsubscribe);
      };
    },
  };
};

/** PostgreSQL's outside reader is the consumer of a logical slot, which every round has. */
export const applicationTroubles = (server: Server): readonly Fault[] =>
  [
    { name: 'a pool that fills the replicas', begin: fullPool },
    { name: 'a huge open transaction', begin: openTransaction(server) },
    { name: 'a prepared transaction', begin: preparedTransaction(server) },
    { name: 'an online schema change', begin: schemaChange(server) },
    ...(server === 'postgresql' ? [subscription()] : readers()),
  ].map((trouble) => ({
    ...trouble,
    name: `an application: ${trouble.name}`,
    isApplication: true,
    sparesServers: true,
  }));
