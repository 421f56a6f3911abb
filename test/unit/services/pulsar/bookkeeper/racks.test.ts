/** A bookie enters its zone as its rack, beside what others have entered. */
import { expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known, lastKnown } from '../../../../../src/model/reading.ts';
import { evaluateCluster } from '../../../../../src/services/pulsar/bookkeeper/check.ts';
import { rackStages } from '../../../../../src/services/pulsar/bookkeeper/desired-rack.ts';
import { withRacks } from '../../../../../src/services/pulsar/bookkeeper/racks.ts';
import { registryPaths } from '../../../../../src/services/pulsar/bookkeeper/registry.ts';
import {
  ensembleMembers,
  evaluateZones,
} from '../../../../../src/services/pulsar/bookkeeper/verdict-zones.ts';
import * as by from '../../../../support/builders/bookkeeper.ts';
import { facts } from '../../../../support/builders/zookeeper.ts';
import { instant, list, members } from '../../../../support/membership/build.ts';

const seen = (racks: object | string | undefined, ...bookies: readonly number[]) => {
  const tree = by.register(by.initialised(), ...bookies);
  if (racks !== undefined) tree.put('/bookies', typeof racks === 'string' ? racks : JSON.stringify(racks));
  return { ...by.reached(tree, withRacks(registryPaths())), from: { host: '10.0.0.1', port: 2181 } };
};

const inZone = (zone: string): Facts => {
  const all = facts();
  return {
    ...all,
    identity: { ...all.identity, value: { ...lastKnown(all.identity)?.value, zone } } as Facts['identity'],
  };
};

const first = (racks: object | string | undefined, given = inZone('eu-a')) => {
  const want = rackStages(
    by.input({ racks: 'zone' }),
    given,
    by.observed({ zookeeper: seen(racks, 1, 2) }),
  )[0]?.wants[0];
  if (want?.kind !== 'do' || want.step.kind !== 'command.run') return want?.kind;
  return want.step.argv.slice(want.step.argv.indexOf('10.0.0.1:2181') + 1);
};

const one = by.idOf(1);
const two = by.idOf(2);
const gone = by.idOf(9);

it('creates the znode, or changes the version that it has read', () => {
  expect(first(undefined)).toEqual([
    'create',
    '/bookies',
    JSON.stringify({ default: { [one]: { rack: '/eu-a' } } }),
  ]);
  const others = { [two]: { rack: '/eu-b' }, 'old.example:3181': { rack: 'r1' } };
  const before = { default: { ...others, [gone]: { rack: '/eu-c' } }, fast: { [one]: { rack: '/eu-c' } } };
  expect(first(before)).toEqual([
    'set',
    '-v',
    '0',
    '/bookies',
    JSON.stringify({ default: others, fast: { [one]: { rack: '/eu-a' } } }),
  ]);
});

it('is the default on a host that has a zone, unless bookies have other racks', () => {
  const sets = (options: JsonObject, racks: object, given = inZone('eu-a')): boolean =>
    rackStages(by.input(options), given, by.observed({ zookeeper: seen(racks, 1, 2) })).length > 0;
  expect(sets({}, {})).toBe(true);
  expect(sets({ racks: 'off' }, {})).toBe(false);
  expect(sets({}, {}, facts())).toBe(false);
  expect(sets({}, { default: { [two]: { rack: 'r1' } } })).toBe(false);
});

it('does nothing once it is there, and refuses what it cannot do', () => {
  expect(first({ default: { [one]: { rack: 'eu-a' } } })).toBeUndefined();
  expect([first('[1]'), first({}, facts())]).toEqual(['refuse', 'refuse']);
});

it.each([
  ['abc', 'abc', 'pass', '1 in a, 1 in b, 1 in c'],
  ['aabb', '', 'pass', '2 in a, 2 in b'],
  ['aab', '', 'degraded', '2 of 3 bookies are in a'],
  ['abc', 'abb', 'degraded', '2 of 3 ZooKeeper servers are in b'],
  ['ab-', '', 'degraded', `${by.idOf(3)} has no rack`],
])('bookies in %s and ZooKeeper in %j: %s', (bookies, servers, outcome, because) => {
  const entries = [...bookies].flatMap((rack, at) => (rack === '-' ? [] : [[by.idOf(at + 1), { rack }]]));
  const { nodes } = seen({ default: Object.fromEntries(entries) }, ...[...bookies].map((_, at) => at + 1));
  expect(
    evaluateZones(
      nodes,
      [...servers].map((zone) => ({ zone })),
    ),
  ).toMatchObject({ outcome, because });
});

it('wants as many bookies left as the brokers spread a topic over', () => {
  const entries = [...'aabc'].map((rack, at) => [by.idOf(at + 1), { rack }]);
  const observed = by.observed({ zookeeper: seen({ default: Object.fromEntries(entries) }, 1, 2, 3, 4) });
  const outcomeWith = (options: { readonly ensemble?: number }) => {
    const input = { ...by.input({ racks: 'zone' }), config: by.configOf('broker', options, ['bookkeeper']) };
    return evaluateCluster(input, facts(), observed).find(({ check }) => check === 'zones')?.outcome;
  };
  expect([outcomeWith({}), outcomeWith({ ensemble: 3 })]).toEqual(['pass', 'degraded']);
});

it('counts only the hosts that hold a slot as servers of ZooKeeper', () => {
  const grown = facts(1, { members: known(list(members(1, 2, 3, 4)), instant(0)) });
  expect(ensembleMembers(by.input().config, grown).map(({ id }) => id)).toEqual(['i-1', 'i-2', 'i-3']);
});

it('counts the server of a host that its launch hook still holds', () => {
  const launching = members(1, 2, 3).map((member) => ({ ...member, lifecycle: 'joining' as const }));
  const formed = facts(1, { members: known(list(launching), instant(0)) });
  expect(ensembleMembers(by.input().config, formed)).toHaveLength(3);
});
