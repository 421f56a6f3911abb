/**
 * While a majority lives there is a primary within seconds, over random histories, with any behaviour of Orchestrator and without
 * it. A failing run prints its history.
 */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { preparingMs } from '../../../../src/protocol/durability/announcement.ts';
import type { CommitHistory } from '../../../support/failover/model/commits/events.ts';
import {
  amidSwitchovers,
  singleLosses,
  troubles,
} from '../../../support/failover/model/commits/histories.ts';
import { recovered, withFailingArbiter } from '../../../support/failover/model/commits/liveness.ts';
import { histories, play } from '../../../support/failover/model/events.ts';
import { fixedSeed, inEach, times } from '../../../support/failover/model/runs.ts';
import { houseRules } from '../../../support/failover/model/world.ts';

type Histories = fc.Arbitrary<CommitHistory>;

const bound = { commitMs: 20_000, followMs: 30_000 };

describe('the model', { timeout: 120_000 * times }, () => {
  it.each<[string, Histories]>([
    ['without Orchestrator', singleLosses({ count: 3, elects: 'first' })],
    ['of five hosts without Orchestrator', singleLosses({ count: 5, elects: 'first' })],
    ['whose Orchestrator fails', withFailingArbiter(singleLosses({ count: 3 }))],
  ])('%s loses one host for good, and commits again within the bound', async (_, all) => {
    await inEach(all, 30, (history) => {
      const { world, commitMs, followMs } = recovered(history, false);
      expect({ violations: world.violations, lost: world.books.lost }).toEqual({ violations: [], lost: [] });
      expect(commitMs).toBeLessThanOrEqual(bound.commitMs + (history.count > 3 ? preparingMs : 0));
      expect(followMs).toBeLessThanOrEqual(bound.followMs);
    });
  });

  it.each<[string, Histories]>([
    ['without Orchestrator', troubles({ count: 3, elects: 'first' })],
    ['with Orchestrator', troubles({ count: 3, noTakeovers: true })],
    ['whose Orchestrator fails', withFailingArbiter(troubles({ count: 3, noTakeovers: true }))],
  ])(
    '%s commits again within the bound once any faults stop, or says why an operator is needed',
    async (_, all) => {
      let count = 0;
      let inTime = 0;
      await inEach(all, 60, (history) => {
        const { world, commitMs, followMs, longWaitMs, asksPerson } = recovered(history, true);
        expect(world.violations).toEqual([]);
        count += 1;
        if (asksPerson) return;
        expect(commitMs).toBeLessThanOrEqual(bound.commitMs + longWaitMs);
        expect(followMs).toBeLessThanOrEqual(bound.followMs + longWaitMs);
        if (commitMs !== undefined && commitMs <= bound.commitMs) inTime += 1;
      });
      expect(inTime / count).toBeGreaterThan(0.8);
    },
  );

  it('loses nothing while Orchestrator may still have its right, however it fails', async () => {
    await inEach(withFailingArbiter(troubles({ count: 3 })), 40, (history) =>
      expect(recovered(history, true).world.violations).toEqual([]),
    );
  });

  it.each<[string, Histories]>([
    ['works', troubles({ count: 3 })],
    ['fails', withFailingArbiter(troubles({ count: 3 }))],
    ['alone replaces a lost primary', troubles({ count: 3, elects: 'never' })],
  ])('loses nothing in switchovers by the agents while Orchestrator %s', async (_, all) => {
    await inEach(amidSwitchovers(all), 30, (history) =>
      expect(recovered(history, true).world.violations).toEqual([]),
    );
  });

  it('never has two servers writable without Orchestrator', async () => {
    await inEach(histories(3), 80, (history) =>
      expect(play(history, { ...houseRules, elects: 'first' }).violations).toEqual([]),
    );
  });

  it('finds that a cluster stays without a primary if only a failing Orchestrator may replace it', async () => {
    const all = await fc.sample(withFailingArbiter(singleLosses({ count: 3, elects: 'never' })), {
      numRuns: 30,
      seed: fixedSeed,
    });
    expect(all.some((history) => recovered(history, false).commitMs === undefined)).toBe(true);
  });
});
