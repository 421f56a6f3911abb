/** When the holder of the highest epoch opens (the opening, lease, store-outage and fast-fencing rules in docs/internals/protocol.md). */
import { describe, expect, it } from 'vitest';
import type { ArbiterView, SeenRecovery } from '../../../../src/model/arbiter.ts';
import { defaultTerms, longestTerms } from '../../../../src/model/lease.ts';
import type { MemberList } from '../../../../src/model/membership.ts';
import type { PeerAnswer } from '../../../../src/model/peer.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import type { ClaimEntry, RoleRecord } from '../../../../src/model/roles.ts';
import { fenceEnd, holderTerms, termsOf } from '../../../../src/protocol/lease/terms.ts';
import { decideRole } from '../../../../src/protocol/role/decide.ts';
import { premisesReport } from '../../../../src/protocol/terms/premises-report.ts';
import { type LocalServer, type RoleInput, takeoverGraceMs } from '../../../../src/protocol/terms/types.ts';
import * as by from '../../../support/builders/mysql.ts';
import { arbiter, recovery, roleInput, seen } from '../../../support/builders/role.ts';

const claimedRecord: Partial<RoleRecord> = {
  writers: [by.writerEntry(1, 'i-1'), by.writerEntry(2, 'i-2', { recoveryUid: 'r1', recoveries: ['r0'] })],
  opened: [by.openedEntry(1)],
};
const openedRecord: Partial<RoleRecord> = {
  ...claimedRecord,
  opened: [by.openedEntry(1), by.openedEntry(2)],
};
const longest = termsOf({ terms: longestTerms });
const over = by.now.mono - fenceEnd(0, longest);
const holder = (id: string) => ({ instance: id, server: by.serverOf(id) });
const acked = { acknowledged: 2, voters: 1 };
const third = by.peer('i-3', acked, { readOnly: true });

interface Scene {
  readonly record?: Partial<RoleRecord>;
  readonly local?: Partial<LocalServer>;
  readonly peers?: readonly PeerAnswer[];
  readonly input?: Partial<RoleInput>;
}

const inputOf = ({
  record = claimedRecord,
  local = {},
  peers = [by.silent('i-1'), third],
  input = {},
}: Scene) =>
  roleInput({
    self: 'i-2',
    record,
    local: { blank: false, executed: 'a', ...local },
    facts: { peers },
    input: {
      acknowledged: { epoch: 2, voters: 1 },
      arbiter: arbiter([recovery('r1', 'i-1', 'i-2')]),
      claimed: { epoch: 2, mono: over },
      ...input,
    },
  });
/** The cloud has not known it for ten minutes. */
const forgotten = (id: string) => {
  const list = by.members(by.ids, { [id]: 'gone' });
  const members = list.members.map((m) => (m.id === id ? { ...m, forgottenSince: 0 } : m));
  return known({ ...list, members }, by.now);
};
const decide = (scene: Scene) => decideRole(inputOf(scene));
const opened = (scene: Scene): unknown => {
  const decision = decide(scene);
  return decision.kind === 'create' ? JSON.parse(decision.entry.value) : decision;
};

