/** Which server its agent keeps on a lease: one that takes writes, or is about to; and that none opens without. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { LeaseView } from '../../../../../src/model/lease.ts';
import { defaultTerms } from '../../../../../src/model/lease.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import { holderTerms } from '../../../../../src/protocol/lease/terms.ts';
import { premisesReport } from '../../../../../src/protocol/terms/premises-report.ts';
import type { Observed } from '../../../../../src/services/mysql/observed.ts';
import { guarded } from '../../../../../src/services/mysql/replication/guarded.ts';
import * as by from '../../../../support/builders/mysql.ts';
import {
  heldLease,
  inputOf,
  living,
  stagesOf,
  stateWith,
  stepOf,
  told,
  waitOf,
} from '../../../../support/builders/mysql-stages.ts';

const noted = (phase: string, epoch = 1, start = 'start-1') =>
  stateWith({ notes: { 'mysql.opening': { epoch, start, phase } } });
const seen = (more: Partial<Observed> = {}, readOnly = false): Observed => ({
  ...by.observed('i-1', { server: by.server('i-1', { readOnly, blank: false }) }),
  ...more,
});
const look = (state: ReturnType<typeof stateWith>, observed: Observed, self = 'i-1') =>
  guarded.serverToGuard(inputOf(), living(self, { state }), observed);

describe('a guarded server', () => {
  it('is writable and holds the highest epoch, noted or not', () => {
    expect(look(stateWith(), seen())).toMatchObject({
      service: 'mysql',
      epoch: 1,
      start: 'start-1',
      open: true,
      unit: 'mariadb.service',
      socket: '/run/mysqld/mysqld.sock',
      note: {
        key: 'mysql.opening',
        instead: { epoch: 1, start: 'start-1', phase: 'open' },
        value: { epoch: 1, start: 'start-1', phase: 'closed' },
      },
    });
    const closing = [expect.arrayContaining(['SET GLOBAL read_only = 1']), expect.anything()];
    expect(look(stateWith(), seen())).toMatchObject({ closing });
  });

  it.each([
    ['the short terms', holderTerms(true, { acks: 1 }), 'open', [true, true]],
    ['the short terms, after a fence', holderTerms(true, { acks: 1 }), 'closed', [true, undefined]],
    ['an asynchronous epoch', holderTerms(true), 'open', [undefined, undefined]],
    ['a claim without the gate', holderTerms(false, { acks: 1 }), 'open', [undefined, undefined]],
  ])('needs the gate, and may lapse, only as its epoch records: %s', (_, terms, phase, expected) => {
    const record = by.record({
      voters: [by.votersEntry(['i-1', 'i-2', 'i-3'])],
      writers: [by.writerEntry(1, 'i-1', { terms })],
      opened: [by.openedEntry(1)],
    });
    const facts = living('i-1', { state: noted(phase), roles: known(record, by.now) });
    const view = guarded.serverToGuard(inputOf(), facts, seen());
    expect(view).toMatchObject({ gate: { ports: [3306] } });
    expect(typeof view === 'object' && [view.needsGate, view.mayLapse]).toEqual(expected);
  });

  it.each([
    ['outside-acknowledger', 1, undefined],
    ['commits-without-wait', 1, undefined],
    ['subscriptions-without-wait', 1, undefined],
    ['unlogged-changes', 1, undefined],
    ['unsynced-commits', 1, true],
    ['unlogged-changes', 0, true],
  ])('may lapse only while all its commits wait for a voter: %s in epoch %i', (name, epoch, mayLapse) => {
    const record = by.record({
      voters: [by.votersEntry(['i-1', 'i-2', 'i-3'])],
      writers: [by.writerEntry(1, 'i-1', { terms: holderTerms(true, { acks: 1 }) })],
      opened: [by.openedEntry(1)],
    });
    const broken = [{ name, because: '', remedy: '', waived: true }];
    const published = { mysql: premisesReport.write({ primaryPremises: { epoch, number: 1, broken } }) };
    const facts = living('i-1', { state: noted('open'), roles: known(record, by.now), published });
    const view = guarded.serverToGuard(inputOf(), facts, seen());
    expect(typeof view === 'object' && [view.needsGate, view.mayLapse]).toEqual([true, mayLapse]);
  });

  it('has a write probe if one is configured', () => {
    expect(look(stateWith(), seen())).not.toHaveProperty('probe');
    const given = { write_probe: { interval_seconds: 2, timeout_seconds: 4, failures: 5 } };
    expect(
      guarded.serverToGuard(inputOf(given), living('i-1', { state: stateWith() }), seen()),
    ).toMatchObject({
      probe: { intervalMs: 2_000, timeoutMs: 4_000, failures: 5 },
    });
  });

  it('is one whose activation is noted for this very start', () => {
    expect(look(noted('opening'), seen({}, true))).toMatchObject({ epoch: 1, open: false });
    expect(look(noted('opening', 1, 'start-0'), seen({}, true), 'i-2')).toBeUndefined();
  });

  it('is the recorded primary even while read-only: any administrator can make it writable', () => {
    for (const phase of ['open', 'closed'])
      expect(look(noted(phase), seen({}, true))).toMatchObject({ epoch: 1, open: false });
    expect(look(stateWith(), seen({}, true))).toMatchObject({ epoch: 1, open: false });
  });

  it('is not one that is read-only while another holds the highest epoch, unless an activation is noted', () => {
    for (const phase of ['open', 'closed']) expect(look(noted(phase), seen({}, true), 'i-2')).toBeUndefined();
    expect(look(noted('opening'), seen({}, true), 'i-2')).toMatchObject({ epoch: 1, open: false });
  });

  it('has a deadline when it is writable without an epoch: the 30 s in which a successor claims', () => {
    const since = by.now.mono - 4_000;
    const writability = { mysql: { open: true, since } };
    const takenOver = (more: Partial<Facts> = {}, options = {}) =>
      guarded.serverToGuard(
        inputOf(options),
        living('i-2', { state: stateWith(), writability, ...more }),
        seen(),
      );
    expect(takenOver()).toMatchObject({ epoch: 0, until: since + 30_000, start: 'start-1', open: true });
    // Since when it is open is not known: the rule gives it nothing.
    expect(takenOver({ writability: {} })).toMatchObject({ epoch: 0, until: by.now.mono });
    expect(guarded.serverToGuard(inputOf(), living('i-1', { writability }), seen())).not.toHaveProperty(
      'until',
    );
  });

  it("is unknown while it is writable without an epoch, and the highest epoch's holder is unknown or absent", () => {
    const none = known(by.record({ writers: [], opened: [] }), by.now);
    const unread: readonly Partial<Facts>[] = [
      { roles: none },
      { roles: unknown('silent') },
      { identity: unknown('silent') },
    ];
    for (const more of unread)
      expect(guarded.serverToGuard(inputOf(), living('i-2', more), seen())).toBe('unknown');
    expect(look(stateWith(), seen({ datadir: unknown('EIO') }), 'i-2')).toBe('unknown');
    for (const more of unread)
      expect(guarded.serverToGuard(inputOf(), living('i-2', more), seen({}, true))).toBeUndefined();
  });

  it('stays guarded under its own epoch when another holds the highest: the renewal will fail', () => {
    expect(look(noted('open'), seen(), 'i-2')).toMatchObject({ epoch: 1, open: true });
  });

  it('has the 30 s of a takeover back to it, whatever was noted of an epoch that it ended for good', () => {
    const since = by.now.mono - 4_000;
    const writability = { mysql: { open: true, since } };
    const back = (closed: Facts['state']['closed'], epoch = 1) =>
      guarded.serverToGuard(
        inputOf(),
        living('i-2', {
          writability,
          state: stateWith({
            notes: { 'mysql.opening': { epoch, start: 'start-1', phase: 'open' } },
            ...(closed === undefined ? {} : { closed }),
          }),
        }),
        seen(),
      );
    expect(back({ incarnation: 'inc-1', epochs: [1] })).toMatchObject({ epoch: 0, until: since + 30_000 });
    expect(back({ incarnation: 'inc-0', epochs: [1] })).toMatchObject({ epoch: 1 });
    expect(back({ incarnation: 'inc-1', epochs: [1] }, 2)).toMatchObject({ epoch: 2 });
    expect(back(undefined)).toMatchObject({ epoch: 1 });
  });

  it('is what was noted while it does not answer, until its unit is known not to run', () => {
    const silent = { server: unknown<never>('no answer') };
    expect(look(noted('open'), seen(silent))).toMatchObject({ epoch: 1, open: true });
    expect(look(noted('open'), seen({ ...silent, unit: unknown('systemctl hangs') }))).toMatchObject({
      start: 'start-1',
      open: true,
    });
    expect(look(stateWith(), seen(silent))).toBe('unknown');
    expect(look(stateWith(), seen({ ...silent, unit: unknown('systemctl hangs') }))).toBe('unknown');
    const dead = known(by.unit({ active: 'failed' }), by.now);
    expect(look(noted('open'), seen({ ...silent, unit: dead }))).toBeUndefined();
    const again = known(by.unit({ active: 'activating', invocation: 'start-2' }), by.now);
    expect(look(noted('open'), seen({ ...silent, unit: again }))).toBe('unknown');
  });
});

describe('a server that became writable after the pass observed it', () => {
  const closed = seen({}, true);
  const of2 = by.observed('i-2', { server: by.server('i-2', { readOnly: true }) });
  const { now } = by;

  it('has the time of a takeover from when it was seen so', () => {
    expect(guarded.serverToGuard(inputOf(), living('i-2'), of2)).toBeUndefined();
    expect(guarded.serverToGuard(inputOf(), living('i-2'), of2, now.mono + 1_000)).toMatchObject({
      epoch: 0,
      open: true,
      until: now.mono + 31_000,
    });
  });

  it('has only the time of a lease in an epoch that rules takeovers out', () => {
    const writers = [by.writerEntry(1, 'i-1', { noTakeovers: true })];
    const roles = known(by.record({ writers, opened: [by.openedEntry(1)] }), now);
    expect(guarded.serverToGuard(inputOf(), living('i-2', { roles }), of2, now.mono)).toMatchObject({
      until: now.mono + 3_000,
    });
  });

  it('is not assumed read-only where its start is not known', () => {
    const unit = known(by.unit({ invocation: '' }), now);
    expect(guarded.serverToGuard(inputOf(), living('i-2'), { ...of2, unit })).toBeUndefined();
    expect(guarded.serverToGuard(inputOf(), living('i-2'), { ...of2, unit }, now.mono)).toBe('unknown');
  });

  it('is writable in its own epoch if it holds one', () => {
    expect(guarded.serverToGuard(inputOf(), living('i-1'), closed, now.mono + 1_000)).toMatchObject({
      epoch: 1,
      open: true,
    });
  });
});

describe('an activation', () => {
  /** Undefined: no daemon runs. */
  const wants = (lease: LeaseView | undefined, state = stateWith(), voters = by.votersEntry()) => {
    const { lease: _, ...facts } = living('i-1', { state, peersAsked: by.now.mono });
    const roles = known(
      by.record({ voters: [voters], writers: [by.writerEntry(1, 'i-1')], opened: [by.openedEntry(1)] }),
      by.now,
    );
    const [, role] = stagesOf({ ...facts, roles, ...(lease === undefined ? {} : { lease }) }, seen({}, true));
    return role.wants;
  };
  const held = heldLease;
  const missing: LeaseView = { kind: 'none', because: 'no voter answers' };

  it('is noted, and waits for a lease of its own', () => {
    expect(told(wants(missing))).toEqual([
      'mysql/role/state.note/opening-opening',
      'wait until a lease for epoch 1 is held',
    ]);
    expect(told(wants(missing, noted('opening')))).toEqual(['wait until a lease for epoch 1 is held']);
    expect(waitOf(wants(missing))).toMatchObject({ scope: 'barrier', because: 'no voter answers' });
  });

  it('happens on a lease that is held for this epoch and start, and lasts', () => {
    expect(told(wants(held, noted('opening')))).toContain('mysql/role/server.activate/open');
    for (const other of [{ epoch: 2 }, { start: 'start-0' }, { end: by.now.mono + 999 }])
      expect(told(wants({ ...held, ...other }, noted('opening')))).not.toContain(
        'mysql/role/server.activate/open',
      );
  });

  it('starts before the lease or the decision expires', () => {
    const last = (lease: LeaseView | undefined) => stepOf(wants(lease, noted('opening')), '/open');
    const proof = by.now.mono + defaultTerms.leaseMs;
    expect(last({ ...held, end: proof - 1_500 })).toMatchObject({ notAfter: proof - 1_500 });
    expect(last({ ...held, end: proof + 900 })).toMatchObject({ notAfter: proof });
  });

  it('waits for the daemon if none runs: nothing would fence the server when another becomes writable', () => {
    expect(waitOf(wants(undefined))).toEqual({
      kind: 'wait',
      scope: 'barrier',
      until: 'a lease for epoch 1 is held',
      for: ['hostkeel.service'],
      because:
        'a primary needs a lease to become writable, and only the daemon renews leases: agent config validate && systemctl start --no-block hostkeel',
    });
    expect(told(wants(undefined))).toHaveLength(1);
  });

  it('needs no daemon where there is one voter: nobody else can be made the primary', () => {
    const list = wants(undefined, stateWith(), by.votersEntry(['i-1']));
    expect(told(list)).toContain('mysql/role/server.activate/open');
    const proof = by.now.mono + defaultTerms.leaseMs;
    expect(stepOf(list, '/open')).toMatchObject({ notAfter: proof });
  });

  it('happens again for the same start after the agent itself fenced it', () => {
    expect(told(wants(held, noted('closed')))).toContain('mysql/role/server.activate/open');
  });
});
