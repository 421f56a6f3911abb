/** How many random histories a test plays, and which. */
import fc from 'fast-check';

/** HOSTKEEL_MODEL_SEED tries other histories, and HOSTKEEL_MODEL_TIMES that many times as many. */
export const seed = Number(process.env['HOSTKEEL_MODEL_SEED'] ?? 1);
export const times = Number(process.env['HOSTKEEL_MODEL_TIMES'] ?? 1);

export const inEach = <T>(all: fc.Arbitrary<T>, runs: number, check: (history: T) => void): void =>
  fc.assert(
    fc.property(all, (history) => void check(history)),
    { numRuns: runs * times, seed, endOnFailure: true },
  );
