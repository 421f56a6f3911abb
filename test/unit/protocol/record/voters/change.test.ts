/** The next change of a living cluster, case by case. */
import { describe, expect, it } from 'vitest';
import { unknown } from '../../../../../src/model/reading.ts';
import { planMembershipChange } from '../../../../../src/protocol/record/voters/change.ts';
import { member, members, withoutAddress } from '../../../../support/membership/build.ts';
import { address, is, plan, view, voter } from '../../../../support/membership/change.ts';

describe('nothing to do', () => {
  it('when every member is a voter', () => {
    expect(plan({})).toEqual({ kind: 'none', because: 'every member is a voter' });
  });

  it('beside any raft node but the leader', () => {
    expect(planMembershipChange(view({}, { leads: false }))).toEqual({
      kind: 'none',
      because: "the agent on the raft leader's host changes the voters",
    });
  });

  it('when the list is full: extra members wait', () => {
    expect(plan({ members: members(1, 2, 3, 4), settled: [4] })).toEqual({
      kind: 'none',
      because: '3 voters are there, as expected; i-4 (10.0.0.4) must wait',
    });
  });

  it('for a member that leaves or is unknown: only gone is gone', () => {
    for (const lifecycle of ['leaving', 'unknown', 'standby', 'reserve'] as const) {
      expect(plan({ members: [...members(1, 2), is(3, lifecycle)] }).kind).toBe('none');
    }
  });
});

describe('a removal', () => {
  it('takes out one that is proved gone', () => {
    expect(plan({ members: [...members(1, 2), is(3, 'gone')], answering: [1, 2] })).toEqual({
      kind: 'remove',
      where: 'raft',
      voter: voter(3),
      because: 'it is proved gone',
    });
  });

  it('takes out the first of two, never both', () => {
    const five = { voters: [1, 2, 3, 4, 5], expected: 5, answering: [1, 2, 3] };
    expect(plan({ ...five, members: [...members(1, 2, 3), is(4, 'gone'), is(5, 'gone')] })).toMatchObject({
      kind: 'remove',
      voter: voter(4),
    });
  });

  it('comes before the addition of a new instance at the same address', () => {
    const heir = member(9, { address: address(3) });
    expect(plan({ members: [...members(1, 2), is(3, 'gone'), heir], answering: [1, 2, 3] })).toEqual({
      kind: 'remove',
      where: 'raft',
      voter: voter(3),
      because: 'it is proved gone; i-9 has its address and is added after it',
    });
  });

  it('waits while the rest is no quorum', () => {
    expect(plan({ members: [...members(1, 2), is(3, 'gone')], answering: [1] })).toEqual({
      kind: 'wait',
      until: '2 voters answer',
      for: ['i-2 (10.0.0.2)', 'i-3 (10.0.0.3)'],
      because: '1 of 3 answer',
    });
  });

  it('does not count an address at which another instance answers now', () => {
    const heir = member(9, { address: address(2) });
    const given = { members: [member(1), is(2, 'unknown'), heir, is(3, 'gone')], answering: [1] };
    const answering = [voter(1), { instance: 'i-9', address: address(2) }];
    expect(planMembershipChange(view(given, { answering }))).toMatchObject({
      kind: 'wait',
      for: ['i-2 (10.0.0.2)', 'i-3 (10.0.0.3)'],
    });
  });

  it('never leaves fewer than a quorum of the expected size: then an operator decides', () => {
    expect(
      plan({ voters: [1, 2, 3], expected: 5, members: [...members(1, 2), is(3, 'gone')], answering: [1, 2] }),
    ).toMatchObject({
      kind: 'refuse',
      because: 'i-3 (10.0.0.3) is proved gone, but without it the list would have 2 voters, fewer than 3',
    });
  });

  it('ignores the answer of a voter that is proved gone: it may be stale', () => {
    const given = { members: [...members(1, 2), is(3, 'gone')], answering: [1, 3] };
    expect(plan(given)).toMatchObject({ kind: 'wait', until: '2 voters answer' });
  });

  it('comes before an addition wherever enough are left without it', () => {
    const given = { voters: [1, 2, 3, 4], expected: 5, members: [...members(1, 2, 3, 6), is(4, 'gone')] };
    expect(plan({ ...given, answering: [1, 2, 3], settled: [6] })).toMatchObject({
      kind: 'remove',
      voter: voter(4),
      because: 'it is proved gone',
    });
  });

  it('never leaves a single voter', () => {
    expect(plan({ voters: [1, 2], members: [member(1), is(2, 'gone')], answering: [1] }).kind).not.toBe(
      'remove',
    );
  });
});

