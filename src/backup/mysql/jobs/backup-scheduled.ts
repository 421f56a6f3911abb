/** `agent backup now --due`, run by a timer on every host. One host makes the backup that is due; each notes what it saw. */

import type { Schedule } from '../../../model/backup.ts';
import {
  type BackupJobStatus,
  backupLock,
  backupStatusFile,
  firstNotes,
} from '../../../model/backup-status.ts';
import { OperatorError } from '../../../model/errors.ts';
import { unseen } from '../../../model/job-status.ts';
import type { BackupOptions } from '../../backups.ts';
import type { BackupReport } from '../../report/backup.ts';
import { holding, takeLock, unlessTaken } from '../../runner/job.ts';
import { isUpTo } from '../binlogs/point.ts';
import {
  type BackupCandidate,
  begunAt,
  isDue,
  publishHostState,
  type TargetObservation,
} from '../full/election.ts';
import { isUndecryptable } from '../full/key-changes.ts';
import { backupFailed, backupPostponed, begun, isResting, made } from '../full/notes.ts';
import { renewObstacles } from '../full/obstacles.ts';
import { pollBackupTarget } from '../full/poll.ts';
import { abortIfStalled, type StallWatch } from '../full/stall.ts';
import { isTooNew } from '../full/usable.ts';
import { isHeldUp, type SourceEligibility } from '../servers/source.ts';
import { makeBackup, obstaclesHere } from './backup-now.ts';
import { gapInArchive } from './binlogs-gap.ts';
import { backupEligibility } from './eligibility.ts';
import type { ScheduledJob } from './scheduled-job.ts';
import { type JobRun, noteFailure } from './scheduled-job.ts';
import { dialectHere, logKindOf, needTools, unattendedKeys } from './target.ts';

type Run = BackupOptions & JobRun<BackupJobStatus, Schedule>;

/** Makes the backup that is due. `eligibility`: the eligibility that this host published when its turn came. */
export const makeDue = async (
  run: Run,
  candidate: BackupCandidate,
  eligibility: SourceEligibility,
): Promise<BackupReport> => {
  const { target, every: schedule, notes, signal } = run;
  const { sql, settings, ctx, catalog } = target;
  const moving: StallWatch = {
    heartbeat: () => publishHostState(catalog, candidate, 'making', signal),
    isHeld: () => isHeldUp(sql, settings.server.socket, ctx),
    signal,
  };
  // The primary gets the turn only if no replica can be read.
  const more = { here: eligibility.is === 'writer', unencrypted: false };
  try {
    await notes.write({ ...notes.now, making: Date.now() });
    const report = await abortIfStalled(moving, (until, onBytes) =>
      makeBackup(target, { ...run, ...more, signal: until, onBytes }),
    );
    await notes.write(made(notes.now, report.backups[0]?.id ?? '', Date.now()));
    return report;
  } catch (error) {
    // MySQL makes one copy at a time, and a new member may have started one since this host checked.
    const isBusy = error instanceof OperatorError && error.exit === 'tempfail';
    return noteFailure(
      run,
      isBusy ? backupPostponed : (status, ...why) => backupFailed(status, schedule, ...why),
      error,
    );
  }
};

/** Whether the archive has a gap, and a backup of this server would lie beyond it. */
const wouldCloseGap = async ({ target, signal }: Run): Promise<boolean> => {
  const { settings, sql, ctx } = target;
  const gap = settings.logs === undefined ? undefined : await gapInArchive(target, signal);
  if (gap === undefined) return false;
  const { position } = await (await logKindOf(target)).read(sql, settings.server.socket, ctx);
  return position !== undefined && isUpTo(gap.missing, position);
};

/**
 * Whether a backup is needed: one is due, or the agent could not restore the newest up to now. Its key may be gone, it may be of a
 * later series, or a binary log after it may be lost.
 */
const isWanted = async (run: Run, { newest, now }: TargetObservation): Promise<boolean> =>
  isDue(run.every, newest && begunAt(newest), now) ||
  (newest !== undefined &&
    ((await isUndecryptable(newest.manifest, await unattendedKeys(run.target))) ||
      (await isTooNew(newest.manifest, run.signal)) ||
      (await wouldCloseGap(run))));

/** Undefined if no backup is due, or another host is to make it. */
const turnOf = async (run: Run) => {
  const { target, every, notes, signal } = run;
  await notes.write(begun(notes.now, every, Date.now()));
  await needTools(await dialectHere(target.settings));
  const ask = async () => (await obstaclesHere(target)).filter(({ prevents }) => prevents !== 'replay');
  await notes.write({ ...notes.now, obstacles: await renewObstacles(notes.now.obstacles, Date.now(), ask) });
  const eligibility: SourceEligibility = isResting(notes.now, every, Date.now())
    ? { is: 'idle', because: 'a backup failed on this host, so the next is left to other hosts' }
    : await backupEligibility(target);
  const candidate = { host: target.host, incarnationId: await target.incarnationId() };
  const seen = await pollBackupTarget(target.catalog, notes, candidate, eligibility, signal);
  return seen.isTurn && (await isWanted(run, seen)) ? { candidate, eligibility } : undefined;
};

export const backupJob: ScheduledJob<BackupJobStatus, Schedule, BackupOptions, BackupReport> = {
  file: backupStatusFile,
  first: firstNotes,
  lock: backupLock,
  everyOf: ({ schedule }) => schedule,
  unseen,
  run: async (run, first) => {
    // Holding the lock during the poll would refuse an operator who wants a backup now.
    first.release();
    const turn = await turnOf(run).catch((error: unknown) => noteFailure(run, unseen, error));
    const lock = turn && unlessTaken(() => takeLock(run, backupLock));
    if (turn === undefined || lock === undefined) return undefined;
    return holding(lock, () => makeDue(run, turn.candidate, turn.eligibility));
  },
};
