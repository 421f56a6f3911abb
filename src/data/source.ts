/** What has to be known of a server before its data is read. */

import type { Sql } from '../host/sql/port.ts';
import type { CallContext } from '../model/call.ts';
import { OperatorError } from '../model/errors.ts';
import { meansOpen } from '../model/read-only.ts';
import type { DialectName } from './backup/manifest.ts';

export interface SourceServer {
  readonly dialect: DialectName;
  readonly version: string;
  /** What it has of each server: gtid_binlog_state, or MySQL's gtid_executed. */
  readonly state: string;
  /** lower_case_table_names. */
  readonly nameCase: number;
  /** It takes writes. */
  readonly open: boolean;
  /** How many replicas read from it. */
  readonly followers: number;
  /** MySQL: another host copies its data, and it gives one copy at a time. */
  readonly isCopied?: true;
}

const question = `SELECT @@global.version AS version, @@global.read_only AS closed,
  @@global.lower_case_table_names AS name_case,
  (SELECT COUNT(*) FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%') AS followers,
  (SELECT COUNT(*) FROM information_schema.processlist WHERE command = 'clone') AS copies`;

const stateOf = {
  mariadb: 'SELECT @@global.gtid_binlog_state AS state',
  mysql: 'SELECT @@global.gtid_executed AS state',
} as const;

export const lookAtSource = async (sql: Sql, socket: string, ctx: CallContext): Promise<SourceServer> => {
  const [[row = {}] = []] = await sql.query({ socket }, [[question]], ctx);
  const version = String(row['version'] ?? '');
  const dialect = /mariadb/i.test(version) ? 'mariadb' : 'mysql';
  const [[more = {}] = []] = await sql.query({ socket }, [[stateOf[dialect]]], ctx);
  return {
    dialect,
    version,
    // MySQL breaks it into lines.
    state: String(more['state'] ?? '').replaceAll(/\s/g, ''),
    nameCase: Number(row['name_case'] ?? 0),
    open: meansOpen(row['closed']),
    followers: Number(row['followers'] ?? 0),
    ...(Number(row['copies'] ?? 0) > 0 ? { isCopied: true as const } : {}),
  };
};

/** A backup costs the server a part of its disk's time, which a replica has to spare. */
export const refuseWriter = ({ open: takesWrites, followers }: SourceServer, here: boolean): void => {
  if (!takesWrites || followers === 0 || here) return;
  throw new OperatorError(
    'refused',
    'the server of this host takes the writes, and a replica could be read instead',
    'run it on a replica (agent status names them), or here all the same: --here',
  );
};

/** Whether a schedule may read this server. `idle`: not now, and why. */
export type Part =
  | { readonly is: 'replica' }
  /** `hasReaders`: of its binary log: replicas, or others who only look like some. */
  | { readonly is: 'writer'; readonly hasReaders: boolean }
  | { readonly is: 'idle'; readonly because: string };

const idle = (because: string): Part => ({ is: 'idle', because });

/** How each names what it says of its replication. */
const replication = {
  mariadb: {
    question: 'SHOW SLAVE STATUS',
    threads: ['Slave_IO_Running', 'Slave_SQL_Running'],
    lag: 'Seconds_Behind_Master',
  },
  mysql: {
    question: 'SHOW REPLICA STATUS',
    threads: ['Replica_IO_Running', 'Replica_SQL_Running'],
    lag: 'Seconds_Behind_Source',
  },
} as const;

/** The writer may be the only one left to read: whose turn it is depends on what the others say. `maxLagMs`: how far a replica may be behind. */
export const partOf = async (
  sql: Sql,
  socket: string,
  { dialect, open, followers, isCopied, maxLagMs = 3_600_000 }: SourceServer & { readonly maxLagMs?: number },
  ctx: CallContext,
): Promise<Part> => {
  if (isCopied) return idle('another host copies the data of this server');
  if (open) return { is: 'writer', hasReaders: followers > 0 };
  const { question: asked, threads, lag: behind } = replication[dialect];
  const [[row = {}] = []] = await sql.query({ socket }, [[asked]], ctx);
  if (threads.some((thread) => row[thread] !== 'Yes')) return idle('replication does not run');
  const lag = Number(row[behind] ?? 0);
  return lag * 1_000 <= maxLagMs ? { is: 'replica' } : idle(`this server is ${lag} s behind the writer`);
};

/** The newest backup is what one goes back to, and what puts off the next one: old data would pass for today's. */
export const refuseStale = (part: Part): void => {
  if (part.is !== 'idle') return;
  throw new OperatorError(
    'refused',
    `${part.because}: what it has may be old, and would count as the newest backup`,
    'run it on another host, or here all the same: --here',
  );
};

/** Whether a backup waits for a lock that somebody holds. */
export const isHeldUp = async (sql: Sql, socket: string, ctx: CallContext): Promise<boolean> => {
  const waiting = `SELECT COUNT(*) AS waiting FROM information_schema.processlist
    WHERE (info LIKE 'BACKUP STAGE %' OR info LIKE 'CLONE LOCAL %') AND state LIKE 'Waiting %' AND time >= 60`;
  const [[row = {}] = []] = await sql.query({ socket }, [[waiting]], ctx);
  return Number(row['waiting'] ?? 0) > 0;
};
