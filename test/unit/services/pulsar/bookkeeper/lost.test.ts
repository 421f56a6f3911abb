/** A bookie whose host is gone for good: who notices, who waits, and who takes it out of service. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import type { Member } from '../../../../../src/model/membership.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import type { OnceEntry } from '../../../../../src/model/roles.ts';
import { bookkeeperProfile } from '../../../../../src/services/pulsar/bookkeeper/index.ts';
import type { Observed } from '../../../../../src/services/pulsar/bookkeeper/observed.ts';
import * as by from '../../../../support/builders/bookkeeper.ts';
import { wordsOf } from '../../../../support/builders/wants.ts';
import { facts, formed, keeps } from '../../../../support/builders/zookeeper.ts';
import { instant, list, member, members, status } from '../../../../support/membership/build.ts';

const at = instant(0);
const ended = (number: number, more: Partial<Member> = {}): Member =>
  member(number, { lifecycle: 'gone', machine: 'terminated', because: 'terminated', ...more });
const whole = list([...members(1, 2, 4), ended(3)]);

/** Host 1's view once host 4 has come in the place of host 3; `bookie` is what host 4 tells of its own. */
const followed = (more: Partial<Facts> = {}, bookie: JsonObject[string] = by.idOf(4)): Facts => ({
  ...facts(1, { members: known(whole, at), roles: known(formed(), at) }),
  peers: [2, 4].map((n) => {
    const services = { bookkeeper: { bookie: n === 4 ? bookie : by.idOf(n) } };
    return { instance: `i-${n}`, address: `10.0.0.${n}`, status: status(n, whole, { services }) };
  }),
  ...more,
});

/** The cookie of bookie 3 is there, and it is not. */
const tree = () => by.register(by.initialised(), 1, 2, 4).put(`/ledgers/cookies/${by.idOf(3)}`, 'x');
const without3 = (more: Partial<Observed> = {}): Observed =>
  by.observed({ zookeeper: by.reached(tree()), ...more });

const stageOf = (seen: Facts, observed = without3(), provider: 'aws-asg' | 'static' = 'aws-asg') => {
  const { config, ...rest } = by.input();
  const input = { ...rest, config: { ...config, cluster: { ...config.cluster, provider } } };
  return bookkeeperProfile.desired(input, seen, observed).find((s) => s.name === 'bookkeeper/lost');
};
const unit = '/etc/systemd/system/hostkeel-bookkeeper-lost.service';

describe('a bookie whose host is gone for good', () => {
  it('is taken out of service by one of the others, once the group is whole again', () => {
    const stage = stageOf(followed());
    expect(wordsOf(stage?.wants ?? [])).toEqual([
      `file ${unit}`,
      'file /opt/pulsar/conf/hostkeel-bookkeeper-lost.java',
      'file /opt/pulsar/conf/hostkeel-bookkeeper-lost.sh',
      'unit held',
      `wait barrier: nothing needs ${by.idOf(3)} any more, and it is out of service`,
    ]);
    const [file] = stage?.wants ?? [];
    expect(file?.kind === 'file' && file.content.join('')).toContain(`-deleteCookie ${by.idOf(3)}`);
    expect(file?.kind === 'file' && file.content.join('')).toMatch(
      /ExecStart=\/bin\/sh (\S+-lost)\.sh .* \1\.java -conf /,
    );
    expect(stage?.required).toBe(false);
  });

  it('is left to the first by name', () => {
    const volumes = known([by.volume(by.ledgers, 2), by.volume(by.journal, 2)], at);
    const second = { ...followed(), identity: facts(2).identity };
    const peers = [1, 4].map((n) => {
      const told = status(n, whole, { services: { bookkeeper: { bookie: by.idOf(n) } } });
      return { instance: `i-${n}`, address: `10.0.0.${n}`, status: told };
    });
    expect(stageOf({ ...second, peers }, without3({ volumes }))).toBeUndefined();
  });

  it('is waited for while a replacement may yet come up with its disks', () => {
    const alone = list([...members(1, 2), ended(3)]);
    expect(stageOf(followed({ members: known(alone, at) }))).toBeUndefined();
    expect(stageOf(followed({}, null))).toBeUndefined();
    expect(stageOf(followed({}, by.idOf(3)))).toBeUndefined();
    const silent = followed().peers.map((p) => (p.instance === 'i-4' ? { ...p, status: undefined } : p));
    expect(stageOf(followed({ peers: silent as Facts['peers'] }))).toBeUndefined();
  });

  it('is not lost until its machine is proved terminated, nor if its disks moved to another host', () => {
    const stopped = list([...members(1, 2, 4), ended(3, { machine: 'stopped' })]);
    expect(stageOf(followed({ members: known(stopped, at) }))).toBeUndefined();
    expect(stageOf(followed({ members: unknown('throttled', known(whole, at)) }))).toBeUndefined();
    const moved: readonly OnceEntry[] = [keeps(1), keeps(2), keeps(3), keeps(3, 4, 2)];
    expect(stageOf(followed({ roles: known(formed({ once: moved }), at) }, by.idOf(3)))).toBeUndefined();
    // Of another group, whose record this one does not read.
    expect(stageOf(followed({ roles: known(formed({ once: [keeps(1)] }), at) }))).toBeUndefined();
  });

  it('includes one that an operator removed from a static member list', () => {
    const { machine: _, ...removed } = ended(3);
    const seen = followed({ members: known(list([...members(1, 2, 4), removed]), at) });
    expect(stageOf(seen)).toBeUndefined();
    expect(stageOf(seen, without3(), 'static')).toBeDefined();
  });

  it('is taken out of service while the disk of another one is full', () => {
    const full = by
      .register(by.initialised(), 1, 4)
      .put(`/ledgers/cookies/${by.idOf(3)}`, 'x')
      .put(`/ledgers/available/readonly/${by.idOf(2)}`);
    expect(stageOf(followed(), by.observed({ zookeeper: by.reached(full) }))).toBeDefined();
  });

  it('is left alone while copies are being made, or autorecovery is off', () => {
    const busy = tree().put('/ledgers/underreplication/ledgers/0000');
    const held = tree().put('/ledgers/underreplication/disable');
    for (const now of [busy, held])
      expect(stageOf(followed(), by.observed({ zookeeper: by.reached(now) }))).toBeUndefined();
  });

  it('says why the last try failed', () => {
    const failed = without3({ recoveringEnded: 'BKNotEnoughBookiesException: two' });
    expect(stageOf(followed(), failed)?.wants.at(-1)).toMatchObject({
      because: `the host of ${by.idOf(3)} is gone for good; the last attempt failed: BKNotEnoughBookiesException: two`,
    });
  });
});

