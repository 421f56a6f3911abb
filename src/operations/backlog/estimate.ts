/** Estimates how long a replica needs for its backlog, from the rate at which it has lately applied one. Pure. */
import type { ApplyProgress } from '../../model/flow-control.ts';

export interface Sample extends ApplyProgress {
  /** When this much was first seen applied, ms since boot. */
  readonly mono: number;
}

export interface Estimate {
  readonly seconds: number;
  readonly isStalled: boolean;
}

/** The rate is measured over this time, ms. */
const windowMs = 10_000;
/** An applier that has made no progress for this long waits for something, or has one very large transaction; ms. */
const stalledMs = 5_000;

/** Adds a reading. Only times with a backlog count: an applier without one shows how fast the clients write. */
export const withSample = (samples: readonly Sample[], now: Sample): readonly Sample[] => {
  const last = samples.at(-1);
  if (now.left <= 0) return [];
  if (last === undefined || now.applied < last.applied) return [now];
  if (now.applied === last.applied) return samples.with(-1, { ...now, mono: last.mono });
  return [...samples.slice(0, -1).filter(({ mono }) => now.mono - mono <= windowMs), last, now];
};

/** Nothing tells how long a transaction under way will take, so the time that it has taken is added. `mono`: of the last reading. */
export const estimateOf = (samples: readonly Sample[], mono: number): Estimate => {
  const first = samples[0];
  const last = samples.at(-1);
  if (first === undefined || last === undefined) return { seconds: 0, isStalled: false };
  const stillMs = mono - last.mono;
  const applyMs =
    first === last ? 0 : (last.left * (last.mono - first.mono)) / (last.applied - first.applied);
  return { seconds: Math.round((applyMs + stillMs) / 100) / 10, isStalled: stillMs >= stalledMs };
};

/** The longest time between two readings of an applier that advances all the time, and the shortest in which a backlog counts as growing; ms. */
const steadyMs = 2_500;

/** Whether the applier works all the time, and its backlog grows all the same. A long statement does not do that, nor a replica that was away. */
export const isFallingBehind = (samples: readonly Sample[], mono: number): boolean => {
  const steady = samples.slice(
    samples.findLastIndex((one, i) => (samples[i + 1]?.mono ?? mono) - one.mono > steadyMs) + 1,
  );
  const first = steady[0];
  const last = steady.at(-1);
  return (
    first !== undefined && last !== undefined && last.mono - first.mono >= steadyMs && last.left > first.left
  );
};
