/** One decision from one reading: what closes needs no store, what opens needs one of this pass. */
import { describe, expect, it } from 'vitest';
import { known, unknown } from '../../../../src/model/reading.ts';
import { decideRole } from '../../../../src/protocol/role/decide.ts';
import * as by from '../../../support/builders/mysql.ts';
import { arbiter, type RoleCase, recovery, roleInput, seen } from '../../../support/builders/role.ts';

const decide = (what: RoleCase) => decideRole(roleInput(what));

const one = { writers: [by.writerEntry(1, 'i-1')], opened: [by.openedEntry(1)] };
const acknowledged = { epoch: 1, voters: 1 };
const open = { open: true, blank: false };

describe('a writable server', () => {
  it('is fenced for a higher epoch of another, from wherever it is known', () => {
    const two = { writers: [...one.writers, by.writerEntry(2, 'i-2')], opened: one.opened };
    expect(decide({ local: open, record: two })).toEqual({
      kind: 'close',
      because: 'epoch 2 is held by i-2',
    });
    const told = [by.peer('i-2', { acknowledged: 2, voters: 1 }), by.peer('i-3')];
    expect(decide({ local: open, record: one, facts: { peers: told } })).toEqual({
      kind: 'close',
      because: 'this server is not known to hold epoch 2',
    });
  });

  it('is fenced with an older reading of the store, when that already names another', () => {
    const roles = unknown('throttled', known(by.record(one), by.now));
    expect(decide({ self: 'i-2', local: open, facts: { roles } }).kind).toBe('close');
  });

  it('is not fenced because the store is away', () => {
    const opening = { epoch: 1, start: 's1', phase: 'open' } as const;
    const input = { acknowledged, opening };
    expect(decide({ local: open, facts: { roles: unknown('throttled') }, input })).toMatchObject({
      kind: 'wait',
    });
  });

  it('is not fenced by an older reading that lacks its opened entry: that may stand by now', () => {
    const roles = unknown('throttled', known(by.record({ writers: one.writers }), by.now));
    expect(decide({ local: open, facts: { roles }, input: { acknowledged } }).kind).toBe('wait');
    expect(decide({ local: open, facts: { roles: unknown('throttled') } }).kind).toBe('wait');
  });

  it('is fenced if no epoch was ever claimed, unless its data was adopted', () => {
    expect(decide({ local: open }).kind).toBe('close');
    expect(decide({ local: { ...open, adopted: true } })).toMatchObject({ kind: 'create' });
  });

  it('is fenced before its own opened entry stands', () => {
    expect(decide({ local: open, record: { writers: one.writers } }).kind).toBe('close');
  });

  it('stays writable as the recorded primary, another cluster’s peers notwithstanding', () => {
    const strangers = [by.peer('i-2', { acknowledged: 9, incarnation: 'inc-0' }), by.peer('i-3')];
    const decision = decide({ local: open, record: one, input: { acknowledged, peers: strangers } });
    expect(decision).toEqual({ kind: 'serve', epoch: 1, noted: false });
  });
});

describe('the recorded primary', () => {
  const decide = ({ input, ...scene }: RoleCase) =>
    decideRole(roleInput({ ...scene, input: { roleStore: 'dynamodb', ...input } }));

  it('becomes writable once for each start', () => {
    const at = (start: string) =>
      decide({
        record: one,
        local: { start, blank: false },
        input: { acknowledged, opening: { epoch: 1, start: 's1', phase: 'open' } },
      });
    expect(at('s2')).toMatchObject({ kind: 'open', epoch: 1 });
    expect(at('s1')).toMatchObject({ kind: 'refuse', exit: 'refused' });
  });

  it('becomes writable after its agent died between the note and the activation', () => {
    const opening = { epoch: 1, start: 's1', phase: 'opening' } as const;
    expect(decide({ record: one, input: { acknowledged, opening } })).toMatchObject({ kind: 'open' });
  });

  it('does not become writable from an old reading, nor from one that lacks an epoch it has seen', () => {
    const old = known(by.record(one), { ...by.now, mono: by.now.mono - 5_001 });
    expect(decide({ facts: { roles: old }, input: { acknowledged } })).toMatchObject({
      kind: 'wait',
      because: 'the last confirmation is 5001 ms old',
    });
    expect(decide({ record: one, input: { acknowledged: { epoch: 2, voters: 1 } } })).toMatchObject({
      kind: 'wait',
      until: 'writer/2 is read',
    });
  });

  it('refuses when its instance has other data now', () => {
    const other = { ...by.writerEntry(1, 'i-1'), holder: { instance: 'i-1', server: 'other' } };
    expect(decide({ record: { ...one, writers: [other] }, input: { acknowledged } })).toMatchObject({
      kind: 'refuse',
      because: `epoch 1 was activated on this instance with server identity other, but the data directory now has ${by.serverOf('i-1')}`,
    });
  });
});

describe('every host', () => {
  it('acknowledges the highest epoch before anything else', () => {
    expect(decide({ self: 'i-3', record: one })).toEqual({
      kind: 'acknowledge',
      epoch: 1,
      voters: 1,
      because: 'writer/1 is the highest epoch',
    });
  });

  it('then replicates from the primary', () => {
    expect(decide({ self: 'i-3', record: one, input: { acknowledged } })).toMatchObject({
      kind: 'follow',
      address: '10.0.0.1',
    });
    expect(
      decide({ self: 'i-3', record: one, local: { reachable: false }, input: { acknowledged } }).kind,
    ).toBe('admit');
  });

  it.each([
    ['claims', { self: 'i-1' }, {}],
    ['lets a server start', { self: 'i-3', record: one, local: { reachable: false } }, { acknowledged }],
  ])('%s only by a reading of the last 5 s', (_what, scene: RoleCase, input) => {
    const roles = (ageMs: number) => known(by.record(scene.record), { ...by.now, mono: by.now.mono - ageMs });
    const after = decide({ ...scene, facts: { roles: roles(5_001) }, input });
    expect(after).toMatchObject({ kind: 'wait', until: 'the role store is read again' });
    expect(decide({ ...scene, facts: { roles: roles(5_000) }, input }).kind).not.toBe('wait');
  });

  it('does nothing with a store that a newer version wrote', () => {
    expect(decide({ record: { ...one, foreign: ['writer/2'] } })).toMatchObject({
      kind: 'refuse',
      because: 'writer/2 in the role store was written by a newer version',
    });
  });
});

