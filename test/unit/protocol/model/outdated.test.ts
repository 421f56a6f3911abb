/** An agent that has to be upgraded joins a cluster with the present defaults, over random histories. A failing run prints its history. */
import { describe, expect, it } from 'vitest';
import { singleLosses, troubles } from '../../../support/failover/model/commits/histories.ts';
import { recovered } from '../../../support/failover/model/commits/liveness.ts';
import { inEach, times } from '../../../support/failover/model/runs.ts';

const setting = { count: 3, elects: 'first', outdated: 1 } as const;

describe('the model with an outdated agent', { timeout: 120_000 * times }, () => {
  it.each(['mariadb', 'postgresql'] as const)(
    'never makes its %s server writable after a loss',
    async (dialect) => {
      let claims = 0;
      await inEach(singleLosses({ ...setting, dialect }), 20, (history) => {
        const { world, commitMs, followMs } = recovered(history, false);
        expect({ violations: world.violations, lost: world.books.lost }).toEqual({
          violations: [],
          lost: [],
        });
        expect(world.openings.map(({ id }) => id)).not.toContain('i-2');
        expect(commitMs).toBeLessThanOrEqual(20_000);
        expect(followMs).toBeLessThanOrEqual(30_000);
        claims += world.store.record.writers.filter(({ holder }) => holder.instance === 'i-2').length;
      });
      expect(claims).toBeGreaterThan(0);
    },
  );

  it.each([
    ['three hosts', troubles(setting), 30],
    ['three hosts and Orchestrator', troubles({ count: 3, goingFirst: 3, outdated: 1 }), 15],
    ['five hosts', troubles({ ...setting, count: 5 }), 6],
  ])('loses no commit and has one primary, with %s', async (_, all, runs) => {
    await inEach(all, runs, (history) => {
      const { world, commitMs, asksPerson } = recovered(history, true);
      expect(world.violations).toEqual([]);
      expect(commitMs !== undefined || asksPerson).toBe(true);
    });
  });
});
