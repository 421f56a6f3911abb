/** The roles' loop goes by what it last heard, and the cycle restarts servers beside it, over random histories. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { troubles } from '../../../support/failover/model/commits/histories.ts';
import { recovered } from '../../../support/failover/model/commits/liveness.ts';
import { type History, histories, play } from '../../../support/failover/model/events.ts';
import { fixedSeed, inEach, times } from '../../../support/failover/model/runs.ts';
import { houseRules, type Rules } from '../../../support/failover/model/world.ts';
import { outcomeOf } from '../../../support/outcome.ts';

const restarting: Rules = { ...houseRules, restarts: 'with consent', hasKeepers: true };

describe('the model with both loops', { timeout: 120_000 * times }, () => {
  it.each([
    [3, 0, 40],
    [3, 1, 30],
    [3, 2, 30],
    [5, 2, 10],
    [7, 3, 4],
  ] as const)(
    'has one primary, and restarts none, with %i hosts of which %i run 0.4.0',
    async (count, older, runs) => {
      let restarts = 0;
      await inEach(histories(count), runs, (history) => {
        const isFormer: Rules['isFormer'] = ({ index }) => (index + history.seed) % count < older;
        const world = play(history, { ...restarting, isFormer });
        restarts += world.restarts;
        expect(world.violations).toEqual([]);
      });
      expect(restarts).toBeGreaterThan(0);
    },
  );

  it.each([
    [3, 1, 20],
    [3, 2, 20],
    [5, 2, 6],
    [7, 3, 2],
  ] as const)('loses no commit with %i hosts of which %i run 0.4.0', async (count, former, runs) => {
    await inEach(troubles({ count, former }), runs, (history) => {
      const { world, commitMs, asksPerson } = recovered(history, true);
      expect(world.violations).toEqual([]);
      expect(commitMs !== undefined || asksPerson).toBe(true);
    });
  });

  it('catches a cycle that restarts without consent', async () => {
    const rules: Rules = { ...houseRules, restarts: 'as planned' };
    const isHeld = (history: History): boolean => play(history, rules).violations.length === 0;
    const found = await outcomeOf(fc.property(histories(3), isHeld), {
      numRuns: 600,
      seed: fixedSeed,
      endOnFailure: true,
    });
    expect(found.failed).toBe(true);
  });
});
