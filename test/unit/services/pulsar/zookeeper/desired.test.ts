/** What a server's stage wants, from the first boot to a reboot without the store. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import { emptyState } from '../../../../../src/model/state.ts';
import type { Want } from '../../../../../src/model/want.ts';
import { zookeeperProfile } from '../../../../../src/services/pulsar/zookeeper/index.ts';
import type { Observed } from '../../../../../src/services/pulsar/zookeeper/observed.ts';
import type { ZookeeperFields } from '../../../../support/builders/zookeeper.ts';
import * as by from '../../../../support/builders/zookeeper.ts';
import { answer, instant, list, member, record, voters } from '../../../../support/membership/build.ts';

const stageOf = (facts: Facts, observed: Observed, options = {}) => {
  const [stage] = zookeeperProfile.desired(by.input(options), facts, observed);
  if (stage === undefined) throw new Error('no stage');
  return stage;
};

const word = (want: Want): string => {
  if (want.kind === 'do') return want.step.id.replace('zookeeper/', '');
  if (want.kind === 'wait') return `wait ${want.scope}: ${want.until}`;
  if (want.kind === 'refuse') return `refuse: ${want.because}`;
  if (want.kind === 'unit') return `unit ${want.running ? want.restart : 'stopped'}`;
  return want.kind === 'package' || want.kind === 'user' ? want.kind : `${want.kind} ${want.path}`;
};

/** Without the ground that is always laid. */
const words = (facts: Facts, observed: Observed, options = {}): readonly string[] =>
  stageOf(facts, observed, options)
    .wants.filter((w) => !['user', 'directory'].includes(w.kind))
    .map(word);

const at = instant(0);
const blank = (more: Partial<Observed> = {}): Observed =>
  by.observed(1, {
    data: known(by.blank, at),
    srvr: { kind: 'refused' },
    unit: known(by.unit({ active: 'inactive' }), at),
    ...more,
  });
const files = [
  'file /opt/pulsar/conf/zookeeper.conf',
  'file /etc/default/hostkeel-zookeeper',
  'file /etc/systemd/system/hostkeel-zookeeper.service',
];
const first = (more: Partial<Facts> = {}): Facts => by.facts(1, { roles: known(record(), at), ...more });
const agreed = known(record(voters([1, 2, 3])), at);

