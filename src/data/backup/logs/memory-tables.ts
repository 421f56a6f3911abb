/**
 * Finds MEMORY tables. A backup has them without rows, so the first change to such a row stops a binary log replay. The
 * query runs rarely and with a short timeout, because a server may have a hundred thousand tables.
 */
import type { Sql } from '../../../host/sql/port.ts';
import type { CallContext } from '../../../model/call.ts';
import type { LogsLook } from '../../../model/logs-look.ts';
import { lookAtSource } from '../../source.ts';

/** Interval between queries, ms. */
const everyMs = 3_600_000;

/** At most this many tables are named. */
const most = 3;

const question = `CONCAT(table_schema, '.', table_name) AS name FROM information_schema.tables
 WHERE engine = 'MEMORY' AND table_type = 'BASE TABLE'
 AND table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') LIMIT ${most + 1}`;

/** The server itself aborts the query after ten seconds. */
const questions = {
  mariadb: `SET STATEMENT max_statement_time = 10 FOR SELECT ${question}`,
  mysql: `SELECT /*+ MAX_EXECUTION_TIME(10000) */ ${question}`,
} as const;

export const memoryTables = async (
  sql: Sql,
  socket: string,
  ctx: CallContext,
): Promise<readonly string[]> => {
  const { dialect } = await lookAtSource(sql, socket, ctx);
  const [rows = []] = await sql.query({ socket }, [[questions[dialect]]], ctx);
  const names = rows.map(({ name }) => String(name)).toSorted();
  return names.length > most ? [...names.slice(0, most), 'others'] : names;
};

/** Undefined while the saved result is recent enough. A failed query is not retried before the usual interval. */
export const lookForMemoryTables = async (
  { memory }: LogsLook,
  now: number,
  ask: () => Promise<readonly string[]>,
): Promise<LogsLook['memory']> => {
  if (memory !== undefined && now >= memory.at && now - memory.at < everyMs) return undefined;
  return { at: now, tables: await ask().catch(() => memory?.tables ?? []) };
};
