/** Fences MySQL or MariaDB by the statements that its lease carries: sets read_only, and kills the client connections. */

import type { Row, Sql } from '../../host/sql/port.ts';
import { type Limits, withDeadline } from '../../lib/deadline.ts';
import type { Fenceable } from '../../model/lease.ts';
import { meansWritable } from '../../model/read-only.ts';
import type { Text } from '../../model/secret.ts';
import type { FenceDriver } from './port.ts';

/** The first step's share of the remaining time. A client's locks may block it, and the rest is for killing that client. */
const firstShare = 0.6;
/** Timeout of the first query of read_only, ms. It takes no lock, and a hung server must not use up the steps' time. */
const firstQueryMs = 200;
/** The later steps are tried twice. While they fail within `repeatMs`, which a wait for a lock does not, up to `attempts` times. */
const attempts = 4;
const repeatMs = 800;
/** The server's error for a connection that has ended by itself. */
const unknownThread = 1094;

const readOnlyQuery = 'SELECT @@global.read_only AS closed';
/** Whether the server reports itself writable. If not, it counts as made read-only by somebody else. */
const reportsWritable = ([rows]: readonly (readonly Row[])[]): boolean =>
  meansWritable(rows?.[0]?.['closed']);

const killsOf = (answers: readonly (readonly Row[])[]): readonly Text[] =>
  answers
    .flat()
    .flatMap(({ disconnect }) => (disconnect === undefined ? [] : [[`KILL CONNECTION ${disconnect}`]]));

/**
 * Reads read_only twice: before the first step, which locks may block, and within it, where a slow machine has more time to
 * answer. The first step is repeated at the end. By then the clients that held locks are gone, and an activation that was in
 * progress may have undone the first try.
 */
const bySql = async (
  { closing, socket }: Fenceable,
  sql: Sql,
  left: (cap?: number) => Limits,
  wasOpen: () => void,
): Promise<void> => {
  const runStep = (statements: readonly string[], cap?: number) =>
    sql.query(
      { socket },
      statements.map((s) => [s]),
      left(cap),
    );
  const [first = [], ...rest] = closing;
  const quick = left(firstQueryMs);
  if (
    reportsWritable(await withDeadline(quick, () => runStep([readOnlyQuery], firstQueryMs)).catch(() => []))
  )
    wasOpen();
  const firstMs = left().deadlineMs * firstShare;
  if (reportsWritable(await runStep([readOnlyQuery, ...first], firstMs).catch(() => []))) wasOpen();
  const finish = async (): Promise<void> => {
    for (const statements of [...rest, first]) {
      const kills = killsOf(await runStep(statements));
      if (kills.length > 0) await sql.query({ socket }, kills, left(), [unknownThread]);
    }
  };
  const atFirst = left().deadlineMs;
  // A concurrent fencing kills this connection along with the clients'. That is no reason to kill the server.
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await finish();
    } catch (error) {
      const { deadlineMs } = left();
      const mayRepeat = attempt === 1 || (attempt < attempts && atFirst - deadlineMs < repeatMs);
      if (deadlineMs <= 0 || !mayRepeat) throw error;
    }
  }
};

const semiSyncOn = `SHOW GLOBAL VARIABLES WHERE value = 'ON'
  AND variable_name IN ('rpl_semi_sync_master_enabled', 'rpl_semi_sync_source_enabled')`;

export const sqlFence = (sql: Sql): FenceDriver => ({
  close: (server, left, wasOpen) => bySql(server, sql, left, wasOpen),
  awaitsReplicas: async ({ socket }, limits) => {
    const [rows = []] = await sql.query({ socket }, [[semiSyncOn]], limits);
    return rows.length > 0;
  },
});
