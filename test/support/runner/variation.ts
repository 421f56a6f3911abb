/**
 * Variations: slow scenarios whose mechanism another test of the default run holds. `npm test -- all` runs them, and so does
 * `--variations` beside the name of a suite. Each says in a comment which test that is.
 */
import { it } from 'vitest';
import { withVariations } from './suites.ts';

/** In the place of `it`. A file that has nothing else is named `*.variation.test.ts` instead. */
export const variation = (name: string, test: () => Promise<void>, timeoutMs: number): void => {
  if (withVariations) it(name, test, timeoutMs);
};

/** The rows of a table that run: those that `isVariation` names only with the variations. */
export const rowsOf = <T>(rows: readonly T[], isVariation: (row: T) => boolean): readonly T[] =>
  rows.filter((row) => withVariations || !isVariation(row));