describe('a claimed epoch', () => {
  it.each([
    ['subscriptions-without-wait', 1, 5_003],
    ['subscriptions-without-wait', 0, 3_503],
    ['skipped-errors', 1, 3_503],
  ])('waits for the fence of a primary whose commits skip the wait: %s in epoch %i', (name, epoch, ms) => {
    const terms = holderTerms(true, { acks: 1 });
    const writers = [by.writerEntry(1, 'i-1', { terms }), ...(claimedRecord.writers?.slice(1) ?? [])];
    const broken = [{ name, because: '', remedy: '' }];
    const published = { mysql: premisesReport.write({ primaryPremises: { epoch, number: 1, broken } }) };
    const decision = decide({
      record: { ...claimedRecord, writers },
      local: { published },
      input: { claimed: { epoch: 2, mono: by.now.mono } },
    });
    expect(decision).toMatchObject({ kind: 'wait', due: by.now.mono + ms });
  });

  it('is activated after the fence wait', () => {
    expect(opened({})).toMatchObject({ epoch: 2, previousClosed: 'lease' });
    const early = decide({ input: { claimed: { epoch: 2, mono: over + 1 } } });
    // The loop looks again at that instant, not a second later.
    expect(early).toMatchObject({ kind: 'wait', due: by.now.mono + 1 });
    expect(early).toMatchObject({
      kind: 'wait',
      for: ['i-1 (10.0.0.1)'],
      because: expect.stringContaining('in 1ms'),
    });
    expect(decide({ input: { claimed: { epoch: 2, mono: by.now.mono - 7 } } })).toMatchObject({
      because: expect.stringContaining('its lease expires in 12s'),
    });
  });

  it('waits for a majority, counted from when this agent knew of it', () => {
    const { claimed: _, ...input } = inputOf({ peers: [by.silent('i-1'), by.peer('i-3')] });
    expect(decideRole(input)).toMatchObject({ kind: 'wait', for: ['i-1 (10.0.0.1)', 'i-3 (10.0.0.3)'] });
    expect(decide({ input: { claimed: { epoch: 1, mono: over } } })).toMatchObject({
      kind: 'wait',
      until: 'this agent has seen a majority acknowledge epoch 2',
    });
  });

  it('is confirmed as the highest after the wait', () => {
    const roles = known(by.record(claimedRecord), { ...by.now, mono: by.now.mono - 1 });
    const anew = { kind: 'wait', until: 'epoch 2 is confirmed again as the highest' };
    const roleStore = 'dynamodb';
    const claimed = { epoch: 2, mono: over };
    expect(decide({ input: { roles, roleStore, claimed } })).toMatchObject(anew);
    const earlier = arbiter([], [], roles.at);
    const input = { roles, roleStore, claimed: { epoch: 2, mono: over - 1 }, arbiter: earlier } as const;
    expect(decide({ input }).kind).toBe('create');
    // SSM may be behind for any time: there it is the voters' word that is asked for.
    expect(decide({ input: { peersAsked: by.now.mono - 1 } })).toMatchObject(anew);
    expect(decide({ peers: [by.silent('i-1'), by.silent('i-3')] })).toMatchObject(anew);
  });

  it('waits for the unknown holder of an epoch that the store’s answer skips', () => {
    const writers = [by.writerEntry(1, 'i-1'), by.writerEntry(3, 'i-2')];
    const record = { ...claimedRecord, writers };
    const word = { acknowledged: 3, voters: 1, holder: holder('i-1'), closedEpochs: [1] };
    const peers = [by.peer('i-1', word), by.peer('i-3', { acknowledged: 3, voters: 1 })];
    const input = { acknowledged: { epoch: 3, voters: 1 }, claimed: { epoch: 3, mono: over + 1 } };
    expect(decide({ record, peers, input })).toMatchObject({
      kind: 'wait',
      for: ['the unknown holder of epoch 2'],
    });
  });

  it('does not become writable without the store', () => {
    const roles = unknown('throttled', known(by.record(claimedRecord), by.now));
    expect(decide({ input: { roles } })).toMatchObject({ kind: 'wait', for: ['the role store'] });
  });

  it('applies what it received, also when that shows only now', () => {
    expect(decide({ local: { receives: true } }).kind).toBe('apply');
    expect(decide({ local: { received: 'pending' } }).kind).toBe('apply');
  });
});

