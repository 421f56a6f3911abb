/** The cutover of a standby amid kills and failovers, over random histories. A failing run prints its history. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  befallCommits,
  type CommitEvent,
  type CommitHistory,
  heal,
} from '../../../support/failover/model/commits/events.ts';
import { historiesOf, one, primary } from '../../../support/failover/model/commits/histories.ts';
import { fixedSeed, inEach, times } from '../../../support/failover/model/runs.ts';
import {
  type StandbyRules,
  StandbyWorld,
  standbyRules,
} from '../../../support/failover/model/standby/world.ts';

const faults = [
  'agent dies',
  'mysqld dies',
  'host reboots',
  'host loses power',
  'host is cut off',
  'the agents switch over',
] as const;

/** The primary is lost or moved, at most `count` times. */
const histories = (count: number, among: readonly CommitEvent['kind'][] = faults) =>
  historiesOf(
    { elects: 'first' },
    ...Array.from({ length: count }, () => one(among, primary, fc.nat(15_000))),
  );

/** Each fault comes within seconds of a command, which may have been killed. Then the command is repeated until it succeeds. */
const play = (history: CommitHistory, rules?: StandbyRules): StandbyWorld => {
  const world = new StandbyWorld(history, rules);
  world.run(2_000);
  for (const event of history.events) {
    world.beginCommand();
    world.run(world.delays.number(5_000));
    if (world.delays.happens(0.3)) world.killCommand();
    befallCommits(world, event);
    world.run(event.after);
    heal(world);
  }
  world.isCalm = true;
  for (let seconds = 0; seconds < 90 && world.reported === undefined; seconds += 1) {
    world.beginCommand();
    world.run(1_000);
  }
  return world;
};

describe('the standby of the model', { timeout: 120_000 * times }, () => {
  it('cuts over after a fault, and finishes a cutover that was interrupted', async () => {
    let finished = 0;
    await inEach(histories(1), 60, (history) => {
      const world = play(history);
      finished += world.finished;
      expect(world.violations).toEqual([]);
      expect(world.reported).toBeDefined();
    });
    expect(finished).toBeGreaterThan(0);
  });

  it('has one primary, and stays cut over at the reported position, through several faults', () =>
    inEach(histories(3), 30, (history) => expect(play(history).violations).toEqual([])));

  it.each<[string, Partial<StandbyRules>, RegExp]>([
    ['the statements go on after the lease', { keepsDeadline: false }, /writable without a lease/],
    ['an order holds for any position', { heedsPosition: false }, /another position/],
    ['the cutover is no transaction', { logsCutover: false }, /standby's primary after the cutover/],
  ])('is caught if %s', async (_, broken, violation) => {
    const all = await fc.sample(histories(2, ['host is cut off']), { numRuns: 600, seed: fixedSeed });
    const isCaught = (history: CommitHistory): boolean =>
      play(history, { ...standbyRules, ...broken }).violations.some((one) => violation.test(one));
    expect(all.some(isCaught)).toBe(true);
  });
});
