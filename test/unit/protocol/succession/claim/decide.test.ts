/** Who may claim the next epoch, and what keeps one from it (the claim rule in docs/internals/protocol.md). */

import { describe, expect, it } from 'vitest';
import type { ArbiterView, SeenRecovery, SeenServer } from '../../../../../src/model/arbiter.ts';
import type { PeerAnswer } from '../../../../../src/model/peer.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import { staleAfterMs } from '../../../../../src/model/report.ts';
import type { RoleRecord } from '../../../../../src/model/roles.ts';
import { holderTerms } from '../../../../../src/protocol/lease/terms.ts';
import { decideRole } from '../../../../../src/protocol/role/decide.ts';
import type { LocalServer } from '../../../../../src/protocol/terms/types.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { arbiter, recovery, roleInput, seen } from '../../../../support/builders/role.ts';

const base = (baseGtid: string) => ({
  writers: [by.writerEntry(1, 'i-1', { baseGtid })],
  opened: [by.openedEntry(1)],
});
const data: Partial<LocalServer> = { blank: false, executed: 'a,b' };
const died = recovery('r1', 'i-1', 'i-2');

interface Scene {
  readonly self?: string;
  readonly record?: Partial<RoleRecord>;
  readonly local?: Partial<LocalServer>;
  readonly recoveries?: readonly SeenRecovery[];
  readonly servers?: readonly SeenServer[];
  readonly peers?: readonly PeerAnswer[];
  readonly acked?: number;
  readonly asked?: ArbiterView['asked'];
}

const inputOf = (scene: Scene) => {
  const { self = 'i-2', record = base('a'), local = {}, acked = 1 } = scene;
  const others = by.ids.filter((id) => id !== self);
  return roleInput({
    self,
    record,
    local: { ...data, ...local },
    facts: { peers: scene.peers ?? others.map((id) => (id === 'i-1' ? by.silent(id) : by.peer(id))) },
    input: {
      acknowledged: { epoch: acked, voters: 1 },
      arbiter: arbiter(scene.recoveries ?? [died], scene.servers ?? [], scene.asked ?? by.now),
    },
  });
};
const decide = (scene: Scene) => decideRole(inputOf(scene));

/** The entry that it claims, or why it does not. */
const outcome = (scene: Scene): unknown => {
  const decision = decide(scene);
  if (decision.kind !== 'create') return decision;
  return { key: decision.entry.key, ...JSON.parse(decision.entry.value) };
};

