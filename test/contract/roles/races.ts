/** Two hosts decide by the same reading and claim at the same moment, many times over: the store lets one have it. */
import { expect, it } from 'vitest';
import { decideOnce } from '../../../src/cluster/once.ts';
import { decideSlot } from '../../../src/cluster/slots/decide.ts';
import { known } from '../../../src/model/reading.ts';
import { decodeRecord, encode, type RecordEntry } from '../../../src/protocol/record/entries.ts';
import type { RoleStore, StoreEntry } from '../../../src/providers/role-store/port.ts';
import { within } from '../../support/contract/limits.ts';
import { identity, instant, list, member, voters } from '../../support/membership/build.ts';

const at = instant(0);
/** The second server was lost before it had its slot, and two hosts came for it. */
const all = list([member(1), member(2, { lifecycle: 'gone' }), member(3), member(4), member(5)]);
const racers = [4, 5] as const;

const decide = (service: string, number: number, entries: readonly StoreEntry[]) => {
  const common = { service, at, self: identity(number), members: known(all, at) };
  const roles = known(decodeRecord(entries), at);
  const volume = { id: `vol-${number}`, instance: `i-${number}`, used: false };
  const founders = voters([1, 2, 3]);
  return {
    slot: decideSlot({
      ...common,
      roles,
      volume,
      founders,
      serving: [],
      wanted: 0,
      added: [],
      settled: false,
    }),
    metadata: decideOnce({ ...common, roles }),
  };
};

const claimsOf = (service: string, number: number): readonly RecordEntry[] => {
  const { slot, metadata } = decide(service, number, []);
  if (slot.kind !== 'claim' || metadata.kind !== 'claim') throw new Error(`${slot.kind}, ${metadata.kind}`);
  return [encode.slot(slot.entry), encode.once(metadata.entry)];
};

const times = 100;

export const races = (host: () => RoleStore): void => {
  const rounds = Array.from({ length: times }, (_, i) => `service-${i + 1}`);

  it(`gives a slot, and the making of the metadata, to one of two hosts, ${times} times`, async () => {
    const stores = racers.map((number) => ({ number, store: host() }));
    for (const [i, service] of rounds.entries()) {
      const order = i % 2 === 0 ? stores : stores.toReversed();
      const claims = order.flatMap(({ number, store }) =>
        claimsOf(service, number).map(({ key, value }) => store.create(key, value, within(10_000))),
      );
      expect((await Promise.all(claims)).toSorted()).toEqual(['created', 'created', 'exists', 'exists']);
    }
    const after = await host().list(within(30_000));
    for (const service of rounds) {
      const seen = racers.map((number) => decide(service, number, after));
      expect(seen.map(({ slot }) => slot.kind).toSorted()).toEqual(['held', 'wait']);
      expect(seen.map(({ metadata }) => metadata.kind).toSorted()).toEqual(['mine', 'wait']);
    }
  });
};
