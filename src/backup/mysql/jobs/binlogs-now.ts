/** `agent backup logs`: archives this server's binary logs, starting after the last ones that any host stored. */
import { setPriority } from 'node:os';
import type { Lock } from '../../../host/lock/agent.ts';
import { messageOf } from '../../../lib/message.ts';
import { again, poll } from '../../../lib/poll.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { Secret } from '../../../model/secret.ts';
import type { BackupOptions } from '../../backups.ts';
import type { LogsReport } from '../../report/backup-logs.ts';
import { holding, takeLock, unlessTaken } from '../../runner/job.ts';
import { binlogCatalog, hasAllOf, type LogsEnd, writeEnd } from '../binlogs/catalog.ts';
import { endOf } from '../binlogs/entry.ts';
import type { Binlogs, LocalLog, LogKind } from '../binlogs/kind.ts';
import { beforeLog, logsSince, rotateBinlog } from '../binlogs/local.ts';
import { isSamePoint, type Point, parsePoint, sharedWith, showPoint } from '../binlogs/point.ts';
import { storeLog } from '../binlogs/store.ts';
import { hostZstd } from '../codec/zstd.ts';
import { newestCompleteBackup, readCatalog, restorableManifests } from '../full/catalog.ts';
import { refusePlain, refuseUndecryptable } from '../full/key-changes.ts';
import type { IncarnationId, Manifest } from '../full/manifest.ts';
import { readServerSettings } from '../servers/server-settings.ts';
import { endHere } from './binlogs-end.ts';
import { gapInArchive, type Hole, holeBefore, holeBetween, holeOf, isJoined } from './binlogs-gap.ts';
import { refuseErrantReplica } from './eligibility.ts';
import { logKindOf, niceness, openTarget, type Target } from './target.ts';

/**
 * The backup from which the logs start; without one, logs are useless. The first archived logs start at the newest backup.
 * Once archiving is on, servers purge old logs, which an older backup may need.
 */
const backupBefore = async (
  { catalog }: Target,
  incarnationId: IncarnationId,
  end: LogsEnd | undefined,
  signal: AbortSignal,
): Promise<Pick<Manifest, 'position'> | undefined> =>
  restorableManifests(await readCatalog(catalog, signal), incarnationId).own.at(
    end === undefined || end.since !== undefined ? -1 : 0,
  );

/** Rotates the active log only if it has something new. Otherwise an idle cluster would leave a file every minute. */
const closedSince = async (
  { settings, sql, ctx }: Target,
  kind: LogKind,
  start: Point | undefined,
  seen: Binlogs,
) => {
  const before = (log: LocalLog) => beforeLog(log, kind);
  const { socket } = settings.server;
  const closed = new Date();
  const active = seen.logs.at(-1);
  if (active === undefined || isSamePoint(await before(active), seen.position))
    return { closed, found: await logsSince(seen.logs, start, before) };
  await rotateBinlog(sql, socket, ctx);
  return { closed, found: await logsSince((await kind.read(sql, socket, ctx)).logs, start, before) };
};

/** The encryption key. Throws if a change of the secret would make the stored logs useless, or leave them unencrypted. */
const keyToStore = async (
  { catalog, ...target }: Target,
  incarnationId: IncarnationId,
  end: LogsEnd | undefined,
  signal: AbortSignal,
): Promise<Secret | undefined> => {
  const keys = await target.keys();
  if (keys.secret === undefined) {
    if (end?.isEncrypted !== false) refusePlain(await readCatalog(catalog, signal), incarnationId);
    return undefined;
  }
  const newest = await newestCompleteBackup(catalog, incarnationId, signal);
  if (newest !== undefined) await refuseUndecryptable(newest.manifest, keys);
  return keys.secret;
};

interface ArchiveRunResult extends LogsReport {
  /** Nothing was stored, since another host may have what is missing here. */
  readonly isLeft?: true;
}

interface How {
  /** Whether others should store the logs after a gap. */
  readonly leaves?: (hole: Hole) => boolean;
  /** Look for a gap in the archive, and fill it if this server still has those logs. */
  readonly repairs?: boolean;
}

/** Where to resume: at the archive's end, or before a gap that this server can fill. `lost`: a gap that it cannot fill. */
const resumeAt = async (
  target: Target,
  kind: LogKind,
  seen: Binlogs,
  end: LogsEnd,
  signal: AbortSignal,
): Promise<{ readonly end: LogsEnd; readonly lost?: Hole }> => {
  const gap = await gapInArchive(target, signal);
  const [oldest] = seen.logs;
  if (gap === undefined || oldest === undefined) return { end };
  const position = gap.reached && sharedWith(seen.state, gap.reached);
  const isKept =
    isSamePoint(position, gap.reached) && holeBetween(position, await beforeLog(oldest, kind)) === undefined;
  return position !== undefined && isKept ? { end: { ...end, position } } : { end, lost: holeOf(gap) };
};

