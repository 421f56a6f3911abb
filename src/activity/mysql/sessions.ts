/** Reads the sessions of MariaDB or MySQL, their prepared transactions, and who blocks whom. */
import type { Row } from '../../host/sql/port.ts';
import { processlistInFull } from '../../model/processlist.ts';
import { recover, xidOf } from '../../model/xa.ts';
import { numberIn, present, statementIn, textIn } from '../rows.ts';
import { ask, type Server } from '../server.ts';
import {
  ageOf,
  mostBlockers,
  oldestFirst,
  type Session,
  type SessionList,
  statementBytes,
  type Wait,
  waitsForLock,
} from '../sessions.ts';
import { lockedThing, type MetadataLock, metadataWaits } from './metadata-locks.ts';
import { type Dialect, readTransactions, type Transactions } from './transactions.ts';

const inHex = (column: string): string =>
  `HEX(LEFT(CAST(${column} AS BINARY), ${statementBytes})) AS statement`;

const threads = (
  hasText: boolean,
): string => `SELECT id AS id, user AS user, host AS host, db AS db, command AS command,
    time AS seconds, state AS state${hasText ? `, ${inHex('info')}` : ''}
  FROM ${processlistInFull} WHERE id <> CONNECTION_ID()`;

/** What an idle session has run last. Empty unless the Performance Schema collects it. */
const lastStatements = `SELECT processlist_id AS id, ${inHex('sql_text')}
  FROM performance_schema.events_statements_current JOIN performance_schema.threads USING (thread_id)
  WHERE processlist_command = 'Sleep' AND sql_text IS NOT NULL`;

const metadataLocks = `SELECT processlist_id AS id, object_type AS object_type, object_schema AS object_schema, object_name AS name,
    lock_type AS type, lock_status AS status
  FROM performance_schema.metadata_locks JOIN performance_schema.threads ON thread_id = owner_thread_id
  WHERE lock_status IN ('GRANTED', 'PENDING') AND processlist_id <> CONNECTION_ID()`;

const preparedOf = (row: Row, at: number, dialect: Dialect): Session => ({
  id: `prepared-${at + 1}`,
  kind: 'prepared',
  state: 'prepared',
  blockedBy: [],
  rollback: `XA ROLLBACK ${xidOf(dialect, row)}`,
});

const isServers = (row: Row): boolean =>
  ['system user', 'event_scheduler'].includes(textIn(row, 'user')) ||
  /^(Daemon|Binlog Dump|Slave_)/.test(textIn(row, 'command'));

const waitOf = (row: Row, transaction: Row | undefined): Wait | undefined => {
  const state = textIn(row, 'state');
  if (transaction?.['state'] === 'LOCK WAIT') return { kind: 'lock', on: 'a row' };
  if (/semi-sync/i.test(state) && !isServers(row)) return { kind: 'replica', on: state };
  const [, lock] = /^Waiting for (.*(?:lock|flush))$/.exec(state) ?? [];
  if (lock !== undefined) return { kind: 'lock', on: `a ${lock}` };
  if (state === 'User lock') return { kind: 'lock', on: 'a named lock' };
  return state === '' || row['command'] === 'Sleep' ? undefined : { kind: 'other', on: state };
};

const stateOf = (row: Row, transaction: Row | undefined, wait: Wait | undefined): Session['state'] => {
  if (isServers(row)) return transaction !== undefined || wait?.kind === 'lock' ? 'active' : 'idle';
  if (row['command'] !== 'Sleep') return 'active';
  return transaction === undefined ? 'idle' : 'idle in transaction';
};

const msIn = (row: Row | undefined): number | undefined => {
  const seconds = numberIn(row, 'seconds');
  return seconds && seconds * 1_000;
};

const sessionOf = (row: Row, transaction: Row | undefined, last: Row | undefined): Session => {
  const wait = waitOf(row, transaction);
  const address = textIn(row, 'host').replace(/:\d+$/, '');
  const purpose =
    row['user'] === 'event_scheduler' || row['command'] === 'Daemon' ? 'maintenance' : 'replication';
  return {
    id: textIn(row, 'id'),
    kind: isServers(row) ? 'server' : 'client',
    state: stateOf(row, transaction, wait),
    ...present({
      user: textIn(row, 'user'),
      database: textIn(row, 'db'),
      client: address === 'localhost' ? 'local' : address,
      application: isServers(row) ? purpose : undefined,
      stateMs: msIn(row),
      transactionMs: msIn(transaction),
      wait,
      statement: statementIn(row) || statementIn(last),
    }),
    blockedBy: [],
  };
};

