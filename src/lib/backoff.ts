/** How long to wait before the next attempt. */

export interface BackoffRange {
  /** ms before the second attempt, at most. */
  readonly firstMs: number;
  /** ms that no wait exceeds. */
  readonly capMs: number;
}

/**
 * Exponential, with jitter between half and all of the delay, so that hosts that failed together do not retry together.
 * `attempt` counts from 1; `random` is in [0, 1).
 */
export const backoffMs = (range: BackoffRange, attempt: number, random: number): number =>
  Math.round(Math.min(range.capMs, range.firstMs * 2 ** (attempt - 1)) * (0.5 + random / 2));
