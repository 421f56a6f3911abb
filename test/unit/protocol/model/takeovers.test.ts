/** Takeovers that people start in Orchestrator, during an upgrade from 0.6.0 and after it. A failing run prints its history. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { chains } from '../../../support/failover/model/commits/histories.ts';
import { calm, recovered } from '../../../support/failover/model/commits/liveness.ts';
import { fixedSeed, inEach, times } from '../../../support/failover/model/runs.ts';
import {
  playUpgrade,
  rightRules,
  type UpgradedWorld,
  upgrades,
} from '../../../support/failover/model/takeovers.ts';
import { outcomeOf } from '../../../support/outcome.ts';

const isRecorded = ({ store }: UpgradedWorld): boolean =>
  store.record.writers.some(({ noTakeovers }) => noTakeovers);

const isRecordedEarly = (world: UpgradedWorld): boolean =>
  isRecorded(world) && world.rights.some(({ isUpgraded, inSession }) => !isUpgraded || inSession);

const hadTwoWritable = ({ violations }: UpgradedWorld): boolean =>
  violations.some((one) => /are open/.test(one));

describe('the model with agents of 0.6.0 among the new ones', { timeout: 120_000 * times }, () => {
  it('never has two servers writable, and records that the right is gone only once it is', async () => {
    const seen = { recorded: 0, takeovers: 0 };
    await inEach(upgrades, 50, (history) => {
      const world = playUpgrade(history);
      expect([world.violations, isRecordedEarly(world)]).toEqual([[], false]);
      seen.recorded += Number(isRecorded(world));
      seen.takeovers += world.arbiter.recoveries.filter(({ kind }) => kind === 'takeover').length;
    });
    expect(Math.min(seen.recorded, seen.takeovers)).toBeGreaterThan(0);
  });

  it.each([
    ['two writable servers if older sessions go on', { endsSessions: false }, hadTwoWritable],
    ['a claim that is too early if an agent of 0.6.0 counts', { waitsForUpgrades: false }, isRecordedEarly],
  ])('finds %s', async (_, change, isCaught) => {
    const found = await outcomeOf(
      fc.property(upgrades, (history) => !isCaught(playUpgrade(history, { ...rightRules, ...change }))),
      { numRuns: 400, seed: fixedSeed, endOnFailure: true },
    );
    expect(found.failed).toBe(true);
    const [history] = found.counterexample ?? [];
    expect(history && isCaught(playUpgrade(history)), 'the same history by the rules').toBe(false);
  });
});

describe("a vetoed takeover's chain", { timeout: 120_000 * times }, () => {
  it.each(['lossless', 'async'] as const)('delays no election after a %s epoch', async (durability) => {
    await inEach(chains({ noTakeovers: true, goingFirst: 3, durability }), 20, (history) => {
      const { world, commitMs, longWaitMs } = recovered(history, false, calm);
      expect({ violations: world.violations, longWaitMs }).toEqual({ violations: [], longWaitMs: 0 });
      expect(commitMs).toBeLessThanOrEqual(20_000);
    });
  });
});
