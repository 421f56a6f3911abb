/** Random histories of claims, crashes, losses and replacements: what must never happen to a slot. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { holdersOf } from '../../../../src/cluster/slots/claim.ts';
import { decideSlot } from '../../../../src/cluster/slots/decide.ts';
import type { SlotDecision } from '../../../../src/cluster/slots/view.ts';
import type { Member } from '../../../../src/model/membership.ts';
import { known } from '../../../../src/model/reading.ts';
import type { SlotEntry } from '../../../../src/model/roles.ts';
import { decodeRecord, encode } from '../../../../src/protocol/record/entries.ts';
import { instant, list, member, voters } from '../../../support/membership/build.ts';

const founders = voters([1, 2, 3]);

interface Host {
  readonly number: number;
  volume: { id: string; instance?: string; claimed?: { slot: number; epoch: number }; used: boolean };
  gone: boolean;
}

class World {
  readonly hosts: Host[] = [1, 2, 3].map((number) => ({
    number,
    volume: { id: `vol-${number}`, used: false },
    gone: false,
  }));
  /** Every state that the store ever had: a reading may be old. */
  readonly states: ReadonlyMap<string, string>[] = [new Map()];
  #volumes = 3;

  get store(): ReadonlyMap<string, string> {
    return this.states.at(-1) ?? new Map();
  }

  record(age = 0) {
    const state = this.states.at(-1 - Math.min(age, this.states.length - 1)) ?? new Map<string, string>();
    return decodeRecord([...state].map(([key, value]) => ({ key, value })));
  }

  members(): readonly Member[] {
    return this.hosts.map(({ number, gone }) => member(number, gone ? { lifecycle: 'gone' } : {}));
  }

  decide(host: Host, age: number, serving: boolean): SlotDecision {
    const self = `i-${host.number}`;
    return decideSlot({
      service: 'zk',
      at: instant(0),
      self: { instance: self, address: `10.0.0.${host.number}` },
      volume: { ...host.volume, instance: host.volume.instance ?? self },
      founders,
      roles: known(this.record(age), instant(0)),
      members: known(list(this.members()), instant(0)),
      serving: serving ? this.hosts.filter((h) => !h.gone).map((h) => `i-${h.number}`) : [],
      wanted: 3,
      added: [],
      settled: false,
    });
  }

  /** Create-only; answers the entry when it came to be. */
  create(entry: SlotEntry): SlotEntry | undefined {
    const { key, value } = encode.slot(entry);
    if (this.store.has(key)) return undefined;
    this.states.push(new Map([...this.store, [key, value]]));
    return entry;
  }

  blank(): Host['volume'] {
    this.#volumes += 1;
    return { id: `vol-new-${this.#volumes}`, used: false };
  }
}

type Event =
  | {
      readonly kind: 'pass';
      readonly host: number;
      readonly age: number;
      readonly serving: boolean;
      readonly crash: boolean;
    }
  | { readonly kind: 'lose' | 'return' | 'wipe' | 'move'; readonly host: number; readonly to: number }
  | { readonly kind: 'join' };

const number = fc.nat({ max: 5 });
const seldom = fc.nat({ max: 4 }).map((n) => n === 0);
const events: fc.Arbitrary<readonly Event[]> = fc.array(
  fc.oneof(
    {
      weight: 8,
      arbitrary: fc.record({
        kind: fc.constant('pass' as const),
        host: number,
        age: fc.oneof(fc.constant(0), fc.nat({ max: 4 })),
        serving: seldom.map((no) => !no),
        crash: seldom,
      }),
    },
    {
      weight: 2,
      arbitrary: fc.record({
        kind: fc.constantFrom('lose' as const, 'return' as const, 'wipe' as const, 'move' as const),
        host: number,
        to: number,
      }),
    },
    { weight: 2, arbitrary: fc.constant({ kind: 'join' as const }) },
  ),
  { minLength: 12, maxLength: 50, size: 'max' },
);