describe('the first boot', () => {
  it('agrees on the first members before anything else', () => {
    expect(words(first(), blank())).toEqual(['store.create/voters/1', 'wait local: voters/1 is read back']);
    const alone = { members: known(list([member(1)]), at) };
    expect(words(first(alone), blank())).toEqual([expect.stringMatching(/^wait barrier: /)]);
  });

  it('gives blank data an identity, then a number, then a myid', () => {
    const facts = first({ roles: agreed });
    expect(words(facts, blank())).toEqual([
      'file.write//var/lib/zookeeper/.hostkeel.json',
      'wait local: the marker is found',
    ]);
    const { claimed: _, ...unclaimed } = by.marker(1);
    const marked = { ...by.blank, marker: { kind: 'ok', value: unclaimed } } as const;
    expect(words(facts, blank({ data: known(marked, at) }))).toEqual([
      'file.write//var/lib/zookeeper/.hostkeel.json',
      'store.create/slots/zookeeper/1/1',
      'wait local: slots/zookeeper/1/1 is read back',
    ]);
    const noted = { ...by.blank, marker: { kind: 'ok', value: by.marker(1) } } as const;
    expect(words(facts, blank({ data: known(noted, at) }))).toEqual([
      'store.create/slots/zookeeper/1/1',
      'wait local: slots/zookeeper/1/1 is read back',
    ]);
  });

  it('follows a tag where it is told to', () => {
    const tagged = (words: readonly string[]) =>
      known(list([1, 2, 3].map((n, i) => member(n, { tags: { 'zk-slot': words[i] ?? '' } }))), at);
    const { claimed: _, ...unclaimed } = by.marker(1);
    const marked = blank({ data: known({ ...by.blank, marker: { kind: 'ok', value: unclaimed } }, at) });
    const options = { slot_tag: 'zk-slot' };
    const facts = (words: readonly string[]) => first({ roles: agreed, members: tagged(words) });
    expect(words(facts(['2', '3', '1']), marked, options)).toContain('store.create/slots/zookeeper/2/1');
    expect(words(facts(['2', '2', '1']), marked, options)).toEqual([
      'refuse: zk-slot is 2 here and also on i-2 (10.0.0.2): none of them takes it',
    ]);
    const held = by.formed({ slots: [by.slot(1)] });
    const stage = stageOf(
      by.facts(1, { roles: known(held, at), members: tagged(['1', '2', '3']) }),
      blank({ data: known({ ...by.blank, marker: { kind: 'ok', value: by.marker(1) } }, at) }),
      options,
    );
    expect(stage.wants.at(-1)).toMatchObject({ for: ['slot 2 (tag zk-slot)', 'slot 3 (tag zk-slot)'] });
  });

  it('waits for each slot before it configures anybody', () => {
    const two = by.formed({ slots: [by.slot(1), by.slot(2)] });
    const noted = { ...by.blank, marker: { kind: 'ok', value: by.marker(1) } } as const;
    const stage = stageOf(by.facts(1, { roles: known(two, at) }), blank({ data: known(noted, at) }));
    expect(stage.wants.at(-1)).toMatchObject({ kind: 'wait', scope: 'barrier', for: ['slot 3 (i-3)'] });
    expect(stage.wants.some((w) => w.kind === 'unit' || w.kind === 'file')).toBe(false);
  });

  it('is refused where a member has no server to run, before the first members are agreed and after', () => {
    const without = (facts: Facts): Facts => ({
      ...facts,
      peers: facts.peers.map((p) =>
        p.instance === 'i-3' && p.status !== undefined ? { ...p, status: { ...p.status, services: {} } } : p,
      ),
    });
    const refusal = {
      kind: 'refuse',
      because: expect.stringMatching(/^no zookeeper is to run on i-3 \(10\.0\.0\.3\): /),
      remedy: expect.stringMatching(/hostkeel:services.*a group of their own.*option zookeeper/),
    };
    expect(stageOf(without(first()), blank()).wants).toEqual([expect.objectContaining(refusal)]);
    const two = known(by.formed({ slots: [by.slot(1), by.slot(2)] }), at);
    const noted = blank({ data: known({ ...by.blank, marker: { kind: 'ok', value: by.marker(1) } }, at) });
    expect(stageOf(without(by.facts(1, { roles: two })), noted).wants.at(-1)).toMatchObject(refusal);
    expect(stageOf(without(by.facts()), by.observed(1)).wants.map((w) => w.kind)).not.toContain('refuse');
  });

  it('writes initialize and myid last, starts, and waits for its own port', () => {
    const noted = { ...by.blank, marker: { kind: 'ok', value: by.marker(1) } } as const;
    expect(words(by.facts(), blank({ data: known(noted, at) }))).toEqual([
      ...files,
      'file.write//var/lib/zookeeper/initialize',
      'file.write//var/lib/zookeeper/myid',
      'unit free',
      'wait local: hostkeel-zookeeper.service answers on port 2181',
    ]);
  });

  it('then waits for the others, and names them', () => {
    const seen = by.observed(1, { srvr: { kind: 'not-serving' } });
    const facts = by.facts(1, {}, { 2: { serving: false }, 3: undefined });
    expect(stageOf(facts, seen).wants.at(-1)).toMatchObject({
      scope: 'barrier',
      until: 'it takes part in a quorum',
      onTrial: true,
      for: ['i-1 (10.0.0.1, slot 1)', 'i-2 (10.0.0.2, slot 2)', 'i-3 (10.0.0.3, slot 3)'],
    });
  });
});

describe('a joiner', () => {
  const { claimed: _, ...marked } = by.marker(4);
  const fresh = blank({ data: known({ ...by.blank, marker: { kind: 'ok', value: marked } }, at) });
  const joins = (gone: readonly number[], told: Parameters<typeof by.facts>[2], expected: 3 | 5 = 3) => {
    const all = [1, 2, 3, 4].map((n) => member(n, gone.includes(n) ? { lifecycle: 'gone' } : {}));
    const seen = by.facts(4, { members: known(list(all), at) }, told);
    const input = by.input();
    const config = { ...input.config, cluster: { ...input.config.cluster, expected } };
    const [stage] = zookeeperProfile.desired({ ...input, config }, seen, fresh);
    return (stage?.wants ?? []).filter((w) => w.kind === 'do' || w.kind === 'wait').map(word);
  };

  it('takes the place of a lost server while the others serve, and not before', () => {
    expect(joins([2], { 2: undefined })).toContain('store.create/slots/zookeeper/2/2');
    expect(joins([2], { 2: undefined, 3: { serving: false } })).toEqual([
      'wait barrier: 2 other servers take part in the quorum',
    ]);
  });

  it('comes in addition where more are wanted, once all know each other', () => {
    expect(joins([], {})).toEqual([]);
    expect(joins([], {}, 5)).toContain('store.create/slots/zookeeper/4/1');
    const waits = ['wait barrier: all 3 servers take part and know each other'];
    expect(joins([], { 2: { ensemble: '1=10.0.0.1 2=10.0.0.2 3=10.0.0.9' } }, 5)).toEqual(waits);
    expect(joins([], { 2: { serving: false } }, 5)).toEqual(waits);
  });
});

