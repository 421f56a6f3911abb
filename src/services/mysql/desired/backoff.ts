/** Exponential backoff between failed attempts. Pure. */
import { doublingMs } from '../../../lib/backoff.ts';
import type { Facts } from '../../../model/facts.ts';

export interface Failures {
  readonly count: number;
  /** The time of the last failure, in Unix ms. */
  readonly at: number;
  readonly because: string;
}

const firstBackoffMs = 5_000;
const longestBackoffMs = 600_000;

/** ms until the next attempt. A clock that was set back does not make it longer than the pause itself. */
export const backoffLeft = (
  { count, at }: Omit<Failures, 'because'>,
  { at: now }: Pick<Facts, 'at'>,
): number => {
  if (count === 0) return 0;
  const pause = doublingMs({ firstMs: firstBackoffMs, capMs: longestBackoffMs }, count);
  return Math.min(pause, Math.max(0, at + pause - now.wall));
};
