/** How long to wait before the next attempt. */

export interface BackoffRange {
  /** ms before the second attempt, at most. */
  readonly firstMs: number;
  /** ms that no wait exceeds. */
  readonly capMs: number;
}

/** Doubles with each attempt, which counts from 1. */
export const doublingMs = (range: BackoffRange, attempt: number): number =>
  Math.min(range.capMs, range.firstMs * 2 ** (attempt - 1));

/** Between half and all of that, so that hosts that failed together do not retry together. `random` is in [0, 1). */
export const backoffMs = (range: BackoffRange, attempt: number, random: number): number =>
  Math.round(doublingMs(range, attempt) * (0.5 + random / 2));
