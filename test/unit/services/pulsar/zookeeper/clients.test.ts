/** Hosts 2 and 3 were replaced at new addresses, one after the other. The bookie of host 1 has not restarted since. */
import { describe, expect, it } from 'vitest';
import { zookeeperClientReport } from '../../../../../src/cluster/reports/zookeeper.ts';
import type { ServicePorts } from '../../../../../src/engine/profile/profile.ts';
import type { Facts } from '../../../../../src/model/facts.ts';
import { known } from '../../../../../src/model/reading.ts';
import type { DesiredStage } from '../../../../../src/model/want.ts';
import { bookkeeperProfile } from '../../../../../src/services/pulsar/bookkeeper/index.ts';
import { asZookeeperClient } from '../../../../../src/services/pulsar/zookeeper/clients.ts';
import { mayLeave } from '../../../../../src/services/pulsar/zookeeper/desired-leaving.ts';
import { zookeeperProfile } from '../../../../../src/services/pulsar/zookeeper/index.ts';
import * as bookie from '../../../../support/builders/bookkeeper.ts';
import * as by from '../../../../support/builders/zookeeper.ts';
import { within } from '../../../../support/contract/limits.ts';
import { instant } from '../../../../support/membership/build.ts';

const at = instant(0);
const present = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
const oneReplaced = ['10.0.0.1', '10.0.0.2', '10.0.9.3'];
const twoReplaced = ['10.0.0.1', '10.0.9.2', '10.0.9.3'];
const oldList = '1=10.0.0.1 2=10.0.0.2 3=10.0.9.3';

const unitIn = (stages: readonly DesiredStage[]) => stages[0]?.wants.find((want) => want.kind === 'unit');

const runningWith = (number: number, third: string) =>
  by.observed(number, {
    conf: {
      kind: 'said',
      value: { slot: number, data: '/var/lib/zookeeper', peers: { 1: '10.0.0.1', 2: '10.0.0.2', 3: third } },
    },
  });

/** Gives host `number` a bookie that knows these servers. */
const withBookie = (facts: Facts, number: number, zookeepers: readonly string[]): Facts => {
  const bookkeeper = { zookeepers };
  const peers = facts.peers.map((peer) =>
    peer.instance === `i-${number}` && peer.status !== undefined
      ? { ...peer, status: { ...peer.status, services: { ...peer.status.services, bookkeeper } } }
      : peer,
  );
  const isPeer = facts.peers.some(({ instance }) => instance === `i-${number}`);
  return isPeer ? { ...facts, peers } : { ...facts, published: { bookkeeper } };
};

describe('a ZooKeeper server with an old list', () => {
  const ruleOf = (facts: Facts, number = 1) =>
    unitIn(zookeeperProfile.desired(by.input(), facts, runningWith(number, '10.0.9.3')));

  it.each([1, 2])('waits for the bookie of host %i, which knows no other, and stops no restart', (host) => {
    const unit = ruleOf(withBookie(by.facts(), host, twoReplaced));
    expect(unit).toMatchObject({
      restart: 'held',
      restartBecause: expect.stringContaining(`bookkeeper on i-${host}`),
      again: { restart: 'held' },
    });
    expect(unit).not.toHaveProperty('urgent');
  });

  it('restarts first while each client knows another', () => {
    expect(ruleOf(withBookie(by.facts(), 1, oneReplaced))).toMatchObject({
      restart: 'governed',
      urgent: true,
    });
  });

  it('stops no restart as the leader either, while the follower that goes first waits for a bookie', () => {
    const facts = by.facts(3, {}, { 1: { ensemble: oldList } });
    expect(ruleOf(withBookie(facts, 1, oneReplaced), 3)).toMatchObject({ restart: 'held', urgent: true });
    expect(ruleOf(withBookie(facts, 1, twoReplaced), 3)).not.toHaveProperty('urgent');
  });

  it('waits as the leader for a follower that does not tell its list', () => {
    expect(ruleOf(by.facts(3, {}, { 1: { ensemble: null } }), 3)).toMatchObject({ restart: 'held' });
  });
});

it("a host does not leave while another host's bookie knows only its server", () => {
  const leaves = (host: number) =>
    mayLeave('zookeeper', withBookie(by.facts(), host, twoReplaced), by.observed(1));
  expect(leaves(1)).toBe(true);
  expect(leaves(2)).toBe(false);
});

describe('a bookie', () => {
  const ruleOf = (zookeepers: readonly string[], more = {}) =>
    unitIn(bookkeeperProfile.desired(bookie.input(), by.facts(), bookie.observed({ zookeepers, ...more })));

  it('restarts before all others once it knows only one server, unless its restart is held', () => {
    expect(ruleOf(twoReplaced)).toMatchObject({ restart: 'governed', urgent: true });
    expect(ruleOf(oneReplaced)).not.toHaveProperty('urgent');
    expect(ruleOf(twoReplaced, { zookeeper: { problems: [] } })).not.toHaveProperty('urgent');
  });

  const hourMs = 3_600_000;
  const replaced = (slot: number, hour: number) => [
    by.slot(slot, slot, { address: `10.0.9.${slot}` }),
    by.slot(slot, slot, { epoch: 2, founding: false, at: new Date(hour * hourMs).toISOString() }),
  ];

  it.each([
    ['before both replacements', 1, 4, twoReplaced],
    ['between them', 3, 4, oneReplaced],
    ['just after the second, perhaps with the file from before', 4.001, 4.002, oneReplaced],
    ['with the present file', 4.002, 4.001, present],
  ])('reports whom it knows if it started %s', async (_, startHour, changeHour, expected) => {
    const roles = known(by.formed({ slots: [by.slot(1), ...replaced(2, 2), ...replaced(3, 4)] }), at);
    const facts = by.facts(1, { roles });
    const observed = bookie.observed({
      unit: known(bookie.unit({ startedAt: startHour * hourMs }), at),
      written: present.map((host) => ({ host, port: 2181 })),
    });
    const profile = asZookeeperClient({ ...bookkeeperProfile, observe: async () => observed }, () => '/conf');
    const ports = { files: { changedAt: async () => changeHour * hourMs } } as unknown as ServicePorts;
    const seen = await profile.observe(bookie.input(), facts, ports, within(1_000));
    expect(zookeeperClientReport.decode(profile.publish(bookie.input(), seen, facts)).zookeepers).toEqual(
      expected,
    );
  });
});