describe('a recovery that names this host', () => {
  it('lets it claim the next epoch, with what had ended before', () => {
    const older = recovery('r0', 'i-1', 'i-3');
    const running = recovery('r2', 'i-9', undefined, { kind: 'other' });
    expect(outcome({ recoveries: [died, running, older] })).toMatchObject({
      key: 'writer/2',
      epoch: 2,
      holder: { instance: 'i-2', server: by.serverOf('i-2') },
      recoveryUid: 'r1',
      recoveries: ['r0'],
      reason: 'recovery of i-1 (10.0.0.1)',
      baseGtid: 'a,b',
      voters: 1,
    });
  });

  it('lets no other host claim', () => {
    expect(decide({ self: 'i-3' })).toMatchObject({ kind: 'follow' });
  });

  it('counts once: not when an epoch is from it, nor when it had ended before one', () => {
    const own = by.writerEntry(2, 'i-3', { recoveryUid: 'r1' });
    const later = by.writerEntry(2, 'i-3', { recoveries: ['r1'] });
    for (const two of [own, later]) {
      const record = { writers: [...base('a').writers, two], opened: [by.openedEntry(1), by.openedEntry(2)] };
      expect(decide({ record, acked: 2 })).toMatchObject({ kind: 'follow', epoch: 2 });
    }
  });

  it('counts only for the recorded primary', () => {
    expect(decide({ recoveries: [recovery('r1', 'i-3', 'i-2')] })).toMatchObject({ kind: 'follow' });
    const intermediate = recovery('r1', 'i-1', 'i-2', { kind: 'intermediate' });
    expect(decide({ recoveries: [intermediate] })).toMatchObject({ kind: 'follow' });
  });

  it('counts for a successor that never became writable, though its death shows as an intermediate master’s', () => {
    const second = recovery('r2', 'i-2', 'i-3', { kind: 'intermediate' });
    const claimed = {
      writers: [...base('a').writers, by.writerEntry(2, 'i-2', { recoveryUid: 'r1', baseGtid: 'a' })],
      opened: [by.openedEntry(1)],
    };
    expect(outcome({ self: 'i-3', recoveries: [second, died] })).toMatchObject({
      key: 'writer/2',
      recoveryUid: 'r2',
    });
    expect(outcome({ self: 'i-3', record: claimed, recoveries: [second, died], acked: 2 })).toMatchObject({
      key: 'writer/3',
      recoveryUid: 'r2',
    });
  });

  describe('after the death of a primary that became writable a moment ago', () => {
    const record = {
      writers: [...base('a').writers, by.writerEntry(2, 'i-2', { recoveryUid: 'r1', baseGtid: 'a' })],
      opened: [by.openedEntry(1), by.openedEntry(2)],
    };
    const second = recovery('r2', 'i-2', 'i-3', { kind: 'intermediate' });
    const peers = [by.peer('i-1'), by.silent('i-2')];

    it('counts, though the arbiter still takes that one for a replica', () => {
      const scene = { self: 'i-3', record, recoveries: [second, died], acked: 2, peers };
      expect(outcome(scene)).toMatchObject({ key: 'writer/3', recoveryUid: 'r2', recoveries: [] });
    });

    it('does not once the writes were moved away from it before', () => {
      const taken = recovery('r3', 'i-2', 'i-1', { kind: 'takeover' });
      const scene = { record, recoveries: [second, taken, died], acked: 2, peers };
      expect(decide({ ...scene, self: 'i-3' })).toMatchObject({ kind: 'follow' });
      expect(outcome({ ...scene, self: 'i-1' })).toMatchObject({ key: 'writer/3', recoveryUid: 'r3' });
    });
  });

  it('as an intermediate master’s counts only if that primary had succeeded another', () => {
    const both = [by.openedEntry(1), by.openedEntry(2)];
    const writers = [...base('a').writers, by.writerEntry(2, 'i-1', { baseGtid: 'a' })];
    const below = recovery('r2', 'i-1', 'i-2', { kind: 'intermediate' });
    expect(decide({ record: { writers, opened: both }, recoveries: [below], acked: 2 }).kind).toBe('follow');
  });

  it("counts under any analysis, such as a dead co-master's, if the host that failed is the primary", () => {
    const other = recovery('r2', 'i-3', 'i-2', { kind: 'other' });
    const writers = [...base('a').writers, by.writerEntry(2, 'i-3', { baseGtid: 'a' })];
    const once = (opened: readonly number[]) =>
      decide({ record: { writers, opened: opened.map(by.openedEntry) }, recoveries: [other], acked: 2 }).kind;
    expect(once([1, 2])).toBe('create');
    expect(once([1])).not.toBe('create');
  });

  it('is obsolete once a newer one names another host', () => {
    const newer = recovery('r2', 'i-1', 'i-3');
    expect(decide({ recoveries: [newer, died] })).toMatchObject({ kind: 'follow' });
    expect(outcome({ self: 'i-3', recoveries: [newer, died] })).toMatchObject({
      recoveryUid: 'r2',
      recoveries: ['r1'],
    });
  });

  it('does not count when it failed, or while a newer one runs', () => {
    expect(decide({ recoveries: [{ ...died, successful: false }] })).toMatchObject({ kind: 'follow' });
    expect(decide({ recoveries: [recovery('r2', 'i-1'), died] })).toMatchObject({ kind: 'follow' });
  });

  it('is asked for after the record was read', () => {
    const asked = { ...by.now, mono: by.now.mono - 1 };
    expect(decide({ asked })).toMatchObject({ kind: 'wait', until: 'Orchestrator is queried again' });
  });

  it('is asked for again when the answer is 5 s old, however old the record is', () => {
    const aged = (ms: number) => {
      const asked = { ...by.now, mono: by.now.mono - ms };
      const input = inputOf({ asked });
      return decideRole({ ...input, roles: known(by.record(base('a')), asked) });
    };
    expect(aged(5_000).kind).toBe('create');
    expect(aged(5_001)).toMatchObject({ kind: 'wait', until: 'Orchestrator is queried again' });
  });

  it('does not count when the arbiter is unreachable', () => {
    const input = { ...inputOf({}), arbiter: unknown<ArbiterView>('no leader') };
    expect(decideRole(input)).toMatchObject({ kind: 'follow' });
  });
});

