/**
 * Tracks how long the member list has been unchanged. Only time between two complete readings with the same digest counts. A
 * failed reading does not reset the count. But its gap is never counted, because the list may have changed and changed back.
 */
import type { Stability } from '../../model/facts.ts';
import type { MemberList } from '../../model/membership.ts';
import type { Reading } from '../../model/reading.ts';
import type { Instant } from '../../model/time.ts';
import { digest } from '../../protocol/record/digest.ts';

export interface StabilityTrack extends Stability {
  /** Monotonic ms of the last complete reading; absent if a later reading failed. */
  readonly sinceMono?: number;
}

export const newStability: StabilityTrack = { digest: '', stableForMs: 0 };

/**
 * Adds a reading. The time at which it was taken counts, so passing the same one twice adds nothing. A reading that seems
 * newer than `at` is from an earlier boot, and counts as taken now.
 */
export const trackStability = (
  previous: StabilityTrack,
  reading: Reading<MemberList>,
  at: Instant,
): StabilityTrack => {
  if (reading.kind === 'unknown') return { digest: previous.digest, stableForMs: previous.stableForMs };
  const taken = Math.min(reading.at.mono, at.mono);
  const now = digest(reading.value);
  if (now !== previous.digest) return { digest: now, stableForMs: 0, sinceMono: taken };
  const added = previous.sinceMono === undefined ? 0 : Math.max(0, taken - previous.sinceMono);
  const sinceMono = Math.max(taken, previous.sinceMono ?? taken);
  return { digest: now, stableForMs: previous.stableForMs + added, sinceMono };
};

/** The stability reported to others, as of the last complete reading. Time since then proves nothing: `now` is ignored. */
export const stabilityOf = (track: StabilityTrack, _now?: Instant): Stability => ({
  digest: track.digest,
  stableForMs: track.stableForMs,
});
