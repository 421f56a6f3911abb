/**
 * The state that a scheduled verification (a test restore) saves for the daemon and for the next run. Pure. `now` is by this host's
 * clock, in ms since 1970.
 */
import { isWithinRest } from '../../../model/job-status.ts';
import type { VerificationJobStatus } from '../../../model/verification-status.ts';
import type { SharedVerifyState } from './verify-election.ts';

/** The pause after a failure, ms. Every other host gets at least one poll in which to take over. */
const restMs = 24 * 3_600_000;

export const firstVerifyNotes = (now: number): VerificationJobStatus => ({ v: 1, since: now, at: now });

export const isResting = (status: VerificationJobStatus, now: number): boolean =>
  isWithinRest(status, restMs, now);

/** Postpones the verification to a later poll. This is not a failure. */
export const verifyPostponed = ({ proving: _, ...status }: VerificationJobStatus): VerificationJobStatus =>
  status;

/** Records the failure and pauses this host, so that another host runs the next verification. */
export const verifyFailed = (
  status: VerificationJobStatus,
  because: string,
  now: number,
  isUnfit = false,
): VerificationJobStatus => ({
  ...verifyPostponed(status),
  failed: { id: status.proving?.id ?? '', at: now, because, ...(isUnfit && { isUnfit }) },
  rests: now + restMs,
});

/** A verification still marked as running when a run begins was killed, or its host was. */
export const interrupted = (status: VerificationJobStatus, now: number): VerificationJobStatus =>
  status.proving === undefined ? status : verifyFailed(status, 'it was interrupted', now);

/** Converts times from the target's clock to this host's. `idle`: why this host runs no verification. */
export const afterVerifyPoll = (
  { since, failed, rests }: VerificationJobStatus,
  { wanted, proved: last }: SharedVerifyState,
  there: number,
  idle: string | undefined,
  now: number,
): VerificationJobStatus => {
  const here = (at: number): number => now - Math.max(0, there - at);
  const proved = last && { id: last.id, at: here(last.at) };
  const isFixed = failed !== undefined && failed.at <= (proved?.at ?? 0);
  return {
    v: 1,
    since: wanted === undefined ? since : here(wanted),
    at: now,
    ...(proved && { proved }),
    ...(failed && !isFixed && { failed }),
    ...(rests === undefined || isFixed ? {} : { rests }),
    ...(idle === undefined ? {} : { idle }),
  };
};

export const verifiedHere = (
  status: VerificationJobStatus,
  id: string,
  now: number,
): VerificationJobStatus => ({
  v: 1,
  since: status.since,
  at: now,
  proved: { id, at: now },
});