describe('the claimant', () => {
  it('applies what it received first', () => {
    expect(decide({ local: { received: 'pending' } })).toMatchObject({ kind: 'apply' });
    expect(decide({ local: { received: 'unknown' } })).toMatchObject({ kind: 'wait', for: ['the server'] });
  });

  it('must have all that the highest epoch began with', () => {
    const lacks = decide({ record: base('a,c') });
    expect(lacks).toMatchObject({
      kind: 'refuse',
      because: expect.stringContaining('it has a,b, and needs a,c'),
    });
  });

  it('is not blank, even where the epoch began with nothing', () => {
    expect(decide({ record: base(''), local: { blank: true, executed: '' } })).toMatchObject({
      kind: 'refuse',
    });
  });

  it('waits while the recorded primary’s own agent says that it is writable', () => {
    const word = (readOnly: boolean, server = by.serverOf('i-1')) =>
      decide({ peers: [by.peer('i-1', {}, { readOnly, server }), by.peer('i-3')] });
    expect(word(false)).toMatchObject({ kind: 'wait', for: ['i-1 (10.0.0.1)'] });
    expect(word(true).kind).toBe('create');
    expect(word(false, 'other data').kind).toBe('create');
  });

  it('ignores a hung agent’s status once a dead agent’s server would be fenced', () => {
    const word = (ageMs: number) =>
      decide({ peers: [by.peer('i-1', { ageMs }, { readOnly: false }), by.peer('i-3')] }).kind;
    const bound = staleAfterMs;
    expect([bound, word(0), word(bound), word(bound + 1)]).toEqual([7_000, 'wait', 'wait', 'create']);
  });

  it('claims a takeover at once, unless the arbiter, too, sees the old one writable again', () => {
    const takeover = recovery('r1', 'i-1', 'i-2', { kind: 'takeover' });
    const peers = [by.peer('i-1', {}, { readOnly: false }), by.peer('i-3')];
    const with1 = (readOnly: boolean) =>
      decide({ recoveries: [takeover], peers, servers: [seen('i-1', undefined, { readOnly })] });
    expect(with1(true).kind).toBe('create');
    expect(with1(false).kind).toBe('wait');
  });

  it('records ended, acknowledged and orphaned recoveries as settled, so that no later claim uses them', () => {
    const other = (uid: string, more: Partial<SeenRecovery>) =>
      recovery(uid, 'i-9', undefined, { kind: 'other', ...more });
    const recoveries = [
      died,
      other('r5', { orphaned: true }),
      other('r4', { acknowledged: true }),
      other('r3', {}),
      other('r2', { endedAt: 'then' }),
    ];
    expect(outcome({ recoveries })).toMatchObject({ recoveries: ['r2', 'r4', 'r5'] });
  });

  it('records a takeover, and fences a server that anything else made writable', () => {
    const open = { open: true, openSince: by.now.mono };
    const servers = [seen('i-1', undefined, { readOnly: true })];
    const recoveries = [recovery('r1', 'i-1', 'i-2', { kind: 'takeover' })];
    const claimed = outcome({ recoveries, servers, local: open });
    const reason = 'takeover from i-1 (10.0.0.1)';
    expect(claimed).toMatchObject({ key: 'writer/2', reason, takeover: true, terms: holderTerms() });
    expect(outcome({})).toMatchObject({ takeover: false });
    expect(decide({ local: open }).kind).toBe('close');
  });

  it('records the recovery of a crashed primary that is back read-only as a failover, with the precautions of a takeover', () => {
    const servers = [seen('i-1', undefined, { readOnly: true })];
    const recoveries = [recovery('r1', 'i-1', 'i-2', { kind: 'takeover' })];
    const outage = {
      epoch: 1,
      cause: 'closed',
      since: by.now.mono,
      causeSince: by.now.mono,
      hasFailed: true,
    } as const;
    const election = { elects: 'backstop', hasSeenPrimary: true, outage } as const;
    const decision = decideRole({ ...inputOf({ recoveries, servers }), election });
    expect(decision.kind === 'create' && JSON.parse(decision.entry.value)).toMatchObject({
      reason: 'recovery of i-1 (10.0.0.1)',
      takeover: true,
      unplanned: true,
    });
  });

  it('is in the group', () => {
    const input = inputOf({});
    const members = known(by.members(by.ids, { 'i-2': 'gone' }), by.now);
    expect(decideRole({ ...input, members })).toMatchObject({ kind: 'follow' });
    const orphan = arbiter(
      [recovery('r1', 'i-1', undefined, { orphaned: true })],
      [seen('i-1', undefined, { alive: false }), seen('i-2', 'i-1'), seen('i-3', 'i-2')],
    );
    expect(decideRole({ ...input, members, arbiter: orphan })).toMatchObject({
      kind: 'refuse',
      because: expect.stringContaining('not in the group any more'),
    });
  });

  it('is on the list of voters', () => {
    const voters = [by.votersEntry(['i-1', 'i-3'])];
    expect(decide({ record: { ...base('a'), voters } })).toMatchObject({ kind: 'follow', epoch: 1 });
  });
});

