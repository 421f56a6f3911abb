/** The first epoch over random histories: whatever is lost, late or unseen, nobody opens beside another. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { clear, type View, World } from '../../../../support/failover/world.ts';

const sizes = [3, 5] as const;
const named = (count: number): readonly string[] => Array.from({ length: count }, (_, i) => `i-${i + 1}`);

type Event =
  | { readonly kind: 'turn'; readonly who: number; readonly view: View }
  | { readonly kind: 'restart' | 'lose'; readonly who: number };

const views: fc.Arbitrary<View> = fc.record({
  silent: fc.uniqueArray(fc.nat(4), { maxLength: 3 }),
  behind: fc.oneof({ weight: 3, arbitrary: fc.constant(0) }, fc.nat(3)),
  goneUnseen: fc.boolean(),
  effects: fc.oneof({ weight: 4, arbitrary: fc.constant(9) }, fc.nat(1)),
});

const events = (mayLose: boolean): fc.Arbitrary<Event> => {
  const who = fc.nat(4);
  const turn = fc.record({
    kind: fc.constant('turn' as const),
    who,
    view: fc.oneof({ weight: 2, arbitrary: fc.constant(clear) }, views),
  });
  const restart = fc.record({ kind: fc.constant('restart' as const), who });
  const lose = fc.record({ kind: fc.constant('lose' as const), who });
  return fc.oneof(
    { weight: 20, arbitrary: turn },
    { weight: 1, arbitrary: restart },
    ...(mayLose ? [{ weight: 1, arbitrary: lose }] : []),
  );
};

const play = (world: World, history: readonly Event[], check: () => void): void => {
  for (const event of history) {
    const who = event.who % world.agents.length;
    if (event.kind === 'turn') world.turn(who, event.view);
    if (event.kind === 'restart') world.restartServer(who);
    // A cluster that lost its majority before it held data is made anew, not repaired.
    if (event.kind === 'lose' && world.agents.filter((a) => a.gone).length === 0) world.lose(who);
    check();
  }
};

/** Nothing happens but turns with a clear view. */
const calm = (world: World): void => {
  for (let round = 0; round < 30; round += 1) world.agents.forEach((_, i) => void world.turn(i, clear));
};

/** Clear turns until the store holds the key. */
const until = (world: World, key: string): void => {
  for (let round = 0; round < 30 && !world.store.some((e) => e.key === key); round += 1) {
    world.agents.forEach((_, i) => void world.turn(i, clear));
  }
  expect(world.store.map((e) => e.key)).toContain(key);
};

const size = fc.constantFrom(...sizes);

describe('the first epoch', () => {
  it('is activated by one server only, however often and whatever agents see late or not at all', async () => {
    await fc.assert(
      fc.property(size, fc.array(events(true), { maxLength: 120 }), (count, history) => {
        const world = new World(named(count));
        play(world, history, () => expect(world.openNow.length).toBeLessThanOrEqual(1));
        calm(world);
        expect(world.openNow.length).toBeLessThanOrEqual(1);
        expect(new Set(world.openings.map((o) => o.id)).size).toBeLessThanOrEqual(1);
      }),
      { numRuns: 500 },
    );
  });

  it('ends with one primary and all others as its replicas, once faults stop and no host was lost', async () => {
    await fc.assert(
      fc.property(size, fc.array(events(false), { maxLength: 60 }), (count, history) => {
        const world = new World(named(count));
        play(world, history, () => undefined);
        calm(world);
        expect(world.openNow).toEqual(['i-1']);
        const others = world.agents.slice(1).map((_, i) => world.turn(i + 1, clear)?.kind);
        expect(new Set(others)).toEqual(new Set(['follow']));
      }),
      { numRuns: 80 },
    );
  });

  it('goes to the next server when the claimant is lost before its activation', () => {
    for (const turns of [0, 1, 2]) {
      const world = new World(named(3));
      until(world, 'writer/1');
      for (let i = 0; i < turns; i += 1) world.turn(1, clear);
      world.lose(0);
      calm(world);
      const opened = world.store.map((e) => e.key).filter((key) => key.startsWith('opened/'));
      expect({ opened, open: world.openNow }).toEqual({ opened: ['opened/2'], open: ['i-2'] });
    }
  });

  it('is not repeated when the claimant is lost after its opened entry, because it may have written', () => {
    const world = new World(named(3));
    until(world, 'opened/1');
    world.lose(0);
    calm(world);
    expect(world.store.map((e) => e.key).filter((key) => key.startsWith('writer/'))).toEqual(['writer/1']);
    expect(world.openNow).toEqual([]);
  });

  it('is not claimed while one voter is away', () => {
    const world = new World(named(3));
    for (let round = 0; round < 20; round += 1) {
      world.turn(0, { ...clear, silent: [2] });
      world.turn(1, { ...clear, silent: [2] });
    }
    expect(world.store.map((e) => e.key)).toEqual(['voters/1']);
  });
});
