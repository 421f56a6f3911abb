/**
 * Finds an applier that stands still: it has transactions left, its position stays, and none of its threads is at work. A long
 * transaction keeps a thread at work, and so is no standstill.
 */

import type { Row, Sql } from '../../../host/sql/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { withTransactions } from '../../../model/open-transactions.ts';
import { processlist } from '../../../model/processlist.ts';
import { maxLagSeconds } from '../../../model/verdict.ts';
import type { Standstill } from '../../../operations/backlog/standstill.ts';
import { perServer } from '../../common/per-server.ts';
import type { Dialect } from '../dialect/dialect.ts';
import { number, text } from '../dialect/rows.ts';
import type { ServerState } from '../observed.ts';

/** A shorter wait is only lag, ms. */
export const standstillMs = 30_000;
/** The same for a replica that lags too much anyway, so that the lag is not put down to a slow host. */
const laggingMs = 10_000;

/** An ALTER that is under way locks writers out for moments only, s. */
const alterSeconds = 3;

const threadsQuery = (
  transactions: string,
): string => `SELECT id, time, state, trx_state, LEFT(info, 1000) AS info
  FROM ${processlist} LEFT JOIN ${transactions} ON trx_mysql_thread_id = id
  WHERE user = 'system user' AND command NOT IN ('Slave_IO', 'Daemon')`;

const states = {
  lock: /^Waiting for (.* lock|table flush)$/,
  queued: /^Waiting for (prior|preceding|dependent) transaction/,
  idle: /has read all relay log|^Waiting (for (work from|an event from|room in worker|replica worker)|until \w+_DELAY)/i,
  /** MySQL lists its receiver like an applier. */
  receiver: /\b(source|master)\b/,
};

/** A state that is not known counts as work. */
const activityOf = (thread: Row): 'lock' | 'queued' | 'idle' | 'work' => {
  const state = text(thread, 'state');
  if (text(thread, 'trx_state') === 'LOCK WAIT' || states.lock.test(state)) return 'lock';
  if (states.queued.test(state)) return 'queued';
  return states.idle.test(state) || states.receiver.test(state) ? 'idle' : 'work';
};

/** The statements that MariaDB runs as an ALTER TABLE. */
const isAlter = (thread: Row): boolean =>
  /^\s*(SET\s+STATEMENT\s.*\sFOR\s+)?(ALTER|OPTIMIZE|(CREATE|DROP)(\s+\w+){0,3}\s+INDEX)\b/is.test(
    text(thread, 'info').replaceAll(/\/\*.*?\*\/|(?:--\s|#).*?\n/gs, ' '),
  );

/**
 * With binlog_alter_two_phase, a worker of MariaDB keeps the table locked from START ALTER until the log says how that ended.
 * It seems at work meanwhile. The primary logs nothing that needs this lock before the end, unless it has crashed in between.
 */
const behindOpenAlter = (threads: readonly Row[]): readonly number[] =>
  threads.some((thread) => activityOf(thread) === 'work' && isAlter(thread))
    ? threads
        .filter((thread) => text(thread, 'state') === 'Waiting for table metadata lock')
        .filter((thread) => number(thread, 'time') >= alterSeconds)
        .map((thread) => number(thread, 'id'))
    : [];

/** What replication's threads wait for at this moment. Undefined while one of them is at work, or all are idle. */
export const waitOf = (dialect: Dialect['name'], threads: readonly Row[]): Standstill | undefined => {
  const blocked = dialect === 'mariadb' ? behindOpenAlter(threads) : [];
  if (blocked.length > 0) return { cause: 'alter', blocked };
  const activities = new Set(threads.map(activityOf));
  if (activities.has('work')) return undefined;
  if (activities.has('lock')) return { cause: 'lock', blocked: [] };
  return activities.has('queued') ? { cause: 'workers', blocked: [] } : undefined;
};

interface Waiting {
  readonly executed: string;
  /** When the applier was first seen to wait at this position, ms since boot. */
  readonly since: number;
}

const memoryOf = perServer<{ waiting?: Waiting | undefined }>(() => ({}));

interface Reading {
  readonly sql: Sql;
  readonly socket: string;
  readonly dialect: Pick<Dialect, 'name' | 'behind'>;
  /** ms since boot. */
  readonly now: number;
}

/** Adds the standstill to a server's state. It asks only a replica that is behind, and never rejects. */
export const withStandstill = async (
  server: ServerState,
  { sql, socket, dialect, now }: Reading,
  ctx: CallContext,
): Promise<ServerState> => {
  const { replication, executed } = server;
  const memory = memoryOf(sql, socket);
  if (memory.waiting?.executed !== executed || replication?.sql !== 'running') memory.waiting = undefined;
  if (replication?.sql !== 'running' || !dialect.behind(executed, replication.retrieved ?? '')) return server;
  const [threads = []] = await withTransactions(
    (transactions) => sql.query({ socket }, [[threadsQuery(transactions)]], ctx),
    { needsWaits: true },
  ).catch(() => []);
  const standstill = waitOf(dialect.name, threads);
  if (standstill === undefined) return server;
  memory.waiting ??= { executed, since: now };
  const lags = (replication.lagSeconds ?? 0) - (replication.delaySeconds ?? 0) > maxLagSeconds;
  const isCertain =
    standstill.cause === 'alter' || now - memory.waiting.since >= (lags ? laggingMs : standstillMs);
  return isCertain ? { ...server, replication: { ...replication, standstill } } : server;
};