describe('an orphaned recovery', () => {
  const orphan = recovery('r1', 'i-1', undefined, { orphaned: true });
  const dead = seen('i-1', undefined, { alive: false });
  it('is claimed by the server from which all live servers replicate, directly or not', () => {
    const claims = (servers: readonly SeenServer[]) => decide({ recoveries: [orphan], servers }).kind;
    expect(claims([dead, seen('i-2', 'i-1'), seen('i-3', 'i-2')])).toBe('create');
    expect(claims([dead, seen('i-2', 'i-1'), seen('i-3', 'i-1')])).toBe('follow');
    expect(claims([seen('i-1'), seen('i-2', 'i-1'), seen('i-3', 'i-2')])).toBe('follow');
    expect(claims([seen('i-2', 'i-1'), seen('i-3', 'i-2')])).toBe('follow');
  });

  it('is not claimed by that server if the recovery named another', () => {
    const { endedAt: _, ...named } = recovery('r1', 'i-1', 'i-3', { orphaned: true });
    const servers = [dead, seen('i-2', 'i-1'), seen('i-3', 'i-2')];
    expect(decide({ recoveries: [named], servers }).kind).toBe('follow');
  });

  it('is not claimed while somebody may still run it', () => {
    const servers = [dead, seen('i-2', 'i-1'), seen('i-3', 'i-2')];
    expect(decide({ recoveries: [recovery('r1', 'i-1')], servers }).kind).toBe('follow');
  });
});

