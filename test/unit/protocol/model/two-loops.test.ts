/** The roles' loop goes by what it last heard, and the cycle restarts servers beside it, over random histories. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type History, histories, play } from '../../../support/failover/model/events.ts';
import { fixedSeed, inEach, times } from '../../../support/failover/model/runs.ts';
import { houseRules, type Rules } from '../../../support/failover/model/world.ts';
import { outcomeOf } from '../../../support/outcome.ts';

const restarting: Rules = { ...houseRules, restarts: 'with consent', hasKeepers: true };

describe('the model with both loops', { timeout: 120_000 * times }, () => {
  it.each([
    [3, 60],
    [5, 10],
    [7, 4],
  ] as const)('has one primary, and restarts none, with %i hosts', async (count, runs) => {
    let restarts = 0;
    await inEach(histories(count), runs, (history) => {
      const world = play(history, restarting);
      restarts += world.restarts;
      expect(world.violations).toEqual([]);
    });
    expect(restarts).toBeGreaterThan(0);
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
