/** How many random histories a test plays, and which. */
import * as fc from 'fast-check';

/** HOSTKEEL_MODEL_TIMES plays that many times as many histories. HOSTKEEL_SEED plays others (../../seed.ts). */
export const times = Number(process.env['HOSTKEEL_MODEL_TIMES'] ?? 1);

/** For histories that have to catch a broken rule: whether they do is no matter of luck. */
export const fixedSeed = 1;

export const inEach = <T>(all: fc.Arbitrary<T>, runs: number, check: (history: T) => void): Promise<void> =>
  fc.assert(
    fc.property(all, (history) => void check(history)),
    { numRuns: runs * times, endOnFailure: true },
  );
