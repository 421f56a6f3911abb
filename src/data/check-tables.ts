/** Runs CHECK TABLE on every table of a server and reports the damaged ones. */
import type { Row, Sql } from '../host/sql/port.ts';

const all = `SELECT table_schema AS s, table_name AS t FROM information_schema.tables
  WHERE table_type = 'BASE TABLE' AND table_schema NOT IN ('information_schema', 'performance_schema')
  ORDER BY table_schema, table_name`;

/** Timeout for one table, ms. */
const tableMs = 24 * 3_600_000;

const quoted = (name: unknown): string => `\`${String(name).replaceAll('`', '``')}\``;

/**
 * Each table's result ends with a status row. If its engine cannot check it, a note comes before that row or replaces it.
 */
const complaintsOf = (rows: readonly Row[]): readonly string[] =>
  rows
    .filter((row) => /^error$/i.test(String(row['Msg_type'])) || /corrupt/i.test(String(row['Msg_text'])))
    .map((row) => `${row['Table']}: ${row['Msg_text']}`);

export interface Checked {
  readonly tables: number;
  readonly complaints: readonly string[];
}

export const checkTables = async (
  sql: Sql,
  socket: string,
  signal: AbortSignal,
  onTable: (done: number, of: number) => void,
): Promise<Checked> => {
  const [tables = []] = await sql.query({ socket }, [[all]], { signal, deadlineMs: 60_000 });
  const complaints: string[] = [];
  for (const [done, { s, t }] of tables.entries()) {
    onTable(done, tables.length);
    const statement = `CHECK TABLE ${quoted(s)}.${quoted(t)}`;
    const [rows = []] = await sql.query({ socket }, [[statement]], { signal, deadlineMs: tableMs });
    complaints.push(...complaintsOf(rows));
  }
  return { tables: tables.length, complaints };
};