describe('the fence wait', () => {
  const just = { claimed: { epoch: 2, mono: by.now.mono } };
  const told = (more: object) => [
    by.peer('i-1', { ...acked, holder: holder('i-1'), closedEpochs: [1], ...more }),
    third,
  ];

  it('is skipped when the old primary’s agent reports its epoch released', () => {
    expect(opened({ peers: told({}), input: just })).toMatchObject({ previousClosed: 'ack' });
  });

  it('is as long as the older primary’s entry says', () => {
    const due = (roleStore: RoleInput['roleStore'], more: Partial<ClaimEntry> = {}) => {
      const writers = [by.writerEntry(1, 'i-1', more), by.writerEntry(2, 'i-2', { recoveryUid: 'r1' })];
      const decision = decide({ record: { ...claimedRecord, writers }, input: { ...just, roleStore } });
      return decision.kind === 'wait' && decision.due !== undefined ? decision.due - by.now.mono : undefined;
    };
    expect([due('ssm'), due('dynamodb')]).toEqual([12_007, 12_007]);
    const terms = holderTerms();
    expect([due('ssm', { terms }), due('dynamodb', { terms })]).toEqual([5_003, 5_003]);
    expect(due('ssm', { terms: { ...terms, leaseMs: 4_000 } })).toBe(6_004);
    expect(due('ssm', { terms: { ...terms, noticeMs: 1_500, closeMs: 2_000 } })).toBe(7_005);
  });

  it('counts from a voter’s last renewal, if only voters renew and they know the epoch', () => {
    const due = (roleStore: RoleInput['roleStore'], terms: ClaimEntry['terms'], lastProof: number) => {
      const writers = [by.writerEntry(1, 'i-1', { terms }), by.writerEntry(2, 'i-2', { recoveryUid: 'r1' })];
      const claimed = { epoch: 2, mono: by.now.mono, lastProof: by.now.mono + lastProof };
      const decision = decide({ record: { ...claimedRecord, writers }, input: { roleStore, claimed } });
      return decision.kind === 'wait' && decision.due !== undefined
        ? decision.due - by.now.mono
        : decision.kind;
    };
    const terms = holderTerms();
    const { named: _, ...unnamed } = terms;
    expect(due('ssm', terms, -3_000)).toBe(2_003);
    expect(due('ssm', terms, -8_000)).toBe('create');
    expect(due('ssm', terms, 3_000)).toBe(5_003);
    expect([due('dynamodb', terms, -8_000), due('ssm', unnamed, -8_000)]).toEqual([5_003, 5_003]);
    expect(due('ssm', longestTerms, -8_000)).toBe(12_007);
  });

  it('is skipped by that report at any age: it is on disk', () => {
    expect(opened({ peers: told({ ageMs: 900_000 }), input: just })).toMatchObject({ previousClosed: 'ack' });
  });

  it.each([
    ['another epoch', { closedEpochs: [0] }],
    ['other data', { holder: { instance: 'i-1', server: 'other' } }],
    ['another incarnation', { incarnation: 'inc-0' }],
    ['an agent that has lost its state', { record: 'new' }],
  ])('is not skipped on the report of %s', (_, more) => {
    expect(decide({ peers: told(more), input: just })).toMatchObject({
      kind: 'wait',
      for: ['i-1 (10.0.0.1)'],
    });
  });

  it('is skipped when the cloud says that the machine is terminated, not when it is only absent', () => {
    const list = by.members(by.ids, { 'i-1': 'gone' });
    expect(opened({ input: { ...just, members: known(list, by.now) } })).toMatchObject({
      previousClosed: 'gone',
    });
    const absent = list.members.map(({ machine: _, ...member }) => member);
    const members = known({ ...list, members: absent }, by.now);
    expect(decide({ input: { ...just, members } }).kind).toBe('wait');
    expect(decide({ input: { ...just, members: forgotten('i-1') } }).kind).toBe('wait');
  });

  it('is skipped when the cloud says that the machine is stopped, asked after the claim was acknowledged', () => {
    const list = by.members();
    const stopped = list.members.map((m) => (m.id === 'i-1' ? { ...m, machine: 'stopped' as const } : m));
    const readAt = (mono: number) => known({ ...list, members: stopped }, { ...by.now, mono });
    expect(opened({ input: { ...just, members: readAt(by.now.mono) } })).toMatchObject({
      previousClosed: 'gone',
    });
    expect(decide({ input: { ...just, members: readAt(by.now.mono - 1) } })).toMatchObject({
      kind: 'wait',
      for: ['i-1 (10.0.0.1)'],
    });
  });

  it('is skipped if the instance has other data now, and its only server is read-only', () => {
    const other = { holder: { instance: 'i-1', server: 'other' } };
    const replaced = (more: object, published: object) => [
      by.peer('i-1', { ...acked, ...other, closedEpochs: [1], ...more }, { server: 'other', ...published }),
      third,
    ];
    const word = (more: object, published: object) =>
      decide({ peers: replaced(more, published), input: just }).kind;
    expect(opened({ peers: replaced({}, { readOnly: true }), input: just })).toMatchObject({
      previousClosed: 'ack',
    });
    expect(word({}, { readOnly: false })).toBe('wait');
    expect(word({}, {})).toBe('wait');
    expect(word({ closedEpochs: [] }, { readOnly: true })).toBe('wait');
    expect(word({ incarnation: 'inc-0' }, { readOnly: true })).toBe('wait');
    // Another machine may have the old one's id.
    const ofStatic = { peers: replaced({}, { readOnly: true }), input: { ...just, unproved: true } };
    expect(decide(ofStatic)).toMatchObject({ kind: 'wait', for: ['i-1 (10.0.0.1)'] });
  });

  it('is for every epoch back to the newest that was activated, and for no older one', () => {
    const record = {
      writers: [
        by.writerEntry(1, 'i-3'),
        by.writerEntry(2, 'i-1'),
        by.writerEntry(3, 'i-3'),
        by.writerEntry(4, 'i-2'),
      ],
      opened: [by.openedEntry(1), by.openedEntry(2)],
    };
    const at4 = (peers: readonly PeerAnswer[]) =>
      opened({
        record,
        peers,
        input: { claimed: { epoch: 4, mono: by.now.mono }, acknowledged: { epoch: 4, voters: 1 } },
      });
    const closed = (id: string, closedEpochs: number[]) =>
      by.peer(id, { acknowledged: 4, voters: 1, holder: holder(id), closedEpochs });
    expect(at4([closed('i-1', [2]), closed('i-3', [3])])).toMatchObject({ epoch: 4, previousClosed: 'ack' });
    expect(at4([closed('i-1', [2]), closed('i-3', [1])])).toMatchObject({
      kind: 'wait',
      for: ['i-3 (10.0.0.3)'],
    });
  });

  it('is not for this server’s own older epoch', () => {
    const record = {
      writers: [by.writerEntry(1, 'i-2'), by.writerEntry(2, 'i-2')],
      opened: [by.openedEntry(1)],
    };
    expect(opened({ record, input: just })).toMatchObject({ previousClosed: 'ack' });
  });

  it('covers the successor of an earlier recovery: a takeover may have made it writable without an epoch', () => {
    const named = arbiter([recovery('r1', 'i-1', 'i-2'), recovery('r0', 'i-1', 'i-3', { kind: 'takeover' })]);
    const grace = takeoverGraceMs + longest.closeMs + longest.marginMs;
    const waited = (ms: number, peers: readonly PeerAnswer[], more: Partial<RoleInput> = {}) =>
      decide({ peers, input: { arbiter: named, claimed: { epoch: 2, mono: by.now.mono - ms }, ...more } });
    const silentThird = [...told({}).slice(0, 1), by.silent('i-3')];
    expect(waited(grace - 1, silentThird)).toMatchObject({ kind: 'wait', for: ['i-3 (10.0.0.3)'] });
    expect(waited(grace, silentThird).kind).toBe('create');
    expect(waited(0, told({})).kind).toBe('create');
    const before = by.peer('i-3', { acknowledged: 1, voters: 1 }, { readOnly: true });
    expect(waited(0, [...told({}).slice(0, 1), before]).kind).toBe('wait');
    const terminated = known(by.members(by.ids, { 'i-3': 'gone' }), by.now);
    expect(waited(0, silentThird, { members: terminated }).kind).toBe('create');
  });

  it('covers no server that a takeover cannot have made writable', () => {
    const silentThird = [...told({}).slice(0, 1), by.silent('i-3')];
    const following = (before: SeenRecovery) =>
      decide({
        peers: silentThird,
        input: { ...just, arbiter: arbiter([recovery('r1', 'i-1', 'i-2'), before]) },
      }).kind;
    expect(following(recovery('r0', 'i-1', 'i-3'))).toBe('wait');
    expect(following(recovery('r0', 'i-1', 'i-3', { kind: 'intermediate' }))).toBe('create');
    expect(following(recovery('r0', 'i-1', undefined, { endedAt: 'then' }))).toBe('create');
  });

  it('is only the lease for the primary before, although a late recovery had named it', () => {
    const named = arbiter([recovery('r1', 'i-1', 'i-2'), recovery('r0', 'i-3', 'i-1')]);
    expect(opened({ input: { arbiter: named } })).toMatchObject({ epoch: 2, previousClosed: 'lease' });
    expect(decide({ input: { arbiter: named, claimed: { epoch: 2, mono: over + 1 } } }).kind).toBe('wait');
  });

  it('covers a recovery’s successor while its agent reports it writable', () => {
    const named = arbiter([recovery('r1', 'i-1', 'i-2'), recovery('r0', 'i-1', 'i-3', { kind: 'takeover' })]);
    const open = by.peer('i-3', acked, { readOnly: false });
    const decision = decide({ peers: [...told({}).slice(0, 1), open], input: { ...just, arbiter: named } });
    expect(decision).toMatchObject({ kind: 'wait', for: ['i-3 (10.0.0.3)'] });
  });

  it('covers no machine of long ago, which the cloud calls terminated', () => {
    const old = arbiter([recovery('r1', 'i-1', 'i-2'), recovery('r0', 'i-1', 'i-9')]);
    const waited = (list: MemberList) =>
      decide({ peers: told({}), input: { ...just, arbiter: old, members: known(list, by.now) } });
    const wait = { kind: 'wait', for: ['10.0.0.9'] };
    const gone = by.members([...by.ids, 'i-9'], { 'i-9': 'gone' });
    expect(waited(gone).kind).toBe('create');
    expect(waited(by.members([...by.ids, 'i-9']))).toMatchObject(wait);
    // Nobody says what became of it, or another one has its address now.
    expect(waited(by.members())).toMatchObject(wait);
    const heir = by.members(['i-4']).members.map((m) => ({ ...m, address: '10.0.0.9' }));
    expect(waited({ ...gone, members: [...gone.members, ...heir] })).toMatchObject(wait);
  });

  it('is as long for a takeover’s successor that has claimed: its agent may have hung since', () => {
    const grace = takeoverGraceMs + longest.closeMs + longest.marginMs;
    const waited = (ms: number, reason: string, more: { readonly takeover?: boolean } = {}) => {
      const before = by.writerEntry(2, 'i-3', { reason, ...more });
      const record = { writers: [by.writerEntry(1, 'i-1'), before, by.writerEntry(3, 'i-2')] };
      const claimed = { epoch: 3, mono: by.now.mono - ms };
      const input = { claimed, acknowledged: { epoch: 3, voters: 1 } };
      const word = { acknowledged: 3, voters: 1, holder: holder('i-1'), closedEpochs: [1] };
      const peers = [by.peer('i-1', word), by.silent('i-3')];
      return decide({ record: { ...record, opened: [by.openedEntry(1)] }, peers, input });
    };
    const takeover = { takeover: true };
    expect(waited(grace - 1, 'a takeover', takeover)).toMatchObject({
      kind: 'wait',
      for: ['i-3 (10.0.0.3)'],
    });
    expect(waited(grace, 'a takeover', takeover).kind).toBe('create');
    expect(waited(grace - 1, 'a recovery').kind).toBe('create');
  });

  it('is one lease again once that successor has activated its epoch', () => {
    const before = by.writerEntry(2, 'i-3', { takeover: true });
    const record = {
      writers: [by.writerEntry(1, 'i-1'), before, by.writerEntry(3, 'i-2')],
      opened: [by.openedEntry(1), by.openedEntry(2)],
    };
    const claimed = { epoch: 3, mono: over };
    const input = { claimed, acknowledged: { epoch: 3, voters: 1 } };
    const peers = [by.peer('i-1', { acknowledged: 3, voters: 1 }), by.silent('i-3')];
    expect(decide({ record, peers, input }).kind).toBe('create');
  });

  it('covers everybody when the recovery of the claim died with its leader', () => {
    const orphan = arbiter([recovery('r1', 'i-1', undefined, { orphaned: true })]);
    const silentThird = [...told({}).slice(0, 1), by.silent('i-3')];
    expect(decide({ peers: silentThird, input: { ...just, arbiter: orphan } })).toMatchObject({
      kind: 'wait',
      for: ['i-3 (10.0.0.3)'],
    });
  });
});