describe('data', () => {
  it('gets an identity of its own for each host and each time that it is blank', () => {
    const volumeOf = (facts: Facts) => {
      const [want] = stageOf(facts, blank()).wants.filter((w) => w.kind === 'do');
      const text = want?.step.kind === 'file.write' ? want.step.content.join('') : '{}';
      return JSON.parse(text).volume as unknown;
    };
    const { host } = first();
    const all = [
      first({ roles: agreed }),
      by.facts(2, { roles: agreed }),
      first({ roles: agreed, at: instant(1) }),
      first({ roles: agreed, host: { ...host, bootId: 'later' } }),
    ].map(volumeOf);
    for (const volume of all) expect(volume).toMatch(/^[0-9a-f]{24}$/);
    expect(new Set(all).size).toBe(all.length);
  });

  it("that is not a founder's has no vote until it is synced", () => {
    const later = by.formed({
      slots: [by.slot(1, 1, { epoch: 2, founding: false }), by.slot(2), by.slot(3)],
    });
    const noted = { ...by.blank, marker: { kind: 'ok', value: by.marker(1) } } as const;
    const wanted = words(by.facts(1, { roles: known(later, at) }), blank({ data: known(noted, at) }));
    expect(wanted).toContain('file.write//var/lib/zookeeper/myid');
    expect(wanted).not.toContain('file.write//var/lib/zookeeper/initialize');
  });

  it('without a marker is left untouched', () => {
    const foreign = { ...by.blank, entries: ['myid', 'version-2'] };
    expect(words(by.facts(), blank({ data: known(foreign, at) }))).toEqual([
      'refuse: there is data without a marker of this agent: /var/lib/zookeeper/myid, /var/lib/zookeeper/version-2',
    ]);
    const log = { ...by.blank, logEntries: ['version-2'] };
    expect(words(by.facts(), blank({ data: known(log, at) }), { log: '/log/zk' })).toEqual([
      'refuse: there is data without a marker of this agent: /log/zk/version-2',
    ]);
  });

  it.each([
    ['cluster', { cluster: 'other' }],
    ['incarnation', { incarnation: 'inc-0' }],
    ['service', { service: 'zk2' }],
  ])('of another %s is refused', (_, more) => {
    const strange = by.data(1, { marker: { kind: 'ok', value: by.marker(1, more) } });
    expect(words(by.facts(), by.observed(1, { data: known(strange, at) }))).toEqual([
      expect.stringMatching(/^refuse: \/var\/lib\/zookeeper belongs to /),
    ]);
  });

  it('of a founder gets the file initialize beside its log, where the server expects it', () => {
    const value = by.marker(1);
    const noted = { ...by.blank, marker: { kind: 'ok', value }, logMarker: { kind: 'ok', value } } as const;
    const wanted = words(by.facts(), blank({ data: known(noted, at) }), { log: '/log/zk' });
    expect(wanted).toContain('file.write//log/zk/initialize');
    const begun = { ...noted, logEntries: ['version-2'] };
    expect(words(by.facts(), blank({ data: known(begun, at) }), { log: '/log/zk' })).not.toContain(
      'file.write//log/zk/initialize',
    );
  });

  it('whose log is not there, or is another one’s, is refused', () => {
    const seen = (more: object) => by.observed(1, { data: known(by.data(1, more), at) });
    const options = { log: '/log/zk' };
    expect(words(by.facts(), seen({}), options)).toEqual([
      expect.stringContaining('refuse: /log/zk has no marker'),
    ]);
    const other = { logMarker: { kind: 'ok', value: by.marker(2) } };
    expect(words(by.facts(), seen(other), options)).toEqual([
      expect.stringContaining('refuse: /log/zk belongs to volume vol-2'),
    ]);
    const own = { logMarker: { kind: 'ok', value: by.marker(1) } };
    expect(words(by.facts(), seen(own), options)).toContain('unit governed');
  });

  it('whose myid somebody changed is refused', () => {
    const changed = by.observed(1, { data: known(by.data(1, { myid: '2' }), at) });
    expect(words(by.facts(), changed)).toEqual([
      'refuse: /var/lib/zookeeper/myid says 2, and this data holds slot 1 (epoch 1)',
    ]);
  });

  it('whose slot another one has stops its server', () => {
    const over = by.formed({ slots: [by.slot(1), by.slot(1, 4, { epoch: 2 }), by.slot(2), by.slot(3)] });
    expect(words(by.facts(1, { roles: known(over, at) }), by.observed(1))).toEqual([
      'unit stopped',
      expect.stringMatching(/^refuse: slot 1 \(epoch 1\) of this data is superseded/),
    ]);
  });
});

