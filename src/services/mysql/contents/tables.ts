/**
 * Finds the tables that replication cannot keep equal. The server opens every table's definition for that, so a scan runs in
 * the background, and its result is kept until tables are created, altered or dropped.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Row, Sql } from '../../../host/sql/port.ts';
import { runningMs } from '../../../lib/running.ts';
import { perServer } from '../../common/per-server.ts';
import { number, text } from '../dialect/rows.ts';
import type { DialectName } from '../observed.ts';
import type { SomeTables, TablesState } from './observed.ts';

const changing = [
  'create_table',
  'alter_table',
  'drop_table',
  'rename_table',
  'create_index',
  'drop_index',
  'drop_db',
];

/** Counters that also count replicated statements. */
export const changesQuestion = `SHOW GLOBAL STATUS WHERE variable_name IN (${changing.map((name) => `'Com_${name}'`).join(', ')})`;

const ofUsers = "table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')";

/** The excluded engines store no rows of their own. */
const tables = `FROM information_schema.tables WHERE ${ofUsers} AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')
  AND UPPER(engine) NOT IN ('BLACKHOLE', 'FEDERATED', 'MRG_MYISAM', 'SPIDER', 'CONNECT')`;

const names = 'CAST(table_schema AS BINARY) AS db, CAST(table_name AS BINARY) AS name';

/** How many tables of each kind are named. */
const shown = 5;

const questions = [
  `SELECT ${names}, engine AS engine, COUNT(*) OVER () AS total ${tables}
    AND engine IN (SELECT engine FROM information_schema.engines WHERE transactions = 'NO')
    ORDER BY engine <> 'MEMORY', 1, 2 LIMIT ${shown}`,
  // A join of these two views would take quadratic time on MariaDB.
  `SELECT db, name, COUNT(*) OVER () AS total FROM (
    SELECT ${names}, 0 AS keyed ${tables} UNION ALL
    SELECT ${names}, 1 FROM information_schema.statistics WHERE ${ofUsers} AND non_unique = 0
      GROUP BY 1, 2, index_name HAVING MAX(nullable) = ''
  ) AS listed GROUP BY db, name HAVING MAX(keyed) = 0 ORDER BY 1, 2 LIMIT ${shown}`,
];

const scanMs = 600_000;

const limits = {
  mariadb: `SET SESSION sql_mode = '', max_statement_time = ${scanMs / 2_000}`,
  mysql: `SET SESSION sql_mode = '', max_execution_time = ${scanMs / 2}`,
} as const;

const someOf = (rows: readonly Row[] = []): SomeTables => ({
  count: number(rows[0], 'total'),
  first: rows.map((row) => ({
    schema: text(row, 'db'),
    name: text(row, 'name'),
    engine: text(row, 'engine'),
  })),
});

interface Counted {
  readonly changes: string;
  readonly uptime: number;
}

interface Memory {
  found?: Counted & { readonly tables: TablesState };
  isScanning?: boolean;
  /** When the last scan ended, and how long it took, in ms. */
  last?: { readonly at: number; readonly took: number };
}

const memoryOf = perServer<Memory>(() => ({}));

/**
 * An observation waits this long for the first scan, in ms. After a slower one it waits for none, and the next scan is put
 * off.
 */
const quickMs = 700;

/** The pause after a slow scan, as a multiple of its duration, so that scans take at most 1 % of one processor. */
const restFactor = 100;

/**
 * Whether the last scan is still valid. The counters restart with the server, and count a statement when it begins: a long
 * ALTER TABLE ends unnoticed.
 */
const isCurrent = (found: Memory['found'], { changes, uptime }: Counted): boolean => {
  if (found?.changes !== changes || uptime < found.uptime) return false;
  const { nonTransactional, keyless } = found.tables;
  return uptime - found.uptime < (nonTransactional.count + keyless.count > 0 ? 60 : 3_600);
};

const scan = async (sql: Sql, socket: string, dialect: DialectName, counted: Counted): Promise<void> => {
  const memory = memoryOf(sql, socket);
  const began = runningMs();
  const statements = [limits[dialect], ...questions].map((statement) => [statement]);
  memory.isScanning = true;
  const ctx = { signal: new AbortController().signal, deadlineMs: scanMs };
  const answers = await sql.query({ socket }, statements, ctx).catch(() => undefined);
  if (answers !== undefined)
    memory.found = {
      ...counted,
      tables: { nonTransactional: someOf(answers[1]), keyless: someOf(answers[2]) },
    };
  memory.last = { at: runningMs(), took: runningMs() - began };
  memory.isScanning = false;
};

/** `counted`: the answer to `changesQuestion` and the server's uptime; without it no scan starts. Never rejects. */
export const observeTables = async (
  sql: Sql,
  socket: string,
  dialect: DialectName,
  counted: Counted | undefined,
): Promise<TablesState | undefined> => {
  const memory = memoryOf(sql, socket);
  const { found, last, isScanning } = memory;
  const isSlow = last !== undefined && last.took > quickMs;
  const rests = isSlow && runningMs() - last.at < (last.took - quickMs) * restFactor;
  if (counted !== undefined && !isCurrent(found, counted) && !isScanning && !rests) {
    const scanned = scan(sql, socket, dialect, counted);
    if (!isSlow)
      await Promise.race([scanned, sleep(found === undefined ? quickMs : 200, undefined, { ref: false })]);
  }
  return memory.found?.tables;
};