describe('an epoch that was never activated', () => {
  const record = {
    writers: [...base('a').writers, by.writerEntry(2, 'i-3', { baseGtid: 'a' })],
    opened: [by.openedEntry(1)],
  };
  const gone = known(by.members(by.ids, { 'i-3': 'gone' }), by.now);
  const others = (executed: string, more = {}) => [
    by.peer('i-1', { acknowledged: 2, voters: 1 }, { executed, blank: false, readOnly: true, ...more }),
    by.silent('i-3'),
  ];
  const lost = (peers: readonly PeerAnswer[], local: Partial<LocalServer> = {}) =>
    decideRole({ ...inputOf({ record, acked: 2, peers, recoveries: [], local }), members: gone });

  it('is succeeded by the voter with the most transactions, once its holder is gone', () => {
    expect(lost(others('a'))).toMatchObject({ kind: 'create', entry: { key: 'writer/3' } });
    expect(lost(others('a,b,c'))).toMatchObject({ kind: 'wait', for: ['i-1 (10.0.0.1)'] });
    expect(lost(others('a,c'))).toMatchObject({
      kind: 'refuse',
      because: expect.stringContaining('no voter has'),
    });
  });

  it('goes to the lowest id among equals', () => {
    expect(lost(others('a,b'))).toMatchObject({
      kind: 'wait',
      until: 'writer/3 is claimed',
      for: ['i-1 (10.0.0.1)'],
    });
  });

  it('waits for a majority, and for what they still have to apply', () => {
    expect(lost([by.silent('i-1'), by.silent('i-3')])).toMatchObject({
      kind: 'wait',
      until: '2 voters report their positions',
      for: ['i-1 (10.0.0.1)', 'i-3 (10.0.0.3)'],
    });
    const hangs = by.peer('i-1', { acknowledged: 2, voters: 1, ageMs: 60_000 }, { executed: 'a' });
    expect(lost([hangs, by.silent('i-3')])).toMatchObject({ until: '2 voters report their positions' });
    const left = known(by.members(by.ids, { 'i-1': 'gone', 'i-3': 'gone' }), by.now);
    const alone = inputOf({ record, acked: 2, peers: others('a'), recoveries: [] });
    expect(decideRole({ ...alone, members: left })).toMatchObject({
      until: '2 voters report their positions',
    });
    expect(lost(others('a', { received: 'pending' }))).toMatchObject({
      kind: 'wait',
      for: ['i-1 (10.0.0.1)'],
    });
    expect(lost(others('a'), { received: 'pending' }).kind).toBe('apply');
  });

  it('stays with an unreachable holder, and passes on when its agent releases it', () => {
    const silent = decide({ record, acked: 2, peers: others('a'), recoveries: [] });
    expect(silent).toMatchObject({ kind: 'wait', until: 'opened/2' });
    const holder = { instance: 'i-3', server: by.serverOf('i-3') };
    const released = by.peer(
      'i-3',
      { acknowledged: 2, voters: 1, closedEpochs: [2], holder },
      { executed: 'a', readOnly: true },
    );
    const [first] = others('a');
    const peers = first === undefined ? [] : [first, released];
    expect(decide({ record, acked: 2, peers, recoveries: [] }).kind).toBe('create');
  });

  it('falls to others when its instance has other data now, be it this one', () => {
    const replaced = (instance: string) => {
      const holder = { instance, server: 'lost' };
      const writers = [...base('a').writers, by.writerEntry(2, instance, { holder, baseGtid: 'a' })];
      const third = by.peer('i-3', { acknowledged: 2, voters: 1 }, { executed: 'a', readOnly: true });
      const peers = [by.silent('i-1'), third];
      return decide({ record: { ...record, writers }, acked: 2, peers, recoveries: [] });
    };
    const claim = { kind: 'create', entry: { key: 'writer/3' } };
    expect(replaced('i-3')).toMatchObject({
      ...claim,
      because: expect.stringContaining('i-3 has other data now'),
    });
    expect(replaced('i-2')).toMatchObject({
      ...claim,
      because: expect.stringContaining('this instance has other data now'),
    });
  });

  it('is left to the successor that the arbiter names', () => {
    const named = recovery('r2', 'i-3', 'i-1', { kind: 'intermediate' });
    const input = {
      ...inputOf({ record, acked: 2, peers: others('a'), recoveries: [named] }),
      members: gone,
    };
    expect(decideRole(input)).toMatchObject({ kind: 'wait', until: 'opened/2' });
  });
});