describe('a running server', () => {
  it('wants nothing more', () => {
    expect(words(by.facts(), by.observed(1))).toEqual([...files, 'unit governed']);
  });

  it('that leads is restarted after the others', () => {
    const wanting = (...wants: readonly string[]) => {
      const base = by.facts(3);
      const governor = { well: true, wants };
      const peers = base.peers.map((p) =>
        p.status === undefined ? p : { ...p, status: { ...p.status, governor } },
      );
      return { ...base, peers };
    };
    expect(words(wanting('hostkeel-zookeeper.service'), by.observed(3)).at(-1)).toBe('unit held');
    expect(words(wanting(), by.observed(3)).at(-1)).toBe('unit governed');
    expect(words(wanting('other.service'), by.observed(3)).at(-1)).toBe('unit governed');
    const older = { ensemble: '1=10.0.0.1 2=10.0.0.9 3=10.0.0.3' };
    expect(words(by.facts(3, {}, { 2: older }), by.observed(3)).at(-1)).toBe('unit held');
    expect(words(by.facts(1, {}, { 2: older }), by.observed(1)).at(-1)).toBe('unit governed');
  });

  it('adds a new server to its settings once that server joins the quorum, and keeps it', () => {
    const grown = known(by.formed({ slots: [1, 2, 3, 4].map((n) => by.slot(n)) }), at);
    const knows = (fourth: ZookeeperFields, second: ZookeeperFields = {}): boolean => {
      const facts = by.facts(1, { roles: grown }, { 2: second });
      const services = { zookeeper: { ...by.told(4, fourth) } };
      const peers = [...facts.peers, answer(4, list([member(4)]), { services })];
      const file = stageOf({ ...facts, peers }, by.observed(1)).wants.find((w) => w.kind === 'file');
      return JSON.stringify(file).includes('server.4=');
    };
    expect(knows({ serving: false })).toBe(false);
    expect(knows({ serving: true })).toBe(true);
    const four = { ensemble: '1=10.0.0.1 2=10.0.0.2 3=10.0.0.3 4=10.0.0.4' };
    expect(knows({ serving: false, ...four })).toBe(false);
    expect(knows({ serving: false }, four)).toBe(true);
  });

  describe('that knows a fourth already', () => {
    const grown = known(by.formed({ slots: [1, 2, 3, 4].map((n) => by.slot(n)) }), at);
    const all = '1=10.0.0.1 2=10.0.0.2 3=10.0.0.3 4=10.0.0.4';
    const away = { serving: false, ensemble: null };
    const keeps = (
      others: { readonly [number: number]: ZookeeperFields | undefined },
      seen: Partial<Observed> = {},
      servers: readonly number[] = [1, 2, 3, 4],
      gone: readonly number[] = [],
    ): boolean => {
      const all = [1, 2, 3, 4].map((n) => member(n, gone.includes(n) ? { lifecycle: 'gone' } : {}));
      const facts = by.facts(1, { roles: grown, members: known(list(all), at) }, others);
      const told = others[4] === undefined ? {} : { services: { zookeeper: { ...by.told(4, others[4]) } } };
      const peers = [...facts.peers, answer(4, list([member(4)]), told)];
      const data = known(by.data(1, { servers }), at);
      const { wants } = stageOf({ ...facts, peers }, by.observed(1, { data, ...seen }));
      return JSON.stringify(wants.find((w) => w.kind === 'file')).includes('server.4=');
    };
    const notServing = { srvr: { kind: 'not-serving' }, conf: { kind: 'not-serving' } } as const;
    const starting = { srvr: { kind: 'refused' }, conf: { kind: 'refused' } } as const;

    it('keeps it after all hosts lose power, when no server reports its ensemble', () => {
      expect(keeps({ 2: away, 3: away, 4: away }, notServing)).toBe(true);
      expect(keeps({ 2: undefined, 3: undefined }, notServing)).toBe(true);
    });

    it('keeps it while a leader is looked for, and while its own server reads its settings', () => {
      expect(keeps({ 2: away, 3: away, 4: away }, starting)).toBe(true);
      expect(keeps({ 4: away }, starting)).toBe(true);
    });

    it("keeps it while the fourth server's agent is unreachable", () => {
      expect(keeps({})).toBe(true);
    });

    it('forgets it where the others run without it and it takes no part', () => {
      expect(keeps({ 4: { serving: false } })).toBe(false);
      expect(keeps({ 4: { serving: false }, 2: { ensemble: all } })).toBe(true);
    });

    it('forgets it where its host is lost for good before anybody runs with it', () => {
      expect(keeps({}, {}, [1, 2, 3, 4], [4])).toBe(false);
      expect(keeps({ 2: { ensemble: all } }, {}, [1, 2, 3, 4], [4])).toBe(true);
      expect(keeps({ 2: undefined }, {}, [1, 2, 3, 4], [4])).toBe(true);
    });

    it('does not learn of it while its own server reads its settings', () => {
      expect(keeps({ 4: { serving: true } }, starting, [1, 2, 3])).toBe(false);
      expect(keeps({ 4: { serving: true } }, {}, [1, 2, 3])).toBe(true);
    });
  });

  it('is not restarted while another one has a slot and takes no part, or says nothing', () => {
    for (const other of [{ serving: false }, undefined])
      expect(words(by.facts(1, {}, { 2: other }), by.observed(1)).at(-1)).toBe('unit held');
  });

  it('is not restarted where another one serves no client at this moment, whatever its agent last said', () => {
    const unit = (others: Observed['others']) =>
      words(by.facts(), by.observed(1, { others })).find((w) => w.startsWith('unit'));
    expect(unit({ 2: { kind: 'half-open', afterMs: 900 } })).toBe('unit held');
    expect(unit({ 2: { kind: 'not-serving' } })).toBe('unit held');
    expect(unit({ 2: { kind: 'refused' } })).toBe('unit held');
    expect(unit({ 2: { kind: 'not-listed' } })).toBe('unit governed');
  });

  it('is restarted only while the leader has all followers', () => {
    const unit = (syncedFollowers: number) => {
      const leader = { kind: 'said', value: { state: 'leader', syncedFollowers } } as const;
      return words(by.facts(), by.observed(1, { others: { 3: leader } })).at(-1);
    };
    expect([unit(1), unit(2)]).toEqual(['unit held', 'unit governed']);
    // Where clients come to an address of their own only its agent tells.
    const told = words(by.facts(1, {}, { 3: { synced: 1 } }), by.observed(1)).at(-1);
    expect(told).toBe('unit held');
    // It is the one that is missing.
    const leader = { kind: 'said', value: { state: 'leader', syncedFollowers: 1 } } as const;
    const hangs = by.observed(1, { srvr: { kind: 'half-open', afterMs: 900 }, others: { 3: leader } });
    expect(words(by.facts(), hangs)).toContain('unit governed');
  });

  it('is restarted once an hour where it runs with other servers than its settings name', () => {
    const value = { slot: 1, data: '/var/lib/zookeeper', peers: { 1: '10.0.0.1', 2: '10.0.0.2' } };
    const again = (more: Partial<Facts>, conf: Observed['conf'] = { kind: 'said', value }) =>
      stageOf(by.facts(1, more), by.observed(1, { conf })).wants.find((w) => w.kind === 'unit')?.again;
    const due = again({});
    expect(due).toMatchObject({
      restart: 'governed',
      because: expect.stringContaining('1=10.0.0.1 2=10.0.0.2,'),
    });
    const [note] = due?.beforeRestart ?? [];
    if (note?.kind !== 'state.note') throw new Error('nothing is noted');
    const state = { ...emptyState, notes: note.notes ?? {} };
    expect(again({ state })).toMatchObject({ restart: 'held' });
    const { wall, mono } = by.facts().at;
    const later = { wall: wall + 3_600_000, mono: mono + 3_600_000 };
    expect(again({ state, at: later })).toMatchObject({ restart: 'governed' });
    expect(again({}, { kind: 'not-listed' })).toBeUndefined();
    expect(again({}, by.observed(1).conf)).toBeUndefined();
  });

  it('restarts at once where it has found no quorum for a while, and not in an election', () => {
    const alone = by.observed(1, { srvr: { kind: 'not-serving' }, conf: { kind: 'not-serving' } });
    const others = { 2: { serving: false, mode: null }, 3: { serving: false, mode: null, synced: null } };
    const rule = (since: number) => {
      const stage = { result: 'waiting', reason: '', at: since, failures: 0, changed: [] } as const;
      const state = { ...emptyState, stages: { zookeeper: stage } };
      return stageOf(by.facts(1, { state }, others), alone).wants.find((w) => w.kind === 'unit')?.restart;
    };
    const now = by.facts().at.wall;
    expect([rule(now - 30_000), rule(now - 29_000)]).toEqual(['free', 'held']);
  });

  it('restarts for another ensemble, other memory and another unit, and for nothing else', () => {
    const cold = (facts: Facts, options = {}) =>
      stageOf(facts, by.observed(1), options).wants.find((w) => w.kind === 'unit')?.cold;
    const same = cold(by.facts());
    expect(cold(by.facts(1, { at: instant(9) }, { 2: { serving: false } }))).toBe(same);
    const moved = by.formed({ slots: [by.slot(1), by.slot(2, 4, { epoch: 2 }), by.slot(3)] });
    expect(cold(by.facts(1, { roles: known(moved, at) }))).not.toBe(same);
    expect(cold(by.facts(), { heap: '300MiB' })).not.toBe(same);
  });
});