/** Claims, dies before its data knows, and the data goes to a host whose reading is older. */
const crashedAndMoved: readonly Event[] = [
  { kind: 'pass', host: 1, age: 0, serving: false, crash: false },
  { kind: 'move', host: 1, to: 0 },
  { kind: 'pass', host: 0, age: 1, serving: false, crash: false },
];

/** One pass of a host: what it claims is on its data first, and in the store unless it died before. */
const pass = (world: World, host: Host, event: Extract<Event, { kind: 'pass' }>): void => {
  const decision = world.decide(host, event.age, event.serving);
  if (decision.kind === 'held') host.volume = { ...host.volume, used: true };
  if (decision.kind !== 'claim') return;
  const { slot, epoch, instance } = decision.entry;
  host.volume = { ...host.volume, instance, claimed: { slot, epoch } };
  if (event.crash) return;
  const holders = holdersOf(world.record(), 'zk');
  const before = holders.get(decision.entry.slot);
  const created = world.create(decision.entry);
  // Servers run once each slot has a holder: from then on empty data may be lost data.
  if (created?.founding) expect(holders.size, 'no server ran yet').toBeLessThan(founders.members.length);
  if (created === undefined || before === undefined) return;
  const holder = world.hosts.find((h) => `i-${h.number}` === before.instance);
  expect(holder?.gone === true || before.instance === created.instance, 'the holder before is gone').toBe(
    true,
  );
};

const happen = (world: World, event: Event): void => {
  if (event.kind === 'join') {
    if (world.hosts.length < 6)
      world.hosts.push({ number: world.hosts.length + 1, volume: world.blank(), gone: false });
    return;
  }
  const host = world.hosts[event.host];
  if (host === undefined) return;
  if (event.kind === 'pass') pass(world, host, event);
  if (event.kind === 'lose') host.gone = true;
  if (event.kind === 'return') host.gone = false;
  if (event.kind === 'wipe') host.volume = world.blank();
  const other = event.kind === 'move' ? world.hosts[event.to] : undefined;
  // A volume is attached to one machine at a time; what it leaves behind has a blank one.
  if (other !== undefined && other !== host) {
    other.volume = host.volume;
    host.volume = world.blank();
  }
};

const holdNow = (world: World): readonly SlotEntry[] =>
  world.hosts.flatMap((host) => {
    const decision = world.decide(host, 0, true);
    return decision.kind === 'held' ? [decision.entry] : [];
  });

it('a slot never has two holders, a volume never two slots, and lost data never founds anything', async () => {
  let replaced = 0;
  await fc.assert(
    fc.property(events, (history) => {
      const world = new World();
      for (const event of history) {
        happen(world, event);
        const holding = holdNow(world).map((e) => e.slot);
        if (new Set(holding).size !== holding.length) throw new Error(`two hold one slot: ${holding}`);
      }
      const entries = world.record().slots ?? [];
      for (const entries1 of Map.groupBy(entries, (e) => e.volume).values())
        expect(new Set(entries1.map((e) => e.slot)).size).toBe(1);
      for (const entry of entries) {
        expect(entry.slot).toBeLessThanOrEqual(founders.members.length);
        expect(entry.founding).toBe(entry.epoch === 1);
      }
      replaced += entries.filter((e) => e.epoch > 1).length;
    }),
    { numRuns: 1_000, plugins: [fc.unbiased()], examples: [[crashedAndMoved]] },
  );
  // The histories reach what they are about.
  expect(replaced).toBeGreaterThan(100);
});

it('a whole ensemble is formed by its first members alone, whatever order they come in', async () => {
  await fc.assert(
    fc.property(fc.shuffledSubarray([0, 1, 2], { minLength: 3 }), (order) => {
      const world = new World();
      for (const i of order) happen(world, { kind: 'pass', host: i, age: 0, serving: false, crash: false });
      expect(holdNow(world).map((e) => [e.instance, e.slot])).toEqual([
        ['i-1', 1],
        ['i-2', 2],
        ['i-3', 3],
      ]);
    }),
  );
});