/** Archives the logs with new transactions. The caller holds the lock. Undefined while there is no backup. */
export const archiveNewLogs = async (
  target: Target,
  signal: AbortSignal,
  { leaves = () => false, repairs = false }: How = {},
): Promise<ArchiveRunResult | undefined> => {
  const { settings, sql, ctx, host, cluster } = target;
  const incarnationId = await target.incarnationId();
  const catalog = binlogCatalog(target.catalog.store, incarnationId);
  const { socket } = settings.server;
  const kind = await logKindOf(target);
  const seen = await kind.read(sql, socket, ctx);
  const known = await endHere(target, incarnationId, seen, signal);
  const { end, lost } =
    repairs && known ? await resumeAt(target, kind, seen, known, signal) : { end: known, lost: undefined };
  const about = { schema: 'hostkeel/backup-logs/1', target: catalog.store.where, cluster } as const;
  const upTo = seen.position === undefined ? {} : { position: showPoint(seen.position) };
  if (end !== undefined && hasAllOf(end, seen.position))
    return { ...about, ...upTo, logs: 0, storedBytes: 0, ...(lost && { hole: lost }) };
  const shared = end && sharedWith(seen.state, end.position);
  const backup = shared === undefined ? await backupBefore(target, incarnationId, end, signal) : undefined;
  if (shared === undefined && backup === undefined) return undefined;
  const start = shared ?? parsePoint(backup?.position ?? '');
  const secret = await keyToStore(target, incarnationId, end, signal);
  let logs: number = 0;
  let storedBytes: number = 0;
  let last: Point | undefined = end?.position;
  setPriority(niceness);
  const zstd = await hostZstd();
  const { closed, found } = await closedSince(target, kind, start, seen);
  const before = found[0] && (await beforeLog(found[0], kind));
  const gone = holeBetween(start, before);
  if (gone !== undefined && leaves(gone))
    return { ...about, ...upTo, logs: 0, storedBytes: 0, hole: gone, isLeft: true };
  const since = end?.since;
  const server = await readServerSettings(sql, socket, ctx);
  const common = {
    server,
    since,
    kind,
    catalog,
    incarnationId,
    host,
    secret,
    zstd,
    closed,
    now: () => new Date(),
    signal,
  };
  const next = {
    state: seen.state,
    isEncrypted: secret !== undefined,
    ...(since !== undefined && { since }),
  };
  for (const log of found) {
    const stored = await storeLog(log, common);
    last = endOf(stored);
    if (last !== undefined) await writeEnd(catalog, { ...next, position: last }, signal);
    logs += 1;
    storedBytes += stored.volumes.reduce((sum, { bytes }) => sum + bytes, 0);
  }
  const isCertain = end === undefined || logs === 0 || isJoined(end.position, start, before);
  const hole =
    gone ?? lost ?? (isCertain || !last ? undefined : await holeBefore(target, incarnationId, last, signal));
  return { ...about, ...(last && { position: showPoint(last) }), logs, storedBytes, ...(hole && { hole }) };
};

/** Allows one run at a time on a host. */
export const logsLock = 'backup-logs';

/** The timer's run takes the lock every minute, and on most hosts archives nothing. */
const takeLogsLock = (options: BackupOptions): Promise<Lock> =>
  poll({ everyMs: 250, withinMs: 60_000, signal: options.signal }, (isOver) => {
    const take = () => takeLock(options, logsLock);
    return isOver() ? take() : (unlessTaken(take) ?? again);
  });

export const storeLogs = async (options: BackupOptions): Promise<LogsReport> => {
  const target = await openTarget(options);
  const report = await holding(await takeLogsLock(options), async () => {
    await refuseErrantReplica(target);
    return archiveNewLogs(target, options.signal, { repairs: true });
  });
  if (report !== undefined) return report;
  throw new OperatorError(
    'refused',
    `${target.catalog.store.where} has no backup of this incarnation of the cluster yet, and binary logs are useless without one`,
    'make one first: agent backup now',
  );
};

/** Archives the newest logs before a restore, so that it reaches the last seconds. A failure is only reported: the archive may suffice. */
export const archiveFirst = async (
  target: Target,
  options: BackupOptions & { readonly doing: (words: string) => void },
): Promise<void> => {
  try {
    await refuseErrantReplica(target);
    await holding(await takeLogsLock(options), () =>
      archiveNewLogs(target, options.signal, { repairs: true }),
    );
  } catch (error) {
    options.signal.throwIfAborted();
    options.doing(`the newest binary logs of this host are not archived: ${messageOf(error)}`);
  }
};
