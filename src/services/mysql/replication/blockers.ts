/**
 * Finds the clients that block a change of primary. They keep a primary from becoming read-only, a replica from applying the
 * last commits. It names no statement's text, because anybody may ask a peer.
 */

import type { BaseFacts, ServicePorts } from '../../../engine/profile/profile.ts';
import { type Ask, askerOf, type Row } from '../../../host/sql/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { withTransactions } from '../../../model/open-transactions.ts';
import { processlist } from '../../../model/processlist.ts';
import { lastKnown } from '../../../model/reading.ts';
import { caughtUpSeconds, stallSeconds } from '../../../model/switchover.ts';
import { highestClaim } from '../../../protocol/record/epochs.ts';
import { quoteName } from '../contents/names.ts';
import { number, text } from '../dialect/rows.ts';
import type { Blockers, Blocking, DialectName, ReplicationState } from '../observed.ts';

type Found = Omit<Blockers, 'inquiry'>;

const clients = `FROM ${processlist} WHERE id <> CONNECTION_ID()
  AND user NOT IN ('system user', 'event_scheduler', 'unauthenticated user')`;

/** A commit that waits for a replica must never be killed: the others of its group would be answered with OK. */
const longWrites = `SELECT id, time, UPPER(REGEXP_SUBSTR(info, '[A-Za-z]+')) AS verb ${clients}
  AND command IN ('Query', 'Execute') AND time >= 2 AND state NOT REGEXP 'semi-sync|commit|^Waiting for .* lock'
  AND REGEXP_SUBSTR(info, '[A-Za-z]+') NOT REGEXP '^(SELECT|SHOW|DO|WITH|SQL|COMMIT)$'`;

/** SHARED_NO_READ_WRITE is LOCK TABLES … WRITE, and SHARED_READ_ONLY is … READ. SHARED on GLOBAL is the global read lock. */
const mysqlLocks = async (ask: Ask, isPrimary: boolean): Promise<Found> => {
  const reads = isPrimary
    ? ''
    : " OR lock_type = 'SHARED_READ_ONLY' OR (object_type = 'GLOBAL' AND lock_type = 'SHARED')";
  const [rows = []] = await ask([
    `SELECT processlist_id AS id, MIN(CONCAT(object_schema, '.', object_name)) AS name
      FROM performance_schema.metadata_locks JOIN performance_schema.threads ON thread_id = owner_thread_id
      WHERE lock_status = 'GRANTED' AND processlist_user <> 'system user'
        AND (lock_type = 'SHARED_NO_READ_WRITE'${reads}) GROUP BY processlist_id`,
  ]);
  return {
    found: rows.map(
      (row) => `connection ${number(row, 'id')} has locked ${text(row, 'name') || 'all tables'}`,
    ),
    connections: rows.map((row) => number(row, 'id')),
  };
};

const lockWaitTimeout = 1205;
/** The maximum number of tables in use that are probed. */
const mostTables = 200;

/**
 * MariaDB shows the holders of locks only with a plugin. So each table in use is tried without waiting, and the holder is one of
 * the connections that are idle or read for long.
 */
const mariadbLocks = async (ask: Ask, isPrimary: boolean): Promise<Found> => {
  const [open = []] = await ask(['SHOW OPEN TABLES WHERE In_use > 0']);
  const tables = open.slice(0, mostTables).map((row) => [text(row, 'Database'), text(row, 'Table')]);
  const tried = [...tables, ['hostkeel', 'identity']];
  const probeOf = (table: readonly string[]): string =>
    `SELECT MAX(1) FROM ${table.map(quoteName).join('.')} WHERE 0${isPrimary ? '' : ' FOR UPDATE'}`;
  const [, holders = [], ...answers] = await ask(
    [
      'SET SESSION lock_wait_timeout = 0',
      `SELECT id ${clients} AND (command = 'Sleep' OR (command = 'Query' AND info REGEXP '^SELECT'))`,
      ...tried.map(probeOf),
    ],
    [lockWaitTimeout],
  );
  const locked = tried.filter((_, i) => answers[i]?.length === 0).map((table) => table.join('.'));
  if (locked.length === 0) return { found: [], connections: [] };
  const what = locked.includes('hostkeel.identity') ? 'all tables' : locked.slice(0, 3).join(', ');
  return { found: [`a client has locked ${what}`], connections: holders.map((row) => number(row, 'id')) };
};

interface Server {
  readonly dialect: DialectName;
  readonly socket: string;
  readonly replication?: Pick<ReplicationState, 'host' | 'io' | 'sql' | 'received' | 'retrieved'> | undefined;
}

const nothing: Found = { found: [], connections: [] };

const primaryBlockers = async (ask: Ask, { dialect }: Server): Promise<Found> => {
  const [long = []] = await ask([longWrites]);
  const locks = await (dialect === 'mysql' ? mysqlLocks : mariadbLocks)(ask, true);
  const running = long.map(
    (row) => `connection ${number(row, 'id')} has run ${text(row, 'verb')} for ${number(row, 'time')} s`,
  );
  const connections = [...long.map((row) => number(row, 'id')), ...locks.connections];
  return { found: [...running, ...locks.found], connections: [...new Set(connections)] };
};