describe('the arbiter', () => {
  it('must have no unfinished recovery, except an orphaned or settled one', () => {
    const running = recovery('r9', 'i-3', undefined, { kind: 'intermediate' });
    const by9 = (more: object) => decide({ input: { arbiter: arbiter([{ ...running, ...more }]) } });
    expect(by9({})).toMatchObject({ kind: 'wait', until: 'recovery r9 ends' });
    expect(by9({ orphaned: true }).kind).toBe('create');
    expect(by9({ acknowledged: true }).kind).toBe('create');
  });

  it('must not have named another successor since', () => {
    const rival = recovery('r9', 'i-2', 'i-3', { kind: 'intermediate' });
    const with9 = (more: object, input: Partial<RoleInput> = {}) =>
      decide({ input: { arbiter: arbiter([{ ...rival, ...more }]), ...input } });
    expect(with9({})).toMatchObject({ kind: 'wait', until: 'i-3 (10.0.0.3) claims the next epoch' });
    const local = { closedSince: by.now.mono - 60_000 };
    const settled = arbiter([{ ...rival, acknowledged: true }]);
    expect(decide({ local, input: { arbiter: settled } }).kind).toBe('create');
    expect(with9({ uid: 'r0' }).kind).toBe('create');
    expect(with9({}, { members: known(by.members(by.ids, { 'i-3': 'gone' }), by.now) }).kind).toBe('create');
    // One that the cloud knows no more will not claim, but it may have been opened a moment ago.
    const members = forgotten('i-3');
    expect(with9({}, { members })).toMatchObject({ until: 'this server has been read-only for 60 s' });
    const input = { arbiter: arbiter([rival]), members };
    expect(decide({ local, input }).kind).toBe('create');
  });

  it('was asked after the record', () => {
    const view = arbiter([], [], { ...by.now, mono: by.now.mono - 1 });
    expect(decide({ input: { arbiter: view } })).toMatchObject({
      kind: 'wait',
      until: 'Orchestrator is queried again',
    });
  });

  it('is replaced, while unreachable, by the reports of all voters that are not gone', () => {
    const silence = { arbiter: unknown<ArbiterView>('no leader') };
    const local = { closedSince: by.now.mono - 60_000 };
    const closed = by.peer('i-1', acked, { readOnly: true });
    expect(decide({ local, input: silence })).toMatchObject({ kind: 'wait', for: ['i-1 (10.0.0.1)'] });
    expect(decide({ local, peers: [closed, third], input: silence }).kind).toBe('create');
    expect(decide({ peers: [closed, third], input: silence }).kind).toBe('wait');
    const short = { closedSince: by.now.mono - 59_999 };
    expect(decide({ local: short, peers: [closed, third], input: silence }).kind).toBe('wait');
    // A takeover may have opened it since.
    const hung = by.peer('i-1', { ...acked, ageMs: 10_001 }, { readOnly: true });
    expect(decide({ local, peers: [hung, third], input: silence })).toMatchObject({
      kind: 'wait',
      for: ['i-1 (10.0.0.1)'],
    });
    const open = by.peer('i-1', acked, { readOnly: false });
    expect(decide({ local, peers: [open, third], input: silence }).kind).toBe('wait');
    // What they know, they know of another list.
    const old = { acknowledged: 2, voters: 0 };
    const others = ['i-1', 'i-3'].map((id) => by.peer(id, old, { readOnly: true }));
    expect(decide({ local, peers: others, input: silence }).kind).toBe('wait');
    const gone = known(by.members(by.ids, { 'i-1': 'gone' }), by.now);
    expect(decide({ local, input: { ...silence, members: gone } }).kind).toBe('create');
  });
});

