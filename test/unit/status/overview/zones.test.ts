/** Whether the loss of a zone would be survived. A placement is one letter for each host. */
import { expect, it } from 'vitest';
import { overviewOf } from '../../../../src/status/overview/index.ts';
import type { Host } from '../../../../src/status/overview/input.ts';
import { evaluatePulsar } from '../../../../src/status/overview/pulsar/index.ts';
import { voterRisks } from '../../../../src/status/overview/zones.ts';
import { inputIn, overviewIn, placedIn, stopped } from '../../../support/overview/states.ts';

const hostsIn = (zones: string, services: (i: number) => Host['services'] = () => ({})): Host[] =>
  [...zones].map((zone, i) => ({
    member: {
      id: `i-${i + 1}`,
      address: `10.0.0.${i + 1}`,
      zone,
      lifecycle: 'active',
      because: '',
      tags: {},
    },
    name: `host-${i + 1}`,
    self: false,
    status: undefined,
    whyUnreachable: '',
    services: services(i),
  }));

it.each([
  ['abc', []],
  ['aaa', ['eu-west-1a']],
  ['abb', ['eu-west-1b']],
])('voters in %s are healthy, and cannot lose %j', (zones, critical) => {
  const overview = overviewOf(inputIn(placedIn(zones)));
  expect(overview).toMatchObject({ outcome: 'pass', survives: true, problems: [] });
  expect(overview.zones).toEqual({ survives: critical.length === 0, critical });
  expect(overview.warnings ?? []).toHaveLength(critical.length);
});

it('a good placement is not enough while a voter is down, and unknown zones are not evaluated', () => {
  expect(overviewIn({ hosts: { 'i-3': 'silent' } }).zones).toEqual({ survives: false, critical: [] });
  expect(overviewIn({ hosts: { 'i-3': stopped } }).zones).toEqual({ critical: [] });
  expect(overviewIn(placedIn('ab')).zones).toBeUndefined();
});

it('a lossless primary needs a zone of its own, unless its commits wait for two replicas', () => {
  const voters = hostsIn('aabbc');
  const risks = (primary: number, acks?: number) => voterRisks(voters, voters[primary] as Host, acks);
  expect(risks(0, 1)).toMatchObject([{ zone: 'a', remedy: 'agent switchover --to 10.0.0.5 --yes' }]);
  expect([risks(4, 1), risks(0), risks(0, 2)]).toEqual([[], [], []]);
});

it.each([
  ['abc', {}, []],
  ['aab', {}, ['2 of 3 ZooKeeper servers are in a', '2 of 3 bookies are in a', 'no broker runs outside a']],
  ['abca', { racks: 'off' }, ['2 of 4 bookies are in a, which may hold all copies of a message']],
  ['abca', {}, []],
])('Pulsar in %s with %j', (zones, options, expected) => {
  const profiles = { zookeeper: 'zookeeper', bookkeeper: 'bookkeeper', broker: 'broker' };
  const hosts = hostsIn(zones, (i) => ({
    zookeeper: { spare: i > 2 },
    bookkeeper: {},
    ...(i < 2 && { broker: {} }),
  }));
  const input = { ...inputIn({ profiles }), configured: [{ profile: 'bookkeeper', options }] };
  expect(evaluatePulsar(input, hosts).zoneRisks?.map(({ because }) => because)).toEqual(expected);
});
