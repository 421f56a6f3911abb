/**
 * Agents one format version apart, in each order of upgrade and in the middle of failovers: whoever meets what it cannot
 * read takes it for unknown, claims nothing and opens nothing, and loses its lease rather than prolong it (the record rule).
 */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decideRole } from '../../../../src/protocol/role/decide.ts';
import { lookOf } from '../../../support/failover/model/look.ts';
import { changes, playUpgrades, upgrade, upgrades } from '../../../support/failover/model/upgrades.ts';
import { type Change, sameVersion } from '../../../support/failover/model/versions.ts';
import { houseRules, type Rules, World } from '../../../support/failover/model/world.ts';

const timeout = 60_000;
const addition: Change = { ...sameVersion, addition: true };

/** Once the world is still. */
const ends = (world: World): string => {
  world.heal();
  world.run(120_000);
  expect(world.violations).toEqual([]);
  const top = world.store.record.writers.at(-1);
  if (world.writer !== undefined)
    return world.writer.id === top?.holder.instance ? 'one writes' : 'a stranger';
  const kinds = world.hosts.filter((h) => !h.terminated).map((h) => decideRole(lookOf(world, h)).kind);
  return kinds.includes('refuse') ? 'a person is asked' : `nobody writes: ${kinds.join(', ')}`;
};

describe('an upgrade in the middle of failovers', () => {
  it('never leaves two servers writable when the agent of a takeover’s successor hangs after its claim', () => {
    const event = (kind: 'takeover' | 'false death', after: number) => ({ kind, after, who: 0, other: 0 });
    const events = [event('takeover', 1_001), event('false death', 1_401), event('false death', 0)];
    const history = { count: 3, seed: 2_069_084_596, events } as const;
    const world = playUpgrades({ history, change: sameVersion, before: [3, 3, 0] });
    expect(world.violations).toEqual([]);
    expect(world.store.record.writers.map((entry) => entry.epoch)).toEqual([1, 2, 3]);
  });

  it(
    'never leaves two servers writable, and loses nothing, whatever the next version changes',
    async () => {
      await fc.assert(
        fc.property(upgrades(), (history) => {
          expect(playUpgrades(history).violations).toEqual([]);
        }),
        { numRuns: 150 },
      );
    },
    timeout,
  );

  it(
    'that only adds fields blocks no writes, even if it is never finished',
    async () => {
      await fc.assert(
        fc.property(upgrades(fc.constant(addition)), (history) => {
          expect(ends(playUpgrades(history))).toMatch(/one writes|a person is asked/);
        }),
        { numRuns: 25 },
      );
    },
    timeout,
  );

  it(
    'that raises a format ends with one primary once all are upgraded',
    async () => {
      await fc.assert(
        fc.property(upgrades(changes), (history) => {
          const world = playUpgrades(history);
          for (const { index } of world.hosts) upgrade(world, index);
          expect(ends(world)).toMatch(/one writes|a person is asked/);
        }),
        { numRuns: 25 },
      );
    },
    timeout,
  );

  it('leaves the old primary writable when it passes over an entry of a newer version: the model sees it', () => {
    const cutOff = { kind: 'host is cut off', who: 0, other: 0, after: 25_000 } as const;
    const change = { ...sameVersion, raisesRecord: true };
    const history = { count: 3, seed: 1, events: [cutOff, cutOff] } as const;
    const played = (rules: Rules) => playUpgrades({ history, change, before: [9, 0, 0] }, rules);
    // Where the store proves a lease.
    const rules = { ...houseRules, roleStore: 'dynamodb' } as const;
    expect(played({ ...rules, heedsNewer: false }).violations).not.toEqual([]);
    const { violations, openings } = played(rules);
    expect([violations, openings.map(({ epoch }) => epoch)]).toEqual([[], [2]]);
  });
});

/** The writer's host loses its power; `next` are upgraded before. Who writes 90 s later? */
const afterLoss = (next: readonly number[], change: Change): string => {
  const world = new World(3, 7, { ...houseRules, next: change });
  for (const index of next) upgrade(world, index);
  world.run(5_000);
  const [first] = world.hosts;
  if (first !== undefined) Object.assign(first, { powered: false, lease: undefined });
  world.run(90_000);
  expect(world.violations).toEqual([]);
  const { writer } = world;
  if (writer === undefined) return 'nobody';
  return writer.isNext ? 'next' : 'present';
};

describe('the loss of the primary while some hosts are upgraded', () => {
  const orders = [[], [0], [1], [2], [0, 1], [0, 2], [1, 2], [0, 1, 2]];
  const raised = { addition: false, raisesPeer: true, raisesRecord: true };

  it.each(orders)('is followed by one primary where fields are added only: %j', (...next) => {
    expect(afterLoss(next, addition)).not.toBe('nobody');
  });

  it.each(orders)('promotes no host whose entries the others could not read: %j', (...next) => {
    // Of the two that are left.
    const upgraded = next.filter((index) => index !== 0).length;
    expect(afterLoss(next, raised)).toBe(['present', 'nobody', 'next'][upgraded]);
  });
});
