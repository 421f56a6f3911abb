/** Two hosts want one slot at the same moment, many times over: the create decides. */
import { expect, it } from 'vitest';
import { decideSlot } from '../../../../src/cluster/slots/decide.ts';
import { known } from '../../../../src/model/reading.ts';
import { decodeRecord, encode } from '../../../../src/protocol/record/entries.ts';
import { slot } from '../../../support/builders/zookeeper.ts';
import { within } from '../../../support/contract/limits.ts';
import { FakeRoles } from '../../../support/fakes/roles.ts';
import { instant, list, member, voters } from '../../../support/membership/build.ts';

const all = list([member(1), member(2, { lifecycle: 'gone' }), member(3), member(4), member(5)]);

/** As one of them sees it, by the reading that it is given. */
const decide = (number: number, entries: readonly { key: string; value: string }[]) =>
  decideSlot({
    service: 'zookeeper',
    at: instant(0),
    self: { instance: `i-${number}`, address: `10.0.0.${number}` },
    volume: { id: `vol-${number}`, instance: `i-${number}`, used: false },
    founders: voters([1, 2, 3]),
    roles: known(decodeRecord(entries), instant(0)),
    members: known(all, instant(0)),
    serving: ['i-1', 'i-3'],
    wanted: 3,
    added: [],
    settled: false,
  });

it('one of two joiners has it, the other waits, 100 times', async () => {
  const winners = new Set<string>();
  for (let round = 0; round < 100; round += 1) {
    const store = new FakeRoles();
    for (const entry of [slot(1), slot(2), slot(3)].map(encode.slot))
      await store.create(entry.key, entry.value, within(1_000));
    const before = await store.list(within(1_000));
    // Both decide by the same reading; who comes first differs.
    const order = round % 2 === 0 ? [4, 5] : [5, 4];
    const results = await Promise.all(
      order.map(async (number) => {
        const decision = decide(number, before);
        if (decision.kind !== 'claim') throw new Error(decision.kind);
        const { key, value } = encode.slot(decision.entry);
        return { number, key, result: await store.create(key, value, within(1_000)) };
      }),
    );
    expect(results.map((r) => r.key)).toEqual(['slots/zookeeper/2/2', 'slots/zookeeper/2/2']);
    const winner = results.find((r) => r.result === 'created')?.number ?? 0;
    const after = await store.list(within(1_000));
    const kinds = new Map([4, 5].map((number) => [number, decide(number, after).kind]));
    expect([kinds.get(winner), kinds.get(9 - winner)]).toEqual(['held', 'wait']);
    winners.add(String(winner));
  }
  expect(winners.size).toBe(2);
});
