/** However hosts learn of a change, hear each other and restart, no service loses another, and all end as configured. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { goalOf } from '../../../../../src/services/pulsar/security/goal.ts';
import { cutOff, SimulatedHost, settle, type Wish } from '../../../../support/pulsar/postures.ts';

const plain: Wish = { seeds: ['a'] };
const closed: Wish = { plain: 'closed', anonymous: 'refused', seeds: ['a'] };

const formed = (wish: Wish): SimulatedHost[] => {
  const hosts = [
    new SimulatedHost('i-1', wish),
    new SimulatedHost('i-2', wish, ['zookeeper', 'bookkeeper', 'broker']),
    new SimulatedHost('i-3', wish, ['zookeeper', 'bookkeeper']),
  ];
  expect(settle(hosts)).toBe(0);
  return hosts;
};

const all = (hosts: readonly SimulatedHost[]) =>
  hosts.flatMap((host) => host.services.map((service) => ({ host, service })));

const expectAsWanted = (hosts: readonly SimulatedHost[]): void => {
  for (const { host, service } of all(hosts)) {
    expect(service.stop).toBeUndefined();
    expect(service.runs?.accepts).toEqual(goalOf(host.config, service.name).posture.accepts);
    expect(service.runs?.speaks).toEqual(goalOf(host.config, service.name).posture.speaks);
    for (const ring of [service.runs?.authorities, service.runs?.keys]) {
      expect(ring?.uses ?? host.seeds[0]).toBe(host.seeds[0]);
      expect((ring?.accepts ?? host.seeds).toSorted()).toEqual(host.seeds.toSorted());
    }
  }
};

const wishes: fc.Arbitrary<Wish> = fc.record({
  plain: fc.constantFrom(undefined, 'open', 'closed'),
  anonymous: fc.constantFrom(undefined, 'allowed', 'refused'),
  brokersOnly: fc.boolean(),
  seeds: fc.shuffledSubarray(['a', 'b', 'c'], { minLength: 1, maxLength: 2 }),
});

const events = fc.array(
  fc.record({
    kind: fc.constantFrom('pass', 'pass', 'pass', 'restart', 'restart', 'reload', 'silence'),
    host: fc.nat(2),
    service: fc.nat(2),
  }),
  { minLength: 40, maxLength: 120 },
);

it('breaks no connection, even if servers crash out of turn and agents become unreachable', async () => {
  const isSafe = fc.property(wishes, wishes, events, (before, after, history) => {
    const hosts = formed(before);
    const check = (): void => expect(cutOff(hosts)).toEqual([]);
    for (const { kind, host: at, service } of history) {
      const host = hosts[at] as SimulatedHost;
      if (kind === 'pass') host.pass(hosts);
      if (kind === 'restart') host.services[service]?.restart();
      if (kind === 'reload') host.want(after);
      if (kind === 'silence') host.told = undefined;
      check();
    }
    for (const host of hosts) host.want(after);
    settle(hosts, check);
    expectAsWanted(hosts);
  });
  await fc.assert(isSafe, { numRuns: 25 });
}, 120_000);

it('turns back from the middle of a change', async () => {
  const turnsBack = fc.property(wishes, wishes, fc.nat(12), (before, after, steps) => {
    const hosts = formed(before);
    let taken = 0;
    for (const host of hosts) host.want(after);
    settle(hosts, () => {
      expect(cutOff(hosts)).toEqual([]);
      if (taken++ === steps) for (const host of hosts) host.want(before);
    });
    for (const host of hosts) host.want(before);
    settle(hosts, () => expect(cutOff(hosts)).toEqual([]));
    expectAsWanted(hosts);
  });
  await fc.assert(turnsBack, { numRuns: 15 });
}, 120_000);

it.each([0, 4, 9, 14])('lets a new host join after %i restarts of the way from plain to closed', (steps) => {
  const hosts = formed(plain);
  for (const host of hosts) host.want(closed);
  let taken = 0;
  settle(hosts, () => {
    expect(cutOff(hosts)).toEqual([]);
    if (taken++ === steps) hosts.push(new SimulatedHost('i-4', closed, ['bookkeeper', 'broker']));
  });
  expect(hosts).toHaveLength(4);
  expectAsWanted(hosts);
});

it('keeps the plain ports of all brokers while an application is connected to one, and names it', () => {
  const hosts = formed({ ...closed, plain: 'open' });
  const brokers = all(hosts).flatMap(({ service }) => (service.name === 'broker' ? [service] : []));
  const [, used] = brokers;
  if (used === undefined) throw new Error('two brokers');
  used.plainClients = ['10.9.0.7'];
  for (const host of hosts) host.want(closed);
  settle(hosts);
  for (const { runs, stop } of brokers) {
    expect(runs?.accepts.broker).toBe('both');
    expect(stop).toMatchObject({
      until: 'all connections to broker use TLS',
      for: [expect.stringMatching(/^10\.9\.0\.7 at broker on /)],
    });
  }
  used.plainClients = [];
  settle(hosts);
  expectAsWanted(hosts);
});

it('reopens no plain port for a host that joins with the old options', () => {
  const hosts = formed(closed);
  expect(settle([...hosts, new SimulatedHost('i-4', plain)])).toBe(0);
  expectAsWanted(hosts);
});

it('starts no server on a new host that reaches no other agent', () => {
  const host = new SimulatedHost('i-4', closed);
  host.pass([host, new SimulatedHost('i-1', plain)]);
  expect(host.services.map(({ starts }) => starts)).toEqual([0, 0, 0, 0]);
  expect(host.services[0]?.stop).toMatchObject({ kind: 'wait', for: ['i-1'] });
});

it('wants the same files after a rollback, also while another host is unreachable, so that they stay rejected', () => {
  const hosts = formed(plain);
  const [host, other] = hosts as [SimulatedHost, SimulatedHost];
  const [service] = host.services;
  if (service === undefined) throw new Error('a service');
  const before = service.written;
  host.want(closed);
  for (const _ of ['notes its start', 'decides']) host.pass(hosts);
  const tried = service.written;
  expect(tried).not.toEqual(before);
  service.written = before;
  service.restart();
  other.told = undefined;
  host.pass(hosts);
  expect(service.written).toEqual(tried);
});

it('keeps TLS-only bookies so, and all services on the old certificate, when the new one has no role', () => {
  const hosts = formed(closed);
  for (const host of hosts) host.want({ ...closed, seeds: ['nameless'] });
  settle(hosts, () => expect(cutOff(hosts)).toEqual([]));
  for (const { service } of all(hosts).filter(({ service }) => service.name === 'bookkeeper')) {
    expect(service.runs).toMatchObject({ accepts: { bookkeeper: 'secure' }, authorities: { uses: 'a' } });
    expect(service.stop).toMatchObject({
      kind: 'refuse',
      because: expect.stringContaining('asks for a role'),
    });
  }
});

it('waits for brokers also on a host whose file has none', () => {
  const hosts = formed(closed);
  for (const host of hosts) host.hasOwnFile = true;
  for (const wish of [plain, closed]) {
    for (const host of hosts) host.want(wish);
    settle(hosts, () => expect(cutOff(hosts)).toEqual([]));
    expectAsWanted(hosts);
  }
});
