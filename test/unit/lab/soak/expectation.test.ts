import { expect, it } from 'vitest';
import { mustCommit, type Situation } from '../../../../lab/soak/expectation.ts';

const loss = { fault: { name: 'power lost', isLoss: true }, isOnPrimary: true, afterMs: 0 } as const;
const kill = { ...loss, fault: { name: 'server killed' } };
const brief = { ...loss, fault: { name: 'cut off for a moment', briefMs: 9_000 } };
const ofReplica = (afterMs = 0) => ({ ...loss, isOnPrimary: false, afterMs });
const noStore = { name: 'no role store', sparesServers: true } as const;

it.each<[string, Partial<Situation>, boolean | undefined]>([
  ['a loss that would be survived', { strikes: [loss] }, true],
  ['a lesser fault, when a loss would be survived', { strikes: [kill] }, true],
  ['a loss that would not be survived', { strikes: [loss], forecast: false }, false],
  ['a lesser fault, when a loss would not be survived', { strikes: [kill], forecast: false }, undefined],
  ['a loss without a forecast', { strikes: [loss], forecast: undefined }, undefined],
  [
    "a replica's loss without the role store",
    { strikes: [ofReplica()], forecast: false, trouble: noStore },
    true,
  ],
  ['a brief fault', { strikes: [brief] }, undefined],
  ['two losses among three hosts', { strikes: [loss, ofReplica(11_000)] }, undefined],
  ['two losses among five hosts, 11 s apart', { strikes: [loss, ofReplica(11_000)], hosts: 5 }, true],
  ['two losses among five hosts, 9 s apart', { strikes: [loss, ofReplica(9_000)], hosts: 5 }, undefined],
])('expects of %s', (_, situation, expected) => {
  expect(mustCommit({ forecast: true, hosts: 3, trouble: undefined, strikes: [], ...situation })).toBe(
    expected,
  );
});