describe('while the store is unreachable', () => {
  const silent = { roles: unknown<never>('throttled') };
  const { marker } = by.data(1);
  const down = by.observed(1, {
    unit: known(by.unit({ active: 'inactive' }), at),
    srvr: { kind: 'refused' },
  });

  it.each(['inactive', 'failed'] as const)('a server that is %s starts as it stands', (active) => {
    const unit = known(by.unit({ active }), at);
    expect(words(by.facts(1, silent), { ...down, unit })).toEqual([
      'unit.start/hostkeel-zookeeper.service',
      'wait barrier: the role store is read',
    ]);
  });

  it('a server whose first snapshot is torn may replay its logs, until that snapshot is purged', () => {
    const dropIn = '/run/systemd/system/hostkeel-zookeeper.service.d/replay.conf';
    const first = (more: object) =>
      words(by.facts(1, silent), { ...down, data: known(by.data(1, more), at) }).slice(0, 2);
    const start = 'unit.start/hostkeel-zookeeper.service';
    expect(first({ isFirstSnapshotTorn: true })).toEqual([`file ${dropIn}`, start]);
    expect(first({ hasReplayDropIn: true })).toEqual([`absent ${dropIn}`, start]);
  });

  it('a server waits where another one ran with its number: the slot may have passed on', () => {
    const rival = (more: ZookeeperFields) => words(by.facts(1, silent, { 2: { slot: 1, ...more } }), down);
    expect(rival({})).toEqual([
      'wait barrier: the role store shows which host holds slot 1',
      'wait barrier: the role store is read',
    ]);
    // It has only tried to get that slot.
    expect(rival({ follower_port: null })).toContain('unit.start/hostkeel-zookeeper.service');
  });

  it.each([
    ['it runs', by.observed(1)],
    ['it has no number', { ...down, data: known(by.blank, at) }],
    ['its myid is another', { ...down, data: known(by.data(1, { myid: '2' }), at) }],
    ['it has no settings', { ...down, data: known({ ...by.blank, marker, myid: '1' }, at) }],
  ])('nothing is started when %s', (_, seen) => {
    expect(words(by.facts(1, silent), seen)).toEqual(['wait barrier: the role store is read']);
  });
});

it('names what of the distribution and of the secret is missing', () => {
  const bundle = known({ name: 'orders', version: '1', credentials: {} }, at);
  const seen = by.observed(1, { missing: ['/usr/bin/java'] });
  expect(
    stageOf(by.facts(1, { secrets: bundle }), seen).prerequisites.map((p) => [p.missing, p.exit]),
  ).toEqual([
    ['key "peer" in secret orders', 'config'],
    ['/usr/bin/java', 'unavailable'],
  ]);
});
