/** Reads the outlook of this host's server. It opens none of the applications' tables, and reads no statement's text. */

import { type Ask, askerOf, type Row, type Sql } from '../../../host/sql/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { withTransactions } from '../../../model/open-transactions.ts';
import { processlist, processlistByAddress } from '../../../model/processlist.ts';
import { meansWritable } from '../../../model/read-only.ts';
import { recover, xidOf } from '../../../model/xa.ts';
import { type Limits, mostNamed } from '../../common/forecast/limits.ts';
import { column, number, text } from '../dialect/rows.ts';
import type { DialectName } from '../observed.ts';
import type { OpenTransaction, Outlook } from './outlook.ts';

/** InnoDB shows when a transaction began in the system's time zone. */
const session = "SET SESSION sql_mode = '', time_zone = 'SYSTEM'";
const seconds = 'GREATEST(0, UNIX_TIMESTAMP() - FLOOR(UNIX_TIMESTAMP(trx_started))) AS seconds';
const isOpen = "trx_state <> 'ROLLING BACK'";
const isClient =
  "id <> CONNECTION_ID() AND user NOT IN ('system user', 'event_scheduler', 'unauthenticated user')";

/** A commit that waits for a replica must never be killed. */
const openQuery = (transactions: string, condition: string, order: string): string => `
  SELECT id, user, command, ${seconds}, trx_rows_modified AS changed FROM ${processlist}, ${transactions}
    WHERE ${isOpen} AND trx_mysql_thread_id = id AND ${isClient} AND COALESCE(state, '') NOT REGEXP 'semi-sync|commit' AND ${condition}
  ORDER BY ${order} DESC LIMIT ${mostNamed}`;

const openOf = (row: Row): OpenTransaction => ({
  connection: number(row, 'id'),
  user: text(row, 'user'),
  isIdle: text(row, 'command') === 'Sleep',
  seconds: number(row, 'seconds'),
  rows: number(row, 'changed'),
});

const variableNames = [
  'version',
  'read_only',
  'max_connections',
  'transaction_read_only',
  'tx_read_only',
  'offline_mode',
  'innodb_read_only',
  'innodb_force_recovery',
];

/** MariaDB has the length of the history as a status, and MySQL as a metric. */
const questions = (transactions: string): readonly string[] => [
  session,
  `SHOW GLOBAL VARIABLES WHERE variable_name IN (${variableNames.map((name) => `'${name}'`).join(', ')})`,
  "SHOW GLOBAL STATUS WHERE variable_name IN ('Threads_connected', 'Innodb_history_list_length')",
  "SELECT count AS length FROM information_schema.innodb_metrics WHERE name = 'trx_rseg_history_len'",
  `SELECT user, address, COUNT(*) AS count, SUM(command = 'Sleep') AS idle FROM ${processlistByAddress}
    WHERE ${isClient} GROUP BY 1, 2 ORDER BY 3 DESC LIMIT 1`,
  openQuery(transactions, 'TRUE', 'seconds'),
  `SELECT ${seconds} FROM ${transactions} WHERE ${isOpen} AND trx_mysql_thread_id = 0 ORDER BY 1 DESC`,
];

const valuesOf = (rows: readonly Row[] = []): ReadonlyMap<string, string> =>
  new Map(rows.map((row) => [text(row, 'Variable_name'), text(row, 'Value')]));

/** InnoDB's own transactions have no connection either, so the ids tell whether any is XA. */
const readPrepared = async (
  ask: Ask,
  dialect: DialectName,
  ages: readonly number[],
  limits: Limits,
): Promise<Outlook['prepared']> => {
  if (ages.length === 0) return { seconds: [], ids: [] };
  const isOld = ages.some((age) => age >= limits.preparedSeconds);
  // The second look leaves out those that are just being committed.
  const answers = await ask(
    isOld ? [recover[dialect], 'DO SLEEP(0.2)', recover[dialect]] : [recover[dialect]],
  );
  const idsIn = (rows: readonly Row[] = []) => rows.map((row) => xidOf(dialect, row));
  const later = new Set(idsIn(answers.at(-1)));
  const ids = idsIn(answers[0]).filter((id) => later.has(id));
  return { seconds: ages.slice(0, ids.length), ids: isOld ? ids : [] };
};

/** Rejects if the server does not answer. */
export const readOutlook = async (
  sql: Sql,
  socket: string,
  limits: Limits,
  ctx: CallContext,
): Promise<Outlook> => {
  const ask = askerOf(sql, socket, ctx);
  const [, variableRows, statusRows, [metric] = [], [largest] = [], open = [], detached] =
    await withTransactions((transactions) => ask(questions(transactions)));
  const variables = valuesOf(variableRows);
  const status = valuesOf(statusRows);
  const dialect = variables.get('version')?.includes('MariaDB') ? 'mariadb' : 'mysql';
  const isWritable = meansWritable(variables.get('read_only') ?? '');
  // Replicas have the primary's prepared transactions, which can be ended only there.
  const ages = isWritable ? column(detached, 'seconds').map(Number) : [];
  return {
    dialect,
    isWritable,
    variables,
    connections: {
      used: Number(status.get('Threads_connected') ?? 1) - 1,
      limit: Number(variables.get('max_connections')),
      largest: largest && {
        client: `${text(largest, 'user')} at ${text(largest, 'address')}`,
        count: number(largest, 'count'),
        idle: number(largest, 'idle'),
      },
    },
    undoLength: Number(status.get('Innodb_history_list_length') ?? number(metric, 'length')),
    open: open.map(openOf),
    prepared: await readPrepared(ask, dialect, ages, limits),
  };
};

export type LargeTransaction = Omit<OpenTransaction, 'user'>;

/** A rollback of this many rows takes about as long as a switchover may stall the writes. */
const manyRows = 100_000;

/** Without the accounts' names, because anybody may ask a peer. */
export const readLargeTransactions = async (
  sql: Sql,
  socket: string,
  ctx: CallContext,
): Promise<readonly LargeTransaction[]> => {
  const ask = askerOf(sql, socket, ctx);
  const [, rows = []] = await withTransactions((transactions) =>
    ask([session, openQuery(transactions, `trx_rows_modified >= ${manyRows}`, 'changed')]),
  );
  return rows.map(openOf).map(({ user: _, ...transaction }) => transaction);
};