/** The applier waits for a row, or with DDL for a table that an open transaction has read, as a consistent dump has. */
const waitsForLock = "(trx_state = 'LOCK WAIT' OR state REGEXP '^Waiting for .* lock')";

/** Parallel workers also wait for each other's rows. So no client is blamed while one of them is at work. */
const applierWaits = (
  transactions: string,
): string => `SELECT SUM(${waitsForLock}) AS waiting, SUM(trx_state = 'RUNNING' AND state NOT REGEXP '^Waiting') AS working
  FROM ${processlist} LEFT JOIN ${transactions} ON trx_mysql_thread_id = id
  WHERE user = 'system user' HAVING waiting > 0 AND COALESCE(working, 0) = 0`;

const openTransactions = (transactions: string): string =>
  `SELECT id ${clients} AND id IN (SELECT trx_mysql_thread_id FROM ${transactions})`;

const askAboutWaits = (ask: Ask, statements: (transactions: string) => readonly string[]) =>
  withTransactions((transactions) => ask(statements(transactions)), { needsWaits: true });

const holdersOfRows = (open: readonly Row[]): Blocking => {
  const connections = open.map((row) => number(row, 'id'));
  const found = `its applier waits for a lock, and transactions are open on connection ${connections.join(', ')}`;
  return { found: [found], connections };
};

const successorBlockers = async (ask: Ask, { dialect, replication }: Server): Promise<Found> => {
  const locks = await (dialect === 'mysql' ? mysqlLocks : mariadbLocks)(ask, false);
  const received = replication?.sql === 'running' ? (replication.retrieved ?? '') : '';
  if (locks.found.length > 0 || !/^[\w:,-]+$/.test(received)) return locks;
  const wait = dialect === 'mysql' ? 'WAIT_FOR_EXECUTED_GTID_SET' : 'MASTER_GTID_WAIT';
  const appliesIn = async (seconds: number): Promise<boolean> => {
    const [[waited] = []] = await ask([`SELECT ${wait}('${received}', ${seconds}) AS late`]);
    return number(waited, 'late') === 0;
  };
  if (await appliesIn(caughtUpSeconds)) return nothing;
  if (await appliesIn(stallSeconds - caughtUpSeconds)) return { ...nothing, catchesUp: true };
  const [waiting = [], open = []] = await askAboutWaits(ask, (table) => [
    applierWaits(table),
    openTransactions(table),
  ]);
  return waiting.length === 0 || open.length === 0 ? { ...nothing, behind: true } : holdersOfRows(open);
};

/** A client may hold the applier up for this long, s. */
const graceSeconds = 0.5;

const applierBlockers = async (ask: Ask, { dialect }: Server): Promise<Blocking> => {
  const position = `SELECT @@global.${dialect === 'mysql' ? 'gtid_executed' : 'gtid_slave_pos'} AS applied`;
  const [waited = [], [before] = []] = await askAboutWaits(ask, (table) => [applierWaits(table), position]);
  if (waited.length === 0) return nothing;
  const [, waiting = [], [after] = [], open = []] = await askAboutWaits(ask, (table) => [
    `DO SLEEP(${graceSeconds})`,
    applierWaits(table),
    position,
    openTransactions(table),
  ]);
  if (waiting.length === 0 || text(before, 'applied') !== text(after, 'applied')) return nothing;
  const locks = await (dialect === 'mysql' ? mysqlLocks : mariadbLocks)(ask, false);
  return locks.found.length > 0 ? locks : holdersOfRows(open);
};

/**
 * The clients that block the applier. Undefined while the server receives from the recorded primary: a reader's lock then
 * costs only lag.
 */
export const observeApplierBlockers = async (
  { roles, peers }: BaseFacts,
  ports: Pick<ServicePorts, 'sql'>,
  server: Server,
  ctx: CallContext,
): Promise<Blocking | undefined> => {
  const { replication } = server;
  if (replication?.sql !== 'running' || replication.received === 'applied') return undefined;
  const record = lastKnown(roles)?.value;
  const source = peers.find(({ address }) => address === replication.host)?.instance;
  const isFromPrimary = source === (record && highestClaim(record)?.holder.instance);
  if (replication.io !== 'stopped' && isFromPrimary) return undefined;
  const blocking = await applierBlockers(askerOf(ports.sql, server.socket, ctx), server).catch(() => nothing);
  return blocking.connections.length === 0 ? undefined : blocking;
};

/** What would block a switchover. Undefined if nobody asks this host, or the server does not say. */
export const observeBlockers = async (
  { inquiry: own, peers, identity }: BaseFacts,
  ports: Pick<ServicePorts, 'sql'>,
  server: Server,
  ctx: CallContext,
): Promise<Blockers | undefined> => {
  const self = lastKnown(identity)?.value.instance;
  const inquiry = [own, ...peers.map(({ status }) => status?.inquiry)].find(
    (one) => one !== undefined && (one.from === self || one.to === self),
  );
  if (inquiry === undefined) return undefined;
  const find = inquiry.from === self ? primaryBlockers : successorBlockers;
  return find(askerOf(ports.sql, server.socket, ctx), server).then(
    (found) => ({ inquiry, ...found }),
    () => undefined,
  );
};
