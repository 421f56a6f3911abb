/**
 * Finds a server's oldest binary logs. They are purged in batches: during a purge the server cannot start a new log, and
 * then every commit waits.
 */

import { basename, dirname, join } from 'node:path';
import type { Files } from '../../../host/files/port.ts';
import type { Sql } from '../../../host/sql/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { perServer } from '../../common/per-server.ts';
import type { Dialect } from '../dialect/dialect.ts';
import type { Observed, OldLog, ServerState, SourceLogs } from '../observed.ts';

/** The number of files in one purge. The next pass goes on. */
const batchSize = 20;

/**
 * When the log was completed. A log written while the clock was ahead would seem too new, so the time of a later log is used
 * instead. That log is searched for in doubling steps, as there may be thousands.
 */
const completeAt = async (
  files: Pick<Files, 'changedAt'>,
  paths: readonly string[],
  index: number,
  now: number,
): Promise<number> => {
  const own = (await files.changedAt(paths[index] ?? '')) ?? 0;
  const last = paths.length - 1;
  for (let step = 1, at = index; own > now && at < last; step *= 2) {
    at = Math.min(index + step, last);
    const later = await files.changedAt(paths[at] ?? '');
    if (later !== undefined && later <= now) return later;
  }
  return own;
};

/**
 * Lists the oldest complete binary logs. Uses the server's index file, because the server purges only logs that are listed
 * there. Never throws.
 */
export const observeOldLogs = async (
  files: Pick<Files, 'read' | 'changedAt'>,
  { logBase }: Pick<ServerState, 'logBase'>,
  now: number,
): Promise<Pick<Observed, 'oldLogs'>> => {
  if (logBase === undefined) return {};
  // `read`, not `text`: after months without a purge the index is too long for `text`. A link must not let the disk fill.
  const index = await files.read(`${logBase}.index`, { anyParent: true }).catch(() => undefined);
  const paths = (index ?? '')
    .split('\n')
    .filter(Boolean)
    .map((path) => join(dirname(logBase), basename(path)));
  const reads = paths.slice(1, batchSize + 1).map(
    async (next, i): Promise<OldLog> => ({
      written: await completeAt(files, paths, i, now),
      next: basename(next),
    }),
  );
  const oldLogs = await Promise.all(reads).catch(() => []);
  return oldLogs.length === 0 ? {} : { oldLogs };
};

/** The last of the logs that were complete before `time` (Unix ms). Pure. */
export const lastBefore = (logs: readonly OldLog[], time: number): OldLog | undefined => {
  const later = logs.findIndex(({ written }) => written >= time);
  return (later === -1 ? logs : logs.slice(0, later)).at(-1);
};

interface CachedOwnLogs {
  /** The name of the second log. A change shows that the first log has changed. */
  readonly next: string;
  readonly found: SourceLogs | undefined;
}

/** This process's cache, by SQL client and socket. */
const memoryOf = perServer<{ last?: CachedOwnLogs }>(() => ({}));

/**
 * Whether the binary logs begin with the first transaction. Queried once for each oldest log, and never when disk space is
 * short. While a commit waits for space, MariaDB does not answer, and does not purge the log that was queried.
 */
export const observeOwnLogs = async (
  sql: Sql,
  socket: string,
  dialect: Pick<Dialect, 'logsQuery' | 'readLogs'>,
  { oldLogs, isShort }: Pick<Observed, 'oldLogs'> & { readonly isShort: boolean },
  ctx: CallContext,
): Promise<Pick<Observed, 'ownLogs'>> => {
  const memory = memoryOf(sql, socket);
  const next = oldLogs?.[0]?.next;
  if (next === undefined) return {};
  const { last } = memory;
  const isSame = last?.found !== undefined && last.next === next;
  if (!isSame && !isShort) {
    const [rows] = await sql.query({ socket }, [dialect.logsQuery], ctx).catch(() => []);
    memory.last = { next, found: rows && dialect.readLogs(rows) };
  } else if (last !== undefined && last.next !== next) memory.last = { next, found: 'cut' };
  const ownLogs = memory.last?.found;
  return ownLogs === undefined ? {} : { ownLogs };
};
