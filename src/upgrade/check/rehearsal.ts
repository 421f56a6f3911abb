/** What the rehearsals of both databases share. */
import type { Phase } from './report.ts';

export interface CheckRequest {
  readonly to: string | undefined;
  readonly scratch: string | undefined;
  readonly doing: (words: string) => void;
}

/** Room for the packages, unpacked too, and for a server without data. */
export const programBytes = 2 ** 30;

/** Ends a phase; without a name, one that is not reported. */
export type Lap = (phase?: Phase) => void;

export const stopwatch = () => {
  const tookMs: { [phase in Phase]?: number } = {};
  let since = performance.now();
  const lap: Lap = (phase) => {
    if (phase !== undefined) tookMs[phase] = Math.round(performance.now() - since);
    since = performance.now();
  };
  return { tookMs, lap };
};