describe('an addition', () => {
  const two = { voters: [1, 2] };

  it('takes in one whose server replicates from the primary: first in the record, which its Orchestrator starts with', () => {
    expect(plan({ ...two, settled: [4], members: members(1, 2, 4) })).toEqual({
      kind: 'add',
      where: 'record',
      voter: voter(4),
      because: 'it replicates from the primary, and a voter is missing',
    });
  });

  it('waits for one that does not replicate yet, or has no address', () => {
    expect(plan({ ...two, members: [...members(1, 2, 4), withoutAddress(5)] })).toEqual({
      kind: 'wait',
      until: 'a new host is in service and replicates from the primary',
      for: ['i-4 (10.0.0.4)', 'i-5'],
      because: '2 of 3 voters are there',
    });
  });

  it('refuses a ready host whose address the cloud lists for another member', () => {
    const stranger = member(4, { address: address(7) });
    expect(plan({ ...two, settled: [4], members: [...members(1, 2), stranger] }).kind).toBe('wait');
  });

  it('waits while the quorum of the longer list would need the newcomer itself', () => {
    const four = { voters: [1, 2, 3, 4], expected: 5, members: members(1, 2, 3, 4, 6), settled: [6] };
    expect(plan({ ...four, answering: [1, 2, 3] }).kind).toBe('add');
    const three = { voters: [1, 2, 3], expected: 5, members: members(1, 2, 3, 6), settled: [6] };
    expect(plan({ ...three, answering: [1, 2] })).toEqual({
      kind: 'wait',
      until: 'enough voters answer',
      for: ['i-3 (10.0.0.3)'],
      because: '2 voters answer, and 3 must answer before i-6 (10.0.0.6) is added',
    });
  });

  it('comes first when a removal would leave too few', () => {
    const given = { voters: [1, 2, 3, 4], expected: 7, members: [...members(1, 2, 3, 6), is(4, 'gone')] };
    expect(plan({ ...given, answering: [1, 2, 3], settled: [6] })).toMatchObject({
      kind: 'add',
      voter: voter(6),
    });
  });
});

describe('a change that was interrupted', () => {
  it('removes a raft peer that the record lacks, by name if the cloud knows it', () => {
    const strange = { peers: [1, 2, 3, 4] };
    const remove = {
      kind: 'remove',
      where: 'raft',
      because: 'it is a raft peer, but not a voter in the role record',
    };
    expect(plan({ ...strange, members: members(1, 2, 3, 4) })).toEqual({ ...remove, voter: voter(4) });
    expect(plan(strange)).toEqual({ ...remove, voter: { instance: 'an unknown host', address: address(4) } });
  });

  it.each([
    ['two strangers in raft', { peers: [1, 2, 3, 4, 5] }, '10.0.0.4, 10.0.0.5'],
    ['two voters missing there', { peers: [1] }, 'i-2 (10.0.0.2), i-3 (10.0.0.3)'],
    ['one of each', { peers: [1, 2, 4] }, '10.0.0.4, i-3 (10.0.0.3)'],
  ])('is left to an operator when it was more than one: %s', (_what, given, differing) => {
    expect(plan(given)).toMatchObject({
      kind: 'refuse',
      because: `raft and the record differ by more than one change: ${differing}`,
    });
  });

  it('adds a recorded and ready voter to raft, by instance and address', () => {
    const recorded = { voters: [1, 2, 3], peers: [1, 2], answering: [1, 2] };
    const add = (settled: ReturnType<typeof voter>) =>
      planMembershipChange(view(recorded, { settled: [settled] })).kind;
    expect(add(voter(3))).toBe('add');
    expect(add({ instance: 'i-9', address: address(3) })).toBe('wait');
    expect(add({ instance: 'i-3', address: address(9) })).toBe('wait');
  });

  it('is ended in raft while the newest list does not count yet, but no further list is made', () => {
    const uncounted = { until: 'voters/2 counts', for: ['i-2'], because: 'it is new' };
    expect(planMembershipChange(view({ peers: [1, 2, 3, 4] }, { uncounted }))).toMatchObject({
      kind: 'remove',
      where: 'raft',
    });
    const left = { members: [...members(1, 2), is(3, 'gone')], peers: [1, 2], answering: [1, 2] };
    expect(planMembershipChange(view(left))).toMatchObject({ kind: 'remove', where: 'record' });
    expect(planMembershipChange(view(left, { uncounted }))).toEqual({ kind: 'wait', ...uncounted });
  });
});

