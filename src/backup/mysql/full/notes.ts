/**
 * The state that a scheduled backup run saves for the daemon and for the next run. Pure. `now` is by this host's clock, in
 * ms since 1970.
 */

import type { Schedule } from '../../../model/backup.ts';
import type { BackupJobStatus } from '../../../model/backup-status.ts';
import { firstNotes } from '../../../model/backup-status.ts';
import { isWithinRest } from '../../../model/job-status.ts';
import { backupPollMs, hostStatusTtlMs, type TargetObservation } from './election.ts';

/** The pause after a failure, ms. Other hosts get time to take over, and a full disk or link is not refilled at once. */
const restOf = ({ every }: Schedule): number => Math.max(every / 8, 2 * backupPollMs);

export const isResting = (status: BackupJobStatus, schedule: Schedule, now: number): boolean =>
  isWithinRest(status, restOf(schedule), now);

/** Records the failure and pauses this host, so that another host makes the next backup. */
export const backupFailed = (
  { making: _, ...status }: BackupJobStatus,
  schedule: Schedule,
  because: string,
  now: number,
): BackupJobStatus => ({ ...status, failed: { at: now, because }, rests: now + restOf(schedule) });

/** The server was busy with something else. This is no failure, and this host tries again at its next poll. */
export const backupPostponed = ({ making: _, ...status }: BackupJobStatus): BackupJobStatus => status;

/** A backup still marked as running when a run begins was killed, or its host was. */
export const begun = (status: BackupJobStatus, schedule: Schedule, now: number): BackupJobStatus =>
  status.making === undefined ? status : backupFailed(status, schedule, 'it was interrupted', now);

/** Converts times from the target's clock to this host's. `idle`: why this server is not backed up now. */
export const seenFrom = (
  { since, failed: last, rests, obstacles }: BackupJobStatus,
  { newest, now: there }: Pick<TargetObservation, 'newest' | 'now'>,
  idle: string | undefined,
  now: number,
): BackupJobStatus => {
  const found = newest && { id: newest.manifest.id, at: now - (there - newest.at) };
  return {
    v: 1,
    since,
    at: now,
    ...(found === undefined ? {} : { newest: found }),
    ...(last === undefined || last.at < (found?.at ?? 0) ? {} : { failed: last }),
    ...(rests === undefined ? {} : { rests }),
    ...(idle === undefined ? {} : { idle }),
    ...(obstacles && { obstacles }),
    ...(newest?.failed === undefined ? {} : { unrestorable: newest.failed }),
  };
};

/** Since when the primary has seen no replica that could be backed up. Starts again after a gap in this host's polls. */
export const aloneSince = ({ alone, at }: BackupJobStatus, now: number): number =>
  alone !== undefined && alone <= now && now - at < hostStatusTtlMs ? alone : now;

/** Whether every existing replica has had time to report. */
export const isAloneForLong = (alone: number, now: number): boolean => now - alone >= hostStatusTtlMs;

export const made = ({ since, obstacles }: BackupJobStatus, id: string, now: number): BackupJobStatus => ({
  ...firstNotes(now),
  since,
  newest: { id, at: now },
  ...(obstacles && { obstacles }),
});