describe('the recorded primary after a start of its server', () => {
  const own = (scene: Scene) => decide({ record: openedRecord, ...scene });

  it('becomes writable while its epoch is confirmed as the highest', () => {
    expect(own({})).toMatchObject({ kind: 'open', epoch: 2, notAfter: by.now.mono + defaultTerms.leaseMs });
  });

  it('waits for a recovery that names another since', () => {
    const rival = arbiter([recovery('r9', 'i-2', 'i-3')]);
    expect(own({ input: { arbiter: rival } }).kind).toBe('wait');
    expect(own({ input: { arbiter: arbiter([recovery('r9', 'i-1', 'i-3')]) } }).kind).toBe('open');
  });

  it('waits out a takeover’s grace period, although a newer recovery names this host', () => {
    const back = [recovery('r9', 'i-3', 'i-2'), recovery('r8', 'i-2', 'i-3', { kind: 'takeover' })];
    const closed = (ms: number, recoveries = back) =>
      own({ local: { closedSince: by.now.mono - ms }, input: { arbiter: arbiter(recoveries) } });
    expect(closed(59_999)).toMatchObject({ kind: 'wait', until: 'this server has been read-only for 60 s' });
    expect(closed(60_000).kind).toBe('open');
    // Somebody may acknowledge it a moment after it opened another server.
    const settled = [recovery('r8', 'i-2', 'i-3', { kind: 'takeover', acknowledged: true })];
    expect(closed(59_999, settled).kind).toBe('wait');
    expect(closed(60_000, settled).kind).toBe('open');
    const orphan = (more: object) => [recovery('r8', 'i-2', undefined, { orphaned: true, ...more })];
    expect(closed(59_999, orphan({})).kind).toBe('wait');
    expect(closed(59_999, orphan({ acknowledged: true })).kind).toBe('open');
    expect(closed(59_999, [recovery('r8', 'i-2', undefined, { endedAt: 'then' })]).kind).toBe('open');
  });

  it('becomes writable on the voters’ confirmation while the store is unreachable', () => {
    const roles = unknown('throttled', known(by.record(openedRecord), { wall: 0, mono: 0 }));
    const peersAsked = by.now.mono - 100;
    const view = arbiter([]);
    const silent = (peers: readonly PeerAnswer[], input: Partial<RoleInput> = {}) =>
      own({ peers, input: { roles, peersAsked, arbiter: view, ...input } });
    expect(silent([by.silent('i-1'), third])).toMatchObject({
      kind: 'open',
      notAfter: by.now.mono + defaultTerms.leaseMs,
    });
    expect(silent([by.silent('i-1'), by.silent('i-3')]).kind).toBe('wait');
    expect(silent([by.silent('i-1'), by.peer('i-3', { ...acked, voters: 2 })]).kind).toBe('wait');
    const higher = [by.peer('i-1', { acknowledged: 3, voters: 1 }), third];
    expect(silent(higher).kind).toBe('wait');
    expect(silent([by.silent('i-1'), third], { acknowledged: { epoch: 3, voters: 1 } }).kind).toBe('wait');
    expect(silent([by.silent('i-1'), third], { peersAsked: by.now.mono - 5_001 }).kind).toBe('wait');
    const asked = { ...by.now, mono: peersAsked - 1 };
    expect(silent([by.silent('i-1'), third], { arbiter: arbiter([], [], asked) })).toMatchObject({
      kind: 'wait',
      until: 'Orchestrator is queried again',
    });
  });

  it('asks the arbiter, except at the cluster’s very first activation', () => {
    const first = { writers: [by.writerEntry(1, 'i-2')], opened: [by.openedEntry(1)] };
    const arbiter = unknown<ArbiterView>('it is not formed yet');
    const acknowledged = { epoch: 1, voters: 1 };
    const peers = [by.peer('i-3', { acknowledged: 1, voters: 1 })];
    const start = (input: Partial<RoleInput>) =>
      own({ record: first, peers, input: { arbiter, acknowledged, ...input } }).kind;
    expect(start({})).toBe('open');
    expect(start({ opening: { epoch: 1, start: 's0', phase: 'open' } })).toBe('wait');
    expect(own({ input: { arbiter } }).kind).toBe('wait');
  });

  it.each([
    ['closed', 'the agent had fenced this server'],
    ['opening', 'the last attempt to make this server writable did not finish'],
  ] as const)('is reactivated after the note %s, and says why', (phase, because) => {
    const opening = { epoch: 2, start: 's1', phase };
    expect(own({ input: { opening } })).toMatchObject({
      kind: 'open',
      because: expect.stringContaining(because),
    });
    const before = { ...opening, start: 's0' };
    expect(own({ input: { opening: before } })).toMatchObject({
      because: 'this server holds the highest epoch, 2, and has not been writable since it started',
    });
  });

  it('is admitted to the network before it becomes writable', () => {
    expect(own({ local: { reachable: false } }).kind).toBe('admit');
    expect(decide({ local: { reachable: false } }).kind).toBe('admit');
  });

  it('does not wait for an unreachable arbiter if it is the only voter', () => {
    const opening = { epoch: 2, start: 's1', phase: 'closed' } as const;
    const input = { opening, arbiter: unknown<ArbiterView>('no raft') };
    expect(own({ input }).kind).toBe('wait');
    const voters = [by.votersEntry(['i-2'])];
    expect(own({ record: { ...openedRecord, voters }, input }).kind).toBe('open');
  });
});

