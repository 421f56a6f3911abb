/**
 * MariaDB counts the commits that it answered without a replica, but only in memory. So the count is read once more just before
 * the server is killed.
 */
import { type Limits, withDeadline } from '../../lib/deadline.ts';
import { lastReadings } from '../../model/last-reading.ts';
import type { Fenceable } from '../../model/lease.ts';
import type { Sql } from '../sql/port.ts';

/** All that a hung server can add to the time until its kill, ms. */
const readingMs = 50;

const question = "SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_master_no_tx'";

/** Never rejects. The result is to be called once the server is killed. */
export const lastReadingBy =
  (sql: Sql) =>
  async ({ socket, start, stop }: Fenceable, { signal }: Limits): Promise<() => void> => {
    const limits = { signal, deadlineMs: readingMs };
    const ask = () => withDeadline(limits, () => sql.query({ socket }, [[question]], limits)).catch(() => []);
    const [[row] = []] = stop === undefined ? await ask() : [];
    return () => void (row && lastReadings.set(sql, { start, count: Number(row['Value']) }));
  };
