/** Persons promote hosts, rightly and wrongly, in random histories: never are two servers open, and epochs only rise. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { known } from '../../../../src/model/reading.ts';
import { broken } from '../../../support/failover/model/broken.ts';
import { play } from '../../../support/failover/model/events.ts';
import { promotions, restarts } from '../../../support/failover/model/promotions.ts';
import { houseRules, type Rules } from '../../../support/failover/model/world.ts';
import { outcomeOf } from '../../../support/outcome.ts';

const timeout = 60_000;
const seed = 3;

describe('promotions in the model', () => {
  it(
    'never leave two servers writable, and lose nothing that an epoch began with',
    async () => {
      let opened = 0;
      await fc.assert(
        fc.property(promotions(), (history) => {
          const world = play(history);
          expect(world.violations).toEqual([]);
          const epochs = world.openings.map(({ epoch }) => epoch);
          expect(epochs).toEqual(epochs.toSorted((a, b) => a - b));
          const promoted = world.store.record.writers.filter(({ reason }) => reason === 'promote');
          if (promoted.some(({ epoch }) => epochs.includes(epoch))) opened += 1;
        }),
        { numRuns: 300 },
      );
      expect(opened).toBeGreaterThan(30);
    },
    timeout,
  );

  const anyAge: Rules = {
    ...houseRules,
    // Only the longer lease outlasts a stop and a start.
    isSlow: true,
    decide: (input) =>
      houseRules.decide(
        input.members.kind === 'known' ? { ...input, members: known(input.members.value, input.at) } : input,
      ),
  };
  it.each<[string, Rules | undefined, ReturnType<typeof promotions>]>([
    ['the fence wait is skipped', broken['lease rule: the fence wait is skipped'], promotions()],
    ['EC2’s word that a machine is stopped counts from before the claim', anyAge, restarts()],
  ])(
    'are caught when %s',
    async (_, rules, histories) => {
      const found = await outcomeOf(
        fc.property(histories, (history) => play(history, rules).violations.length === 0),
        { numRuns: 1_000, seed, endOnFailure: true },
      );
      expect(found.failed).toBe(true);
      const [history] = found.counterexample ?? [];
      expect(history && play(history).violations, 'the same history by the rules').toEqual([]);
    },
    timeout,
  );
});
