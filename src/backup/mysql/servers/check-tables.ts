/** Counts the tables of a server, and finds the damaged ones with CHECK TABLE. */

import type { Row, Sql } from '../../../host/sql/port.ts';
import { longestMs } from '../../../lib/deadline.ts';
import { sqlName } from '../table/definition.ts';

const all = `SELECT table_schema AS s, table_name AS t FROM information_schema.tables
  WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND table_schema NOT IN ('information_schema', 'performance_schema')
  ORDER BY table_schema, table_name`;

/**
 * Each table's result ends with a status row. If its engine cannot check it, a note comes before that row or replaces it.
 */
const complaintsOf = (rows: readonly Row[]): readonly string[] =>
  rows
    .filter((row) => /^error$/i.test(String(row['Msg_type'])) || /corrupt/i.test(String(row['Msg_text'])))
    .map((row) => `${row['Table']}: ${row['Msg_text']}`);

type Counts = { readonly [engine: string]: number };

const counts = `SELECT engine AS name, COUNT(*) AS count FROM information_schema.tables
  WHERE engine IS NOT NULL AND table_schema NOT IN ('information_schema', 'performance_schema') GROUP BY engine`;

export const countTables = async (sql: Sql, socket: string, signal: AbortSignal): Promise<Counts> => {
  const [rows = []] = await sql.query({ socket }, [[counts]], { signal, deadlineMs: 600_000 });
  return Object.fromEntries(rows.map(({ name, count }) => [name, Number(count)]));
};

/** The counters of the statements after which a server may have fewer tables of an engine. */
const removals = `SHOW GLOBAL STATUS WHERE variable_name IN
  ('Com_drop_table', 'Com_drop_db', 'Com_drop_sequence', 'Com_alter_table', 'Com_create_table')`;

/** Call this before a backup, and the function that it returns afterwards. That returns the table counts, unless they may have changed. */
export const watchTables = async (
  sql: Sql,
  socket: string,
  signal: AbortSignal,
): Promise<() => Promise<{ readonly tables?: Counts }>> => {
  const changes = async (): Promise<string> =>
    JSON.stringify(await sql.query({ socket }, [[removals]], { signal, deadlineMs: 60_000 }));
  const before = await changes();
  const tables = await countTables(sql, socket, signal);
  return async () => ((await changes().catch(() => '')) === before ? { tables } : {});
};

export const checkTables = async (
  sql: Sql,
  socket: string,
  signal: AbortSignal,
  onTable: (done: number, of: number) => void,
) => {
  const [tables = []] = await sql.query({ socket }, [[all]], { signal, deadlineMs: 60_000 });
  const complaints: string[] = [];
  for (const [done, { s, t }] of tables.entries()) {
    onTable(done, tables.length);
    const statement = `CHECK TABLE ${sqlName({ schema: String(s), table: String(t) })}`;
    const [rows = []] = await sql.query({ socket }, [[statement]], { signal, deadlineMs: longestMs });
    complaints.push(...complaintsOf(rows));
  }
  return { tables: tables.length, complaints };
};