describe('a host that is not a voter', () => {
  const voters = [by.votersEntry(['i-1', 'i-2'])];
  const joiner = (more: RoleCase = {}) =>
    decide({ self: 'i-3', record: { ...one, voters }, input: { acknowledged }, ...more });

  it('replicates from the writable primary, so that it may become a voter', () => {
    expect(joiner()).toMatchObject({ kind: 'follow', address: '10.0.0.1' });
    expect(joiner({ local: { reachable: false } }).kind).toBe('admit');
  });

  it('acknowledges like the others: it has to know the record by then', () => {
    expect(joiner({ input: {} })).toMatchObject({ kind: 'acknowledge', epoch: 1, voters: 1 });
  });

  it('waits while no epoch is active, and for its place where it was the primary', () => {
    const until = 'i-3 (10.0.0.3) is admitted to the voters';
    expect(joiner({ record: { ...one, voters, opened: [] } })).toMatchObject({ kind: 'wait', until });
    const writers = [by.writerEntry(1, 'i-3')];
    expect(joiner({ record: { ...one, voters, writers } })).toMatchObject({ kind: 'wait', until });
  });

  it('is refused with a reason if its address is not the listed one', () => {
    const moved = [{ ...by.votersEntry(), members: [{ instance: 'i-3', address: '10.0.0.9' }] }];
    expect(joiner({ record: { ...one, voters: moved } })).toMatchObject({
      kind: 'refuse',
      because: 'voters/1 lists i-3 (10.0.0.9), but this host has the address 10.0.0.3',
    });
  });

  it('never claims, also when Orchestrator names it', () => {
    const chosen = arbiter([recovery('u-1', 'i-1', 'i-3')], [seen('i-2', 'i-3'), seen('i-3', 'i-1')]);
    const facts = { peers: [by.silent('i-1'), by.peer('i-2')] };
    expect(joiner({ facts, input: { acknowledged, arbiter: chosen }, local: { blank: false } }).kind).toBe(
      'follow',
    );
  });
});

describe('a list of voters that is newer', () => {
  const lists = [by.votersEntry(), { ...by.votersEntry(['i-1', 'i-2']), number: 2 }];

  it('is acknowledged before anything else, within the same epoch', () => {
    expect(decide({ self: 'i-2', record: { ...one, voters: lists }, input: { acknowledged } })).toEqual({
      kind: 'acknowledge',
      epoch: 1,
      voters: 2,
      because: 'voters/2 is the newest list',
    });
  });

  it('is waited for where the store does not show it yet: nobody goes back to an older one', () => {
    const wait = {
      kind: 'wait',
      until: 'voters/2 is read',
      because: "the store's newest list is still voters/1",
    };
    const moved = { acknowledged: { epoch: 1, voters: 2 } };
    expect(decide({ self: 'i-2', record: one, input: moved })).toMatchObject(wait);
    const peers = [by.peer('i-1', { acknowledged: 1, voters: 2 }), by.peer('i-3')];
    expect(decide({ self: 'i-2', record: one, facts: { peers }, input: { acknowledged } })).toMatchObject(
      wait,
    );
  });
});

describe('the first claim', () => {
  it('waits for the missing voters, by name', () => {
    const peers = [by.peer('i-2'), by.silent('i-3')];
    expect(decide({ facts: { peers } })).toMatchObject({
      kind: 'wait',
      for: ['i-3 (10.0.0.3): its agent has not answered (connection refused)'],
    });
  });

  it('is refused after the bootstrap time-out, with what can be done', () => {
    const decision = decide({
      facts: { peers: [by.peer('i-2'), by.silent('i-3')] },
      input: { bootstrapTimeoutMs: 30_000 },
    });
    expect(decision).toMatchObject({
      kind: 'refuse',
      exit: 'tempfail',
      because:
        '30s after voters/1 was claimed not every voter is present: i-3 (10.0.0.3): its agent has not answered (connection refused)',
      remedy: expect.stringContaining('start the missing hosts'),
    });
  });

  it('is the adopted server’s, when one has data', () => {
    const peers = [by.peer('i-2', {}, { blank: false, adopted: true }), by.peer('i-3')];
    expect(decide({ facts: { peers } })).toMatchObject({ kind: 'wait', for: ['i-2 (10.0.0.2)'] });
  });

  it('is refused if a server has data that was not adopted', () => {
    const peers = [by.peer('i-2', {}, { blank: false }), by.peer('i-3')];
    expect(decide({ facts: { peers } })).toMatchObject({
      kind: 'refuse',
      because: 'the role record shows no primary so far, yet there are transactions on i-2 (10.0.0.2)',
    });
  });

  it('does not count an agent that sees other members or has not read the store', () => {
    const peers = [by.peer('i-2', { digest: 'x' }), by.peer('i-3', { record: 'new' })];
    expect(decide({ facts: { peers } })).toMatchObject({
      for: ['i-2 (10.0.0.2): sees another member list', 'i-3 (10.0.0.3): has not read the role store yet'],
    });
  });
});
