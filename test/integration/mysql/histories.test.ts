/** A few of the histories that `npm run soak -- restores` plays by the hundred. */
import { expect, it } from 'vitest';
import { playHistory } from '../../support/histories/play.ts';

it.for([
  ['mariadb', 1],
  ['mariadb', 2],
  // Its binary logs are compressed, have XA transactions, and no checksums.
  ['mysql', 1],
] as const)(
  '%s is restored as it was at a moment of history %i',
  { timeout: 600_000 },
  async ([dialect, seed]) => {
    const { faults, log, compared } = await playHistory(dialect, seed);
    expect(faults, log.join('\n')).toEqual([]);
    expect(compared).toBeGreaterThan(20);
  },
);
