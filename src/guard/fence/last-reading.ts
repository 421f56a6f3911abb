/**
 * MariaDB counts the commits that it answered without a replica, but only in memory. So the count is read once more just before
 * the server is killed. A commit that it answers between the two leaves a trace in the redo log's time.
 */
import { resolve } from 'node:path';
import type { Clock } from '../../host/clock/port.ts';
import type { Files } from '../../host/files/port.ts';
import type { Sql } from '../../host/sql/port.ts';
import { type Limits, withDeadline } from '../../lib/deadline.ts';
import { lastReadings } from '../../model/last-reading.ts';
import type { Fenceable } from '../../model/lease.ts';

interface Ports {
  readonly sql: Sql;
  readonly clock: Pick<Clock, 'now'>;
  readonly files: Pick<Files, 'changedAt'>;
}

/** All that a hung server can add to the time until its kill, ms. */
const readingMs = 50;

/** The times of files come from a clock that lags by up to a tick of the kernel, which is 10 ms at most. */
const fileClockLagMs = 20;

/** With 3, InnoDB writes a commit to its redo log before the client is answered. With 1, it relies on the binary log. MySQL skips the comment. */
const flushCommits = '/*M! SET GLOBAL innodb_flush_log_at_trx_commit = 3 */';

const question = `SELECT variable_value AS count, @@datadir AS datadir, @@innodb_log_group_home_dir AS redo
  FROM information_schema.global_status WHERE variable_name = 'Rpl_semi_sync_master_no_tx'`;

/** Never rejects. The result is to be called once the server is killed. */
export const lastReadingBy =
  ({ sql, clock, files }: Ports) =>
  async ({ socket, start, stop }: Fenceable, { signal }: Limits): Promise<() => Promise<void>> => {
    const limits = { signal, deadlineMs: readingMs };
    const askedAt = clock.now().wall;
    const ask = () => withDeadline(limits, () => sql.query({ socket }, [[flushCommits], [question]], limits));
    const [, [row] = []] = stop === undefined ? await ask().catch(() => []) : [];
    return async () => {
      if (row === undefined) return;
      const redoLog = resolve(String(row['datadir']), String(row['redo']), 'ib_logfile0');
      const writtenAt = await files.changedAt(redoLog, { follow: true }).catch(() => undefined);
      const isFinal = writtenAt !== undefined && writtenAt < askedAt - fileClockLagMs;
      lastReadings.set(sql, { start, count: Number(row['count']), isFinal });
    };
  };
