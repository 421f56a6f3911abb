/** Agents that do not wait for Orchestrator race with its recoveries, over random histories. A failing run prints its history. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { CommitHistory } from '../../../support/failover/model/commits/events.ts';
import {
  historiesOf,
  one,
  primary,
  singleLosses,
  troubles,
} from '../../../support/failover/model/commits/histories.ts';
import { recovered, withFailingArbiter } from '../../../support/failover/model/commits/liveness.ts';
import { histories, play } from '../../../support/failover/model/events.ts';
import { inEach, times } from '../../../support/failover/model/runs.ts';
import { houseRules } from '../../../support/failover/model/world.ts';

describe('the model, where the agents go first,', { timeout: 120_000 * times }, () => {
  it.each<[string, fc.Arbitrary<CommitHistory>, number]>([
    ['three hosts', troubles({ count: 3, goingFirst: 3 }), 40],
    ['five hosts', troubles({ count: 5, goingFirst: 5 }), 8],
    ['seven hosts', troubles({ count: 7, goingFirst: 7 }), 3],
    ['three hosts, of which one waits for Orchestrator', troubles({ count: 3, goingFirst: 2 }), 15],
    ['three hosts and a failing Orchestrator', withFailingArbiter(troubles({ count: 3, goingFirst: 3 })), 15],
  ])('loses no commit and has one primary, with %s', async (_, all, runs) => {
    await inEach(all, runs, (history) => {
      const { world, commitMs, asksPerson } = recovered(history, true);
      expect(world.violations).toEqual([]);
      expect(commitMs !== undefined || asksPerson).toBe(true);
    });
  });

  it('never has two servers writable', async () => {
    await inEach(histories(3), 40, (history) =>
      expect(play(history, { ...houseRules, goesFirst: () => true }).violations).toEqual([]),
    );
  });

  it('has both replicas back within the bound after the loss of any host', async () => {
    await inEach(singleLosses({ count: 3, goingFirst: 3 }), 20, (history) => {
      const { world, commitMs, followMs } = recovered(history, false);
      expect({ violations: world.violations, lost: world.books.lost }).toEqual({ violations: [], lost: [] });
      expect(commitMs).toBeLessThanOrEqual(20_000);
      expect(followMs).toBeLessThanOrEqual(30_000);
    });
  });

  it.each([
    ['sooner than 11 s if all go first', 3, true],
    ['later if one does not', 1, false],
  ])(
    'commits again after the loss of the primary %s, while Orchestrator does nothing',
    async (_, goingFirst, isSooner) => {
      const now = fc.constant(0);
      const events = [one(['Orchestrator does nothing'], now, now), one(['host loses power'], primary, now)];
      await inEach(historiesOf({ goingFirst, roleStore: 'ssm' }, ...events), 5, (history) =>
        expect((recovered(history, false).commitMs ?? Number.NaN) < 11_000).toBe(isSooner),
      );
    },
  );
});
