/**
 * The oldest binary logs of a server. While it removes some it can begin no new one, and then every commit waits: so many go in
 * portions.
 */
import { basename, dirname, join } from 'node:path';
import type { Files } from '../../host/files/port.ts';
import type { Sql } from '../../host/sql/port.ts';
import type { CallContext } from '../../model/call.ts';
import type { Dialect } from './dialect/dialect.ts';
import type { Observed, OldLog, ServerState, SourceLogs } from './observed.ts';

/** Files; of up to 1 GiB each, as servers make them. */
const portion = 20;

/**
 * When the log was complete. One that was written while the clock was ahead would seem new for as long: it was complete before a later
 * one was written, which is looked for in growing steps, as there may be thousands of them.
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

/** By the server's own list: what it does not name it does not remove either. Never throws. */
export const observeOldLogs = async (
  files: Pick<Files, 'read' | 'changedAt'>,
  { logBase }: Pick<ServerState, 'logBase'>,
  now: number,
): Promise<Pick<Observed, 'oldLogs'>> => {
  if (logBase === undefined) return {};
  // Where none went for months it is longer than `text` takes.
  const index = await files.read(`${logBase}.index`).catch(() => undefined);
  const paths = (index ?? '')
    .split('\n')
    .filter(Boolean)
    .map((path) => join(dirname(logBase), basename(path)));
  const looks = paths.slice(1, portion + 1).map(
    async (next, i): Promise<OldLog> => ({
      written: await completeAt(files, paths, i, now),
      next: basename(next),
    }),
  );
  const oldLogs = await Promise.all(looks).catch(() => []);
  return oldLogs.length === 0 ? {} : { oldLogs };
};

/** The last one of those that were complete by then, ms since 1970. Pure. */
export const lastBefore = (logs: readonly OldLog[], time: number): OldLog | undefined => {
  const later = logs.findIndex(({ written }) => written >= time);
  return (later === -1 ? logs : logs.slice(0, later)).at(-1);
};

interface Look {
  /** The second log, by which another first one is known. */
  readonly next: string;
  readonly found: SourceLogs | undefined;
}

/** Of this process, by whom it asked and over which socket. */
const looks = new WeakMap<Sql, Map<string, Look>>();

/**
 * Whether they begin with the first transaction. Asked once for each first log, and never on a short disk: while a commit waits for
 * room MariaDB does not answer, and removes no log that it was asked about.
 */
export const observeOwnLogs = async (
  sql: Sql,
  socket: string,
  dialect: Pick<Dialect, 'logsQuestion' | 'readLogs'>,
  { oldLogs, isShort }: Pick<Observed, 'oldLogs'> & { readonly isShort: boolean },
  ctx: CallContext,
): Promise<Pick<Observed, 'ownLogs'>> => {
  const ours = looks.get(sql) ?? new Map<string, Look>();
  looks.set(sql, ours);
  const next = oldLogs?.[0]?.next;
  if (next === undefined) return {};
  const last = ours.get(socket);
  const isSame = last?.found !== undefined && last.next === next;
  if (!isSame && !isShort) {
    const [rows] = await sql.query({ socket }, [dialect.logsQuestion], ctx).catch(() => []);
    ours.set(socket, { next, found: rows && dialect.readLogs(rows) });
  } else if (last !== undefined && last.next !== next) ours.set(socket, { next, found: 'cut' });
  const ownLogs = ours.get(socket)?.found;
  return ownLogs === undefined ? {} : { ownLogs };
};
