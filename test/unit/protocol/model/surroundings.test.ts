/** What surrounds the writer changes before hosts are lost: one server writes all the same, and it takes a rule for each. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type History, play } from '../../../support/failover/model/events.ts';
import { type Held, type SurroundingKind, surrounded } from '../../../support/failover/model/surroundings.ts';
import { houseRules } from '../../../support/failover/model/world.ts';
import { outcomeOf } from '../../../support/outcome.ts';

const timeout = 60_000;
const seed = 3;

describe.each<[SurroundingKind, keyof Held]>([
  ['service is forgotten', 'unmentioned'],
  ['a file opens the server', 'boot'],
  ['guards are missing', 'guards'],
  ['store stands still', 'strongReads'],
])('a primary: %s', (kind, rule) => {
  it(
    'never has another writable server beside it',
    async () => {
      await fc.assert(
        fc.property(surrounded(kind), (history) => {
          expect(play(history).violations).toEqual([]);
        }),
        { numRuns: 40 },
      );
    },
    timeout,
  );

  it(
    `has one without the rule "${rule}"`,
    async () => {
      const rules = { ...houseRules, held: { ...houseRules.held, [rule]: false } };
      const isHeld = (history: History): boolean =>
        !play(history, rules).violations.some((text) => text.endsWith('are open'));
      const found = await outcomeOf(fc.property(surrounded(kind), isHeld), {
        numRuns: 200,
        seed,
        endOnFailure: true,
      });
      expect(found.failed, `no violation in 200 histories of seed ${seed}`).toBe(true);
      const [history] = found.counterexample ?? [];
      expect(history && play(history).violations, 'the same history by the rules').toEqual([]);
    },
    timeout,
  );
});
