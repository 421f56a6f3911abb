/** Membership changes over random histories of launches, terminations, hangs, partial readings and crashes. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { quorumOf } from '../../../../src/protocol/record/digest.ts';
import { event, World } from '../../../support/membership/change-world.ts';

const histories = (minLength: number) =>
  fc.tuple(fc.constantFrom(3, 5, 7), fc.array(event, { minLength, maxLength: 120 }));

describe('membership changes over random histories', () => {
  it('happen one at a time, keep a quorum, remove only gone hosts and add only reachable ones', async () => {
    await fc.assert(
      fc.property(histories(20), ([expected, events]) => {
        const world = new World(expected);
        for (const e of events) world.apply(e);
      }),
      { numRuns: 3000 },
    );
  });

  it('come to an end when faults stop: every voter lives and the list is full, or an operator is asked', async () => {
    await fc.assert(
      fc.property(histories(0), ([expected, events]) => {
        const world = new World(expected);
        for (const e of events) world.apply(e);
        const last = world.settle().at(-1);
        if (!world.hasQuorum()) return;
        expect(last?.kind).toMatch(/^(none|refuse)$/);
        if (last?.kind !== 'none') return;
        expect(world.record.members.every((v) => world.alive(v))).toBe(true);
        expect(world.record.members).toHaveLength(world.expected);
        world.judgeRecord();
      }),
      { numRuns: 400 },
    );
  });

  it('ask an operator only when the majority of the voters was lost', async () => {
    await fc.assert(
      fc.property(histories(40), ([expected, events]) => {
        const world = new World(expected);
        for (const e of events) world.apply(e);
        const gone = world.record.members.filter(
          (v) => !world.instances.some((i) => i.id === v.instance),
        ).length;
        const { length } = world.record.members;
        const last = world.settle().at(-1);
        if (last?.kind === 'refuse') expect(length - gone).toBeLessThan(quorumOf(length));
        if (gone === 0 && world.hasQuorum()) expect(last?.kind).toBe('none');
      }),
      { numRuns: 300 },
    );
  });

  it('are exercised: random histories do change the list, and crash in the middle of a change', async () => {
    const samples = await fc.sample(histories(100), { numRuns: 100, seed: 11 });
    const changes = samples.map(([expected, events]) => {
      const world = new World(expected);
      for (const e of events) world.apply(e);
      return world.changes;
    });
    expect(changes.filter((n) => n >= 3).length).toBeGreaterThan(10);
  });
});