describe('a read-only that appeared later', () => {
  const opening = { epoch: 2, start: 's1', phase: 'open' } as const;
  const servers = [seen('i-1', 'i-3'), seen('i-2'), seen('i-3', 'i-2')];
  const later = (input: Partial<RoleInput>, closedSince?: number) =>
    decide({
      record: openedRecord,
      local: closedSince === undefined ? {} : { closedSince },
      input: { opening, arbiter: arbiter([], servers), ...input },
    });
  const old = by.now.mono - 60_000;

  it('is undone when it is old, no recovery runs and all live servers replicate from this one', () => {
    expect(later({}, old)).toMatchObject({
      kind: 'open',
      because: expect.stringContaining('this server was made read-only'),
    });
  });

  it.each([
    ['it is younger', {}, old + 1],
    ['its age is not known', {}, undefined],
    ['the arbiter is silent', { arbiter: unknown<ArbiterView>('no leader') }, old],
    ['a recovery runs', { arbiter: arbiter([recovery('r9', 'i-2')], servers) }, old],
    [
      'one of them follows another',
      { arbiter: arbiter([], [seen('i-1', 'i-9'), seen('i-2'), seen('i-3', 'i-2')]) },
      old,
    ],
    [
      'two of them follow each other',
      { arbiter: arbiter([], [seen('i-1', 'i-3'), seen('i-2'), seen('i-3', 'i-1')]) },
      old,
    ],
    [
      'three of them follow each other',
      { arbiter: arbiter([], [seen('i-1', 'i-3'), seen('i-2'), seen('i-3', 'i-4'), seen('i-4', 'i-1')]) },
      old,
    ],
    ['one of them is not seen at all', { arbiter: arbiter([], servers.slice(1)) }, old],
  ])('stays when %s', (_, input, since) => {
    expect(later(input, since)).toMatchObject({ kind: 'refuse', exit: 'refused' });
  });
});

