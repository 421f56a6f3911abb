/** postgres_exporter: its collectors, and its role. */

import { dirname } from 'node:path';
import { isAtLeast } from '../../lib/version.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import { type ExporterKind, exporterUser } from '../common/exporter/exporter.ts';
import type { ExportedDatabase } from '../common/exporter/index.ts';
import type { ServerSeen } from '../common/exporter/observe.ts';
import { isClosed, serverOf } from './cluster/reports.ts';
import { commitsFlow } from './declared/observe.ts';
import { askJson } from './forecast/query.ts';
import type { Observed } from './observed.ts';
import type { PostgresqlOptions } from './options.ts';
import { socketOf } from './places.ts';
import { superuserSql } from './steps.ts';

/** Release 0.11 has the first name. */
const bgwriter = ['bgwriter', 'stat_bgwriter'];

/**
 * Not settings of the role, where the forecasts would take read-only for a mistake. Compiling would cost more than the queries. A function
 * in another schema could be an application's.
 */
const session =
  'statement_timeout=5000 lock_timeout=1000 default_transaction_read_only=on jit=off search_path=pg_catalog';

const kind: ExporterKind = {
  name: 'postgres_exporter',
  package: 'prometheus-postgres-exporter',
  port: 9187,
  upMetric: 'pg_up',
  prefix: 'collector.',
  collectors: (server) => [
    ...['database', 'locks', 'replication', 'replication_slot', 'stat_database', ...bgwriter],
    ...(isAtLeast(server, 17) ? ['stat_checkpointer'] : []),
  ],
  // Columns of pg_stat_bgwriter have moved to pg_stat_checkpointer.
  gap: (server) =>
    isAtLeast(server, 17)
      ? { since: [0, 17], server: 'PostgreSQL 17 and later', metrics: 'checkpoints', collectors: bgwriter }
      : undefined,
  login: (socket) => ({
    dataSource: `host=${dirname(socket)} port=${socket.split('.').at(-1)} user=${exporterUser} dbname=postgres sslmode=disable application_name=postgres_exporter ${session}`,
    flags: [],
  }),
};

/** Idempotent. Without pg_read_all_stats, the state of other sessions would be hidden. The exporter keeps one connection, and a scrape takes more. */
export const exporterRole: readonly string[] = [
  'BEGIN READ WRITE',
  'SET LOCAL lock_timeout = 1000',
  `DO $$ BEGIN CREATE ROLE ${exporterUser} LOGIN CONNECTION LIMIT 5; EXCEPTION WHEN duplicate_object THEN END $$`,
  `GRANT pg_read_all_stats TO ${exporterUser}`,
  `GRANT CONNECT ON DATABASE postgres TO ${exporterUser}`,
  'COMMIT',
];

const question = `json_build_object('version', current_setting('server_version_num')::int / 10000 || '.0',
  'hasAccount', EXISTS (SELECT FROM pg_roles WHERE rolname = '${exporterUser}' AND pg_has_role(oid, 'pg_read_all_stats', 'USAGE')),
  'commits', NOT pg_is_in_recovery() AND ${commitsFlow})`;

/** From the reading to the end of the step, in ms. */
const patienceMs = 8_000;

export const postgresExporter: ExportedDatabase<PostgresqlOptions, Observed> = {
  kind,
  socket: socketOf,
  readServer: async (sql, socket, ctx) => {
    const [server] = await askJson<ServerSeen>(sql, { socket }, [question], ctx);
    if (server === undefined) throw new Error('the server gave no answer');
    return server;
  },
  accountWants: (stage, input, facts, observed) => {
    const { readOnly, durability } = serverReport.own(facts, input.service);
    const isHeld = readOnly !== false || durability?.stalled || isClosed(input, serverOf(observed));
    if (input.options.replication && isHeld) return [];
    const how = { notAfter: facts.at.mono + patienceMs, because: 'the exporter needs an account' };
    return [superuserSql(input, stage, 'account', exporterRole, how)];
  },
};