describe('three of five are lost, one after the other, before anybody could take a place', () => {
  const lost = {
    voters: [1, 2, 3],
    expected: 5,
    answering: [1, 2],
    members: [...members(1, 2, 6), is(3, 'gone')],
  };

  it('the last lost voter is removed for a ready joiner: the two survivors could not add one otherwise', () => {
    expect(plan({ ...lost, settled: [6] })).toMatchObject({ kind: 'remove', where: 'raft', voter: voter(3) });
    expect(plan({ ...lost, settled: [6], peers: [1, 2] })).toMatchObject({
      kind: 'remove',
      where: 'record',
      voter: voter(3),
    });
    expect(plan({ ...lost, settled: [6], voters: [1, 2] })).toMatchObject({ kind: 'add', voter: voter(6) });
  });

  it('also for one that has its address', () => {
    const heir = member(6, { address: address(3) });
    const given = { ...lost, members: [...members(1, 2), is(3, 'gone'), heir] };
    const settled = [{ instance: 'i-6', address: address(3) }];
    expect(planMembershipChange(view(given, { settled }))).toMatchObject({ kind: 'remove', voter: voter(3) });
  });

  it('a voter that left raft is removed from the record, whichever hosts are there by then', () => {
    expect(plan({ ...lost, peers: [1, 2] })).toMatchObject({ kind: 'remove', where: 'record' });
  });
});

describe('what cannot be done', () => {
  it('is refused with the manual way when the majority is gone for good', () => {
    const decision = plan({ members: [member(1), is(2, 'gone'), is(3, 'gone')], answering: [1] });
    expect(decision).toEqual({
      kind: 'refuse',
      because:
        'the majority is lost for good: i-2 (10.0.0.2), i-3 (10.0.0.3) are proved gone, and 2 of 3 voters must live',
      remedy: expect.stringMatching(
        /^when the lost voters will not come back: stop Orchestrator on every survivor/,
      ),
    });
  });

  it('waits for what could not be read', () => {
    expect(planMembershipChange(view({}, { members: unknown('503') }))).toMatchObject({
      kind: 'wait',
      for: ['the member list'],
      because: '503',
    });
    expect(planMembershipChange(view({}, { peers: unknown('timed out') }))).toMatchObject({
      kind: 'wait',
      for: ['raft-peers'],
      because: 'timed out',
    });
  });
});

describe('a leaving voter that a lifecycle hook holds', () => {
  const held = (n: number) => member(n, { lifecycle: 'leaving', held: true });

  it('gives up its vote while a quorum of others has the data', () => {
    expect(plan({ members: [...members(1, 2), held(3)] })).toEqual({
      kind: 'remove',
      where: 'raft',
      voter: voter(3),
      because: 'it leaves the group, and a quorum of others has the data',
    });
    expect(plan({ members: [...members(1, 2), held(3)], peers: [1, 2] })).toMatchObject({
      kind: 'remove',
      where: 'record',
    });
  });

  it.each([
    ['does not answer', { answering: [1, 3] }],
    ['lacks the data', { whole: [1, 3] }],
  ])('keeps it while one of two others %s', (_, given) => {
    expect(plan({ members: [...members(1, 2), held(3)], ...given })).toMatchObject({
      kind: 'wait',
      until: '2 voters without it have the data',
      for: ['a new instance'],
      because: 'i-3 (10.0.0.3) leaves the group, and 1 of the others have the data',
    });
  });

  it('leaves only after the previous leaving voter was replaced', () => {
    expect(plan({ members: [member(1), held(2), held(3)] })).toMatchObject({
      kind: 'remove',
      voter: voter(2),
    });
    const next = { voters: [1, 3], members: [member(1), held(3), member(4)] };
    expect(plan(next)).toMatchObject({ kind: 'wait', for: ['i-4 (10.0.0.4)'] });
    expect(plan({ ...next, settled: [4] })).toMatchObject({ kind: 'add', voter: voter(4) });
  });

  const lacking = { members: [held(1), member(2), member(3), member(4)], whole: [1, 2] };

  it('makes room for a settled joiner while a voter that stays lacks the data: they would wait for each other', () => {
    expect(plan(lacking)).toMatchObject({ kind: 'wait', for: ['i-4 (10.0.0.4)'] });
    const next = { ...lacking, settled: [4] };
    expect(plan(next)).toEqual({
      kind: 'remove',
      where: 'raft',
      voter: voter(1),
      because: 'it leaves the group, and i-4 (10.0.0.4) has the data and takes its place',
    });
    expect(plan({ ...next, peers: [2, 3] })).toMatchObject({ kind: 'remove', where: 'record' });
    expect(plan({ ...next, voters: [2, 3] })).toMatchObject({ kind: 'add', voter: voter(4) });
  });

  it.each([
    ['the others are too few to give it a vote', { answering: [1, 2] }],
    ['nobody else has the data', { whole: [1] }],
  ])('but not while %s', (_, given) => {
    expect(plan({ ...lacking, settled: [4], ...given }).kind).toBe('wait');
  });

  it('leaves before another voter whose data is still needed', () => {
    const given = { members: [held(1), member(2), held(3)], whole: [1, 2] };
    expect(plan(given)).toMatchObject({ kind: 'remove', voter: voter(3) });
  });

  it('does not count on one that the group takes away without waiting', () => {
    expect(plan({ members: [member(1), is(2, 'leaving'), held(3)] }).kind).toBe('wait');
  });
});
