/**
 * Who may write, over random histories: crashes, restarts, power-offs, partitions, a store that is away or behind, true,
 * late and false deaths, takeovers, leaders that die in the middle, drifting clocks and slow passes. A failing run prints
 * its seed and its history.
 */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decideRole } from '../../../../src/protocol/role/decide.ts';
import { broken, forgetfulVoters } from '../../../support/failover/model/broken.ts';
import { type History, histories, play } from '../../../support/failover/model/events.ts';
import { lookOf } from '../../../support/failover/model/look.ts';
import { houseRules, type World } from '../../../support/failover/model/world.ts';
import { outcomeOf } from '../../../support/outcome.ts';

const runs = 200;
/** Long for a machine that does something else, too. */
const timeout = 60_000;
/** Of the broken rules' histories, so that whether one is caught is no matter of luck, nor of how far the store is behind. */
const seed = 5;

/** The writer that the record names, or what a person is asked to do. */
const outcome = (world: World): string => {
  const { writer, hosts, store } = world;
  const top = store.record.writers.at(-1);
  if (writer !== undefined)
    return writer.id === top?.holder.instance ? 'recorded writer' : `${writer.id} writes, unrecorded`;
  const decisions = hosts.filter((h) => !h.terminated).map((h) => decideRole(lookOf(world, h)).kind);
  return decisions.includes('refuse') ? 'a person is asked' : `nobody writes: ${decisions.join(', ')}`;
};

describe('the model', () => {
  it.each([3, 5] as const)(
    'of %i hosts never has two servers writable, and loses nothing',
    async (count) => {
      await fc.assert(
        fc.property(histories(count), (history) => {
          expect(play(history).violations).toEqual([]);
        }),
        { numRuns: count === 3 ? runs : 80 },
      );
    },
    timeout,
  );

  it(
    'waits less where the store is read consistently, and has one server writable all the same',
    async () => {
      const rules = { ...houseRules, roleStore: 'dynamodb' } as const;
      await fc.assert(
        fc.property(histories(3), (history) => {
          expect(play(history, rules).violations).toEqual([]);
        }),
        { numRuns: runs },
      );
    },
    timeout,
  );

  it(
    'settles once faults stop: the recorded primary is writable, or an operator is asked',
    async () => {
      const outcomes: string[] = [];
      await fc.assert(
        fc.property(histories(3), (history) => {
          const world = play(history);
          world.heal();
          world.run(120_000);
          expect(world.violations).toEqual([]);
          outcomes.push(outcome(world));
          expect(outcomes.at(-1)).toMatch(/recorded writer|a person is asked/);
        }),
        { numRuns: 40 },
      );
      expect(outcomes.filter((found) => found === 'recorded writer').length).toBeGreaterThan(33);
    },
    timeout,
  );

  it('brings the replicas back to a live primary that was declared dead', () => {
    const event = { kind: 'false death', after: 1_000, who: 0, other: 0 } as const;
    const world = play({ count: 3, seed: 1, events: [event] });
    world.run(30_000);
    expect(world.arbiter.recoveries).toMatchObject([{ kind: 'master', failed: 0, ended: true }]);
    const decisions = world.hosts.map((host) => decideRole(lookOf(world, host)).kind);
    expect(decisions).toEqual(['serve', 'follow', 'follow']);
  });

  it.each([
    ...Object.entries(broken).map(([rule, rules]) => [rule, { ...rules, roleStore: 'dynamodb' }] as const),
    ['lease rule: a voter forgets that it proved a lease', forgetfulVoters] as const,
  ])(
    'catches it when broken: %s',
    async (_, rules) => {
      const isHeld = (history: History): boolean => play(history, rules).violations.length === 0;
      const found = await outcomeOf(fc.property(histories(3), isHeld), {
        numRuns: runs,
        seed,
        endOnFailure: true,
      });
      expect(found.failed, `no violation in ${runs} histories of seed ${seed}`).toBe(true);
      const [history] = found.counterexample ?? [];
      expect(history && play(history).violations, 'the same history by the rules').toEqual([]);
    },
    timeout,
  );
});
