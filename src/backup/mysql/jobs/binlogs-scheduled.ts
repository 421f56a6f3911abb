/** `agent backup logs --due`, which a timer runs on every host. One host stores the new logs; each notes what it saw. */

import { type ArchiveJobStatus, archiveStatusFile } from '../../../model/archive-status.ts';
import { ProviderError } from '../../../model/errors.ts';
import type { BackupOptions } from '../../backups.ts';
import type { LogsReport } from '../../report/backup-logs.ts';
import { binlogCatalog, endOfBackup, type LogsEnd } from '../binlogs/catalog.ts';
import type { Binlogs } from '../binlogs/kind.ts';
import { afterLogsPoll, failed, isResting, resting, stored } from '../binlogs/notes.ts';
import { newestCompleteBackup } from '../full/catalog.ts';
import { begunAt, isTurnQuietly, publishHostState } from '../full/election.ts';
import type { IncarnationId } from '../full/manifest.ts';
import { renewObstacles } from '../full/obstacles.ts';
import type { SourceEligibility } from '../servers/source.ts';
import { obstaclesHere } from './backup-now.ts';
import { endHere } from './binlogs-end.ts';
import { type Gap, gapInArchive, holeOf } from './binlogs-gap.ts';
import { archiveNewLogs, logsLock } from './binlogs-now.ts';
import { startBackup } from './default-schedule.ts';
import { archiveEligibility } from './eligibility.ts';
import type { ScheduledJob } from './scheduled-job.ts';
import { type JobRun, noteFailure } from './scheduled-job.ts';
import { logKindOf } from './target.ts';

/** `every`: the interval of `backup.logs`, ms. */
export type LogsRun = JobRun<ArchiveJobStatus, number>;

const eligibilityUnlessPaused = async ({ target, every, notes }: LogsRun): Promise<SourceEligibility> =>
  isResting(notes.now, every, Date.now())
    ? { is: 'idle', because: 'archiving is left to other hosts for now' }
    : archiveEligibility(target, { maxLagMs: every });

/** Reads the local server's binary log state. Undefined if the server is down, which is its agent's concern. */
const readLocalBinlogs = async ({ target }: LogsRun): Promise<Binlogs | undefined> => {
  const { settings, sql, ctx } = target;
  try {
    return await (await logKindOf(target)).read(sql, settings.server.socket, ctx);
  } catch (error) {
    if (error instanceof ProviderError) return undefined;
    throw error;
  }
};

const endNow = async (
  { target, notes, signal }: LogsRun,
  incarnationId: IncarnationId,
  seen: Binlogs,
): Promise<Pick<ArchiveJobStatus, 'upTo'> & { readonly end?: LogsEnd }> => {
  const { catalog } = target;
  const end = await endHere(target, incarnationId, seen, signal);
  // Another host may have just begun to store logs, from the newest backup on.
  if (end !== undefined && notes.now.upTo !== undefined) return { end };
  const newest = await newestCompleteBackup(catalog, incarnationId, signal);
  if (newest === undefined) return end === undefined ? {} : { end };
  return { end: end ?? endOfBackup(newest.manifest), upTo: begunAt(newest) };
};

const recordLogsPoll = async (run: LogsRun, incarnationId: IncarnationId): Promise<void> => {
  const { notes } = run;
  const now = Date.now();
  const seen = await readLocalBinlogs(run);
  if (seen === undefined) return;
  const { end, ...begin } = await endNow(run, incarnationId, seen);
  await notes.write(afterLogsPoll({ ...notes.now, ...begin }, end, seen.position, now));
};

/**
 * After this long, a run publishes that it is busy, ms. The first run may have days of logs to store, and another host's turn may
 * come meanwhile.
 */
const longMs = 15_000;

/** Undefined if there was nothing to do on this host. */
export const storeInTurn = async (run: LogsRun): Promise<LogsReport | undefined> => {
  const { target, every, notes, signal } = run;
  const candidate = { host: target.host, incarnationId: await target.incarnationId() };
  const catalog = binlogCatalog(target.catalog.store, candidate.incarnationId);
  const { is } = await eligibilityUnlessPaused(run);
  await recordLogsPoll(run, candidate.incarnationId);
  const behindMs = notes.now.at - (notes.now.waiting?.since ?? notes.now.at);
  const { isTurn, hasOthers } = await isTurnQuietly(
    catalog,
    candidate,
    is,
    { everyMs: every, behindMs },
    signal,
  );
  if (!isTurn) return undefined;
  const rest = async (more: Pick<ArchiveJobStatus, 'left'> = {}): Promise<void> => {
    if (hasOthers) await notes.write({ ...resting(notes.now, every, Date.now()), ...more });
  };
  const heartbeat = (): void =>
    void publishHostState(catalog, candidate, 'making', signal).catch(() => undefined);
  const heartbeatTimer = setInterval(heartbeat, longMs);
  const began = Date.now();
  try {
    const report = await archiveNewLogs(target, signal, {
      leaves: ({ from }) => hasOthers && notes.now.left !== from,
    });
    if (report?.isLeft) {
      await rest({ left: report.hole?.from ?? '' });
      return undefined;
    }
    if (report !== undefined) await notes.write(stored(notes.now, report.hole, began, Date.now()));
    // Logs need a backup to follow, so the first one does not wait for its timer. A primary has copies to give first.
    else if (target.settings.schedule !== undefined && (is === 'replica' || (await target.isAlone())))
      await startBackup(signal);
    return report?.logs === 0 ? undefined : report;
  } catch (error) {
    signal.throwIfAborted();
    await rest();
    throw error;
  } finally {
    clearInterval(heartbeatTimer);
  }
};

/** From one walk of the archive to the next, ms. A little under five minutes, so that a timer of that interval walks each time. */
const walkEveryMs = 270_000;

/** The gap that remains after this host has archived again what it still has. That needs no turn: only this host may have it. */
const fillGap = async (run: LogsRun): Promise<Gap | undefined> => {
  const { target, every, signal } = run;
  const gap = await gapInArchive(target, signal);
  if (gap === undefined || (await archiveEligibility(target, { maxLagMs: every })).is === 'idle') return gap;
  await archiveNewLogs(target, signal, { repairs: true, leaves: () => true });
  return gapInArchive(target, signal);
};

/**
 * Every few minutes, the run also walks the archive from the newest backup on. A gap that remains is noted, and starts a backup. Each run
 * then looks again, because another host may have made that backup.
 */
export const storeAndAudit = async (run: LogsRun): Promise<LogsReport | undefined> => {
  const { target, notes } = run;
  const now = Date.now();
  await notes.write({
    ...notes.now,
    obstacles: await renewObstacles(notes.now.obstacles, now, () => obstaclesHere(target)),
  });
  const isDue = Math.abs(now - (notes.now.audited ?? 0)) >= walkEveryMs;
  const report = await storeInTurn(run);
  if (!isDue && notes.now.hole === undefined) return report;
  const gap = await fillGap(run);
  const { hole: _, ...rest } = notes.now;
  await notes.write({ ...rest, audited: now, ...(gap && { hole: { ...holeOf(gap), at: now } }) });
  if (gap !== undefined && target.settings.schedule !== undefined) await startBackup(run.signal);
  return report;
};

export const logsJob: ScheduledJob<ArchiveJobStatus, number, BackupOptions, LogsReport> = {
  file: archiveStatusFile,
  first: (at) => ({ v: 1, at }),
  lock: logsLock,
  everyOf: ({ logs }) => logs,
  unseen: failed,
  outlastsNotes: true,
  run: (run) => storeAndAudit(run).catch((error: unknown) => noteFailure(run, failed, error)),
};
