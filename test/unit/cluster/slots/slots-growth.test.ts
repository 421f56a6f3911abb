/** An ensemble grows while hosts read late, crash and restart in any order: two quorums always share a server. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { holdersOf } from '../../../../src/cluster/slots/claim.ts';
import { decideSlot } from '../../../../src/cluster/slots/decide.ts';
import { known } from '../../../../src/model/reading.ts';
import type { SlotEntry } from '../../../../src/model/roles.ts';
import { decodeRecord, encode } from '../../../../src/protocol/record/entries.ts';
import { slot } from '../../../support/builders/zookeeper.ts';
import { instant, list, member, voters } from '../../../support/membership/build.ts';

const numbers = [1, 2, 3, 4, 5];
const all = list(numbers.map((n) => member(n)));

class World {
  /** Every state of the record: a reading may be old. */
  readonly states: (readonly SlotEntry[])[] = [[1, 2, 3].map((n) => slot(n))];
  /** With how many servers each one runs. */
  readonly loaded = new Map([1, 2, 3].map((n) => [n, 3]));

  get slots(): readonly SlotEntry[] {
    return this.states.at(-1) ?? [];
  }

  #read(age: number): readonly SlotEntry[] {
    return this.states.at(-1 - Math.min(age, this.states.length - 1)) ?? [];
  }

  /** A joiner decides by a reading of some age, and what the servers say just now. */
  join(number: number, age: number): void {
    const slots = this.#read(age);
    const record = decodeRecord(slots.map(encode.slot));
    const decision = decideSlot({
      service: 'zookeeper',
      at: instant(0),
      self: { instance: `i-${number}`, address: `10.0.0.${number}` },
      volume: { id: `vol-${number}`, instance: `i-${number}`, used: false },
      founders: voters([1, 2, 3]),
      roles: known(record, instant(0)),
      members: known(all, instant(0)),
      serving: [...this.loaded.keys()].map((n) => `i-${n}`),
      wanted: 5,
      added: [...this.loaded.keys()].filter((n) => n > 3),
      settled: slots.every((entry) => this.loaded.get(entry.slot) === slots.length),
    });
    if (decision.kind !== 'claim') return;
    const isTaken = this.slots.some(
      (e) => e.slot === decision.entry.slot && e.epoch === decision.entry.epoch,
    );
    if (!isTaken) this.states.push([...this.slots, decision.entry]);
  }

  /** With the record as it reads it; a server of the ensemble only. */
  restart(number: number, age: number): void {
    const slots = this.#read(age);
    const own = this.slots.find((e) => e.instance === `i-${number}`);
    const isKnown = own !== undefined && slots.includes(own);
    if (isKnown) this.loaded.set(own.slot, Math.max(slots.length, this.loaded.get(own.slot) ?? 0));
  }
}

const event = fc.record({
  joins: fc.boolean(),
  number: fc.constantFrom(...numbers),
  age: fc.oneof({ weight: 3, arbitrary: fc.constant(0) }, fc.nat({ max: 2 })),
});

it('never runs with ensembles that differ by more than one server, and comes to its size', async () => {
  let grown = 0;
  await fc.assert(
    fc.property(fc.array(event, { maxLength: 80, size: 'max' }), (history) => {
      const world = new World();
      for (const { joins, number, age } of history) {
        if (joins) world.join(number, age);
        else world.restart(number, age);
        const sizes = [...world.loaded.values()];
        expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThanOrEqual(1);
      }
      const holders = holdersOf(decodeRecord(world.slots.map(encode.slot)), 'zookeeper');
      expect([...holders.keys()]).toEqual(numbers.slice(0, holders.size));
      if (holders.size === 5) grown += 1;
    }),
    { numRuns: 500, plugins: [fc.unbiased()] },
  );
  expect(grown).toBeGreaterThan(50);
});
