/** A group with more members than ZooKeeper servers. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { Member } from '../../../../../src/model/membership.ts';
import { known } from '../../../../../src/model/reading.ts';
import { serviceReport } from '../../../../../src/protocol/terms/service-report.ts';
import { evaluateAll } from '../../../../../src/services/pulsar/zookeeper/check.ts';
import { zookeeperProfile } from '../../../../../src/services/pulsar/zookeeper/index.ts';
import type { Observed } from '../../../../../src/services/pulsar/zookeeper/observed.ts';
import { clusterConfig } from '../../../../support/builders/config.ts';
import * as by from '../../../../support/builders/zookeeper.ts';
import {
  answer,
  facts,
  instant,
  list,
  member,
  members,
  record,
} from '../../../../support/membership/build.ts';

const at = instant(0);
const input = by.input({}, { cluster: clusterConfig({ expected: 3 }) });
const blank = by.observed(4, {
  data: known(by.blank, at),
  srvr: { kind: 'refused' },
  unit: known(by.unit({ load: 'not-found', active: 'inactive' }), at),
});
const wantsOf = (seen: Facts, observed: Observed = blank) =>
  zookeeperProfile.desired(input, seen, observed)[0]?.wants ?? [];

describe('a fourth member', () => {
  const fourth = (more: Partial<Member> = {}, told: Parameters<typeof by.facts>[2] = {}): Facts =>
    by.facts(4, { members: known(list([member(1), member(2, more), member(3), member(4)], 4), at) }, told);
  const verdicts = (seen: Facts) => evaluateAll(input, seen, blank).map((j) => `${j.check} ${j.outcome}`);
  const isToldSpare = (seen: Facts, observed: Observed = blank) =>
    serviceReport.decode(zookeeperProfile.publish(input, observed, seen)).spare;

  it('has nothing to do, passes its checks, and publishes why it has no server', () => {
    expect(wantsOf(fourth())).toEqual([]);
    expect(verdicts(fourth())).toEqual(['spare pass', 'ensemble pass', 'versions pass']);
    expect(isToldSpare(fourth())).toBe(true);
  });

  it('still reports an ensemble that lacks a server', () => {
    expect(verdicts(fourth({}, { 2: undefined }))).toContain('ensemble degraded');
  });

  it('is no spare once a holder is gone', () => {
    const lost = fourth({ lifecycle: 'gone' }, { 2: undefined });
    expect(wantsOf(lost)).not.toEqual([]);
    expect(verdicts(lost)).toContain('process fail');
    expect(isToldSpare(lost)).toBe(false);
  });

  it('takes no slot while it leaves the group itself', () => {
    const all = list(
      [member(1), member(2, { lifecycle: 'gone' }), member(3), member(4, { lifecycle: 'leaving' })],
      3,
    );
    const { claimed: _, ...unclaimed } = by.marker(4);
    const marked = {
      ...blank,
      data: known({ ...by.blank, marker: { kind: 'ok', value: unclaimed } }, at),
    } as Observed;
    const wants = wantsOf(by.facts(4, { members: known(all, at) }, { 2: undefined }), marked);
    expect(wants.at(-1)).toMatchObject({ kind: 'wait', until: 'this host has left' });
  });

  it('is no spare with the data of a server', () => {
    expect(isToldSpare(fourth(), by.observed(4))).toBe(false);
    expect(wantsOf(fourth(), by.observed(4)).at(-1)?.kind).toBe('refuse');
  });
});

describe('a group that starts with five members', () => {
  interface Group {
    readonly zones?: string;
    readonly without?: readonly number[];
    readonly silent?: number;
    readonly present?: number;
  }
  const firstWant = ({ zones = 'aaaaa', without = [], silent, present = 5 }: Group) => {
    const numbers = [1, 2, 3, 4, 5].slice(0, present);
    const all = list(
      members(...numbers).map((one, i) => ({ ...one, zone: zones.charAt(i) })),
      5,
    );
    const peers = numbers.slice(1).map((n) => {
      const { status, ...place } = answer(n, all, { services: without.includes(n) ? {} : { zookeeper: {} } });
      return n === silent || status === undefined ? { ...place, because: 'refused' } : { ...place, status };
    });
    return wantsOf(by.facts(1, { ...facts(1, all), peers, roles: known(record(), at) }))[0];
  };
  const servers = (group: Group) => JSON.stringify(firstWant(group)).match(/i-\d/g)?.join(' ');

  it('puts its three servers into as many zones as it has', () => {
    expect(servers({})).toBe('i-1 i-2 i-3');
    expect(servers({ zones: 'aabbc' })).toBe('i-1 i-3 i-5');
    expect(servers({ zones: 'aaaab' })).toBe('i-1 i-2 i-5');
  });

  it('passes over hosts that do not run ZooKeeper, and is refused if too few do', () => {
    expect(servers({ without: [2, 3] })).toBe('i-1 i-4 i-5');
    expect(firstWant({ without: [2, 3, 4] })).toMatchObject({
      kind: 'refuse',
      because: expect.stringContaining('no zookeeper is to run on i-2'),
    });
  });

  it('waits for all members, and for what each of them runs', () => {
    expect(firstWant({ present: 4 })).toMatchObject({ kind: 'wait', until: '5 members have addresses' });
    expect(firstWant({ silent: 5 })).toMatchObject({ kind: 'wait', for: ['i-5 (10.0.0.5)'] });
  });
});