describe('a writable primary that was declared dead', () => {
  const named = recovery('r2', 'i-2', 'i-3');
  const replicas = [seen('i-1', 'i-3'), seen('i-2'), seen('i-3', 'i-2')];
  const open = (
    recoveries: readonly SeenRecovery[],
    { peers = [by.silent('i-1'), third], input = {}, servers = replicas } = {},
  ) => {
    const record = {
      ...openedRecord,
      writers: [by.writerEntry(2, 'i-2', { recoveryUid: 'r1', baseGtid: 'a' })],
    };
    const view = { arbiter: arbiter(recoveries, servers) };
    return decide({ record, local: { open: true, executed: 'a,b' }, peers, input: { ...view, ...input } });
  };

  it('takes the next epoch, so that the others come back to it, and settles the recovery with it', () => {
    const decision = open([named]);
    const because =
      'recovery r2 moved the replicas to i-3 (10.0.0.3), and this server is still alive and writable';
    expect(decision).toMatchObject({ kind: 'create', because });
    const entry: unknown = decision.kind === 'create' ? JSON.parse(decision.entry.value) : undefined;
    expect(entry).toMatchObject({ epoch: 3, holder: holder('i-2'), recoveryUid: null, recoveries: ['r2'] });
    // What it wrote since is nowhere else yet.
    expect(entry).toMatchObject({ baseGtid: 'a' });
  });

  const acknowledged = { ...named, acknowledged: true };
  const below = [seen('i-1', 'i-2'), seen('i-2'), seen('i-3', 'i-2')];
  // The other one would claim later, as soon as this agent is silent, and lose what was written since.
  it.each([
    ['was acknowledged', () => open([acknowledged])],
    ['was acknowledged, and moved the writes', () => open([{ ...acknowledged, kind: 'takeover' }])],
    ['was undone by hand: all follow it', () => open([named], { servers: below })],
  ])('does so, too, where the recovery %s', (_what, decision) => {
    expect(decision()).toMatchObject({ kind: 'create' });
  });

  const { endedAt: _, ...running } = named;
  it.each([
    ['while a recovery runs', () => open([running])],
    ['where it found nobody', () => open([{ ...named, successful: false }])],
    ['where a takeover moves the writes', () => open([{ ...named, kind: 'takeover' }])],
    ['where its own epoch came of it', () => open([recovery('r1', 'i-1', 'i-2')])],
    ['while any recovery runs', () => open([recovery('r3', 'i-9', undefined, { kind: 'other' }), named])],
    ['where a later one moved them back', () => open([recovery('r3', 'i-3', 'i-2'), named])],
    [
      'while the arbiter’s answer is older than the record',
      () =>
        open([named], {
          input: { arbiter: arbiter([named], replicas, { ...by.now, mono: by.now.mono - 1 }) },
        }),
    ],
    ['while the other one is not heard', () => open([named], { peers: [by.peer('i-1', acked)] })],
    [
      'while no majority knows its epoch',
      () => open([named], { peers: [by.silent('i-1'), by.peer('i-3', {}, { readOnly: true })] }),
    ],
  ])('stays writable in its own %s', (_what, decision) => {
    expect(decision().kind).toBe('serve');
  });
});