const lockOf = (row: Row): MetadataLock => ({
  owner: textIn(row, 'id'),
  objectType: textIn(row, 'object_type'),
  schema: textIn(row, 'object_schema'),
  name: textIn(row, 'name'),
  type: textIn(row, 'type'),
  isGranted: row['status'] === 'GRANTED',
});

const byId = (rows: readonly Row[]): ReadonlyMap<string, Row> =>
  new Map(rows.map((row) => [textIn(row, 'id'), row]));

interface Locks extends Transactions {
  readonly metadata: readonly Row[];
}

/** InnoDB has no session for a prepared transaction, and no number for some that only read. All that fit are named. */
const rowBlockers = ({ transactions: open, rowWaits: pairs }: Locks, prepared: readonly Session[]) => {
  const owners = Map.groupBy(open, (row) => textIn(row, 'trx'));
  const sessionsOf = (trx: string): readonly string[] =>
    (owners.get(trx) ?? []).flatMap((row) =>
      row['id'] === 0 ? prepared.map(({ id }) => id) : textIn(row, 'id'),
    );
  return new Map(
    [...Map.groupBy(pairs, (pair) => textIn(pair, 'waiter'))].flatMap(([trx, own]) => {
      const blockers = own.map((pair) => [...new Set(sessionsOf(textIn(pair, 'blocker')))]);
      const found = { ids: [...new Set(blockers.flat())], isGuess: blockers.some((ids) => ids.length > 1) };
      return sessionsOf(trx).map((id) => [id, found] as const);
    }),
  );
};

const withBlockers = (
  sessions: readonly Session[],
  prepared: readonly Session[],
  locks: Locks,
): readonly Session[] => {
  const ofRows = rowBlockers(locks, prepared);
  const ofMetadata = metadataWaits(locks.metadata.map(lockOf));
  const open = byId(locks.transactions);
  const free = sessions.filter((one) => one.state !== 'idle' && !waitsForLock(one)).toSorted(oldestFirst);
  const suspects = {
    row: free.filter(({ id }) => Number(open.get(id)?.['locks'] ?? 0) > 0).slice(0, mostBlockers),
    other: free.slice(0, mostBlockers),
  };
  const waiting = new Set(sessions.filter(waitsForLock).map(({ id }) => id));
  /** The servers count whole seconds. */
  const guess = ({ wait, stateMs = 0 }: Session): readonly string[] =>
    [
      ...suspects[wait?.on === 'a row' ? 'row' : 'other'].filter((one) => ageOf(one) + 1_000 >= stateMs),
      ...prepared,
    ].map(({ id }) => id);
  return sessions.map((session) => {
    if (!waitsForLock(session)) return session;
    const metadata = ofMetadata.get(session.id);
    const rows = ofRows.get(session.id);
    const holdersFirst = (rows?.ids ?? []).toSorted(
      (a, b) => Number(waiting.has(a)) - Number(waiting.has(b)),
    );
    const named = (metadata?.blockers ?? holdersFirst)
      .slice(0, mostBlockers + 1)
      .filter((id) => id !== session.id);
    const blockedBy = (named.length > 0 ? named : guess(session)).slice(0, mostBlockers);
    return {
      ...session,
      ...(metadata && { wait: { kind: 'lock', on: lockedThing(metadata.lock) } }),
      blockedBy,
      ...((named.length === 0 || rows?.isGuess) && blockedBy.length > 0 && { isBlockerGuessed: true }),
    };
  });
};

export const mysqlSessions = async (
  server: Server,
  dialect: Dialect,
  hasText: boolean,
): Promise<SessionList> => {
  const [[limit] = [], rows = [], xa = [], last = []] = await ask(server, [
    'SELECT @@global.max_connections AS most',
    threads(hasText),
    recover[dialect],
    ...(hasText ? [lastStatements] : []),
  ]);
  const { transactions: open, rowWaits } = await readTransactions(server, dialect);
  const transactionOf = byId(open);
  const lastOf = byId(last);
  const sessions = rows.map((row) =>
    sessionOf(row, transactionOf.get(textIn(row, 'id')), lastOf.get(textIn(row, 'id'))),
  );
  const prepared = xa.map((row, at) => preparedOf(row, at, dialect));
  const [metadata = []] = sessions.some(waitsForLock) ? await ask(server, [metadataLocks]) : [];
  return {
    server: dialect,
    maxConnections: numberIn(limit, 'most') ?? 0,
    sessions: [...withBlockers(sessions, prepared, { transactions: open, rowWaits, metadata }), ...prepared],
  };
};
