/**
 * The state that a scheduled binary log upload saves for the daemon and for the next run. Pure. `now` is by this host's
 * clock, in ms since 1970.
 */

import type { ArchiveJobStatus } from '../../../model/archive-status.ts';
import { isWithinRest } from '../../../model/job-status.ts';
import { hasAllOf, type LogsEnd } from './catalog.ts';
import { type Point, parsePoint, showPoint } from './point.ts';

/** The length of a pause. Every other host polls at least once in this time, and sees that this host is pausing. */
const restOf = (every: number): number => 3 * every;

export const isResting = (status: ArchiveJobStatus, every: number, now: number): boolean =>
  isWithinRest(status, restOf(every), now);

export const resting = (status: ArchiveJobStatus, every: number, now: number): ArchiveJobStatus => ({
  ...status,
  rests: now + restOf(every),
});

/**
 * `end`: how far the stored data goes, including the newest backup; undefined while there is no backup. `own`: the server's
 * last transaction, queried at `now` or later.
 */
export const afterLogsPoll = (
  { unbacked, ...status }: ArchiveJobStatus,
  end: LogsEnd | undefined,
  own: Point | undefined,
  now: number,
): ArchiveJobStatus => {
  const { waiting, failed: _, ...rest } = status;
  if (end === undefined) return { ...status, at: now, upTo: now, unbacked: unbacked ?? now };
  if (own === undefined || hasAllOf(end, own)) return { ...rest, at: now, upTo: now };
  const awaited = parsePoint(waiting?.position ?? '');
  if (awaited !== undefined && !hasAllOf(end, awaited)) return { ...status, at: now };
  // While other hosts store the logs, a busy server has something new at every poll.
  const upTo = awaited === undefined ? {} : { upTo: waiting?.since ?? now };
  return { ...rest, at: now, ...upTo, waiting: { position: showPoint(own), since: now } };
};

/** After a failure, there may be unstored transactions that the run could not see. */
export const failed = (status: ArchiveJobStatus, because: string, now: number): ArchiveJobStatus => ({
  ...status,
  waiting: status.waiting ?? { position: '', since: now },
  failed: { at: now, because },
});

/** Everything that the server had when the run began is stored. That may be hours ago. */
export const stored = (
  { waiting: _, failed: __, left: ___, ...status }: ArchiveJobStatus,
  hole: { readonly from: string; readonly to: string } | undefined,
  began: number,
  now: number,
): ArchiveJobStatus => ({ ...status, at: now, upTo: began, ...(hole && { hole: { ...hole, at: now } }) });