describe('a bookie whose host has other disks now', () => {
  /** Host 2 had the data of bookie 3, and tells of bookie 2. */
  const once = [keeps(1), keeps(3, 2), keeps(2), keeps(4)];
  const exchanged = (more: Partial<Facts> = {}): Facts =>
    followed({ members: known(list(members(1, 2, 4)), at), roles: known(formed({ once }), at), ...more });

  it('is taken out of service, which lets the others restart', () => {
    expect(stageOf(exchanged())?.shouldRun.because).toBe(
      `i-2, which had the data of ${by.idOf(3)}, has other disks now: those of ${by.idOf(2)}`,
    );
    const own = [keeps(3, 1), keeps(1), keeps(2), keeps(4)];
    expect(stageOf(exchanged({ roles: known(formed({ once: own }), at) }))).toBeDefined();
  });

  it('may come back until the new one is in service, and its agent says so', () => {
    // Of a host that leaves nobody else waits for a bookie: its own word alone decides.
    const leaves = member(2, { lifecycle: 'leaving' });
    const members = known(list([member(1), leaves, member(4)], 2), at);
    const told = (bookie: JsonObject[string]) => {
      const services = { bookkeeper: { bookie } };
      const second = { instance: 'i-2', address: '10.0.0.2', status: status(2, whole, { services }) };
      return stageOf(exchanged({ members, peers: [second, ...exchanged().peers.slice(1)] }));
    };
    expect(told(by.idOf(2))).toBeDefined();
    expect(told(by.idOf(5))).toBeUndefined();
    expect(told(null)).toBeUndefined();
    expect(stageOf(exchanged({ members, peers: exchanged().peers.slice(1) }))).toBeUndefined();
  });
});

describe("the host that has a bookie's data", () => {
  const words = (once: readonly OnceEntry[]) => {
    const [stage] = bookkeeperProfile.desired(
      by.input(),
      followed({ roles: known(formed({ once }), at) }),
      by.observed(),
    );
    return wordsOf(stage?.wants ?? []);
  };
  const claim = (epoch: number) => `store.create/once/bookkeeper/${by.idOf(1)}/${epoch}`;

  it('is recorded before the start, and again when the disks come from a host that is gone', () => {
    expect(words([])).toContain(claim(1));
    expect(words([keeps(1, 3)])).toContain(claim(2));
    expect(words([keeps(1)])).not.toContain(claim(1));
  });

  it('blocks no start, even if the previous host is not proved gone or the store is unreachable', () => {
    expect(words([keeps(1, 2)])).toContain('unit governed');
    const silent = followed({ roles: unknown('throttled', known(formed({ once: [] }), at)) });
    const [stage] = bookkeeperProfile.desired(by.input(), silent, by.observed());
    expect(wordsOf(stage?.wants ?? [])).toContain('unit governed');
  });
});
