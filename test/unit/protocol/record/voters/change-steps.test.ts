/** A change is made in raft and in the record: what one of them lacks comes before anything new. */
import { describe, expect, it } from 'vitest';
import { planMembershipChange } from '../../../../../src/protocol/record/voters/change.ts';
import { members } from '../../../../support/membership/build.ts';
import { type Case, is, plan, view, voter } from '../../../../support/membership/change.ts';

describe('an unfinished change', () => {
  const recorded = { voters: [1, 2, 4], peers: [1, 2], members: members(1, 2, 4) };

  it('is finished: a recorded voter is added to raft, before its Orchestrator answers', () => {
    expect(plan({ ...recorded, answering: [1, 2], settled: [4] })).toEqual({
      kind: 'add',
      where: 'raft',
      voter: voter(4),
      because: 'it is a voter in the role record, but not a raft peer yet',
    });
    expect(plan(recorded)).toMatchObject({ kind: 'add', where: 'raft' });
    expect(plan({ ...recorded, answering: [1, 2] })).toEqual({
      kind: 'wait',
      until: 'i-4 (10.0.0.4) answers, or is proved gone',
      for: ['i-4 (10.0.0.4)'],
      because: 'it is not a raft peer',
    });
  });

  it('is taken back when the newcomer is gone before it came into raft', () => {
    expect(
      plan({ ...recorded, answering: [1, 2], members: [...members(1, 2), is(4, 'gone')] }),
    ).toMatchObject({
      kind: 'remove',
      where: 'record',
      voter: voter(4),
    });
  });

  it('is finished before another begins: a voter that left raft is removed from the record', () => {
    const given = { voters: [1, 2, 3, 4], peers: [1, 2, 3], expected: 5, answering: [1, 2, 3], settled: [6] };
    expect(plan({ ...given, members: [...members(1, 2, 3, 6), is(4, 'gone')] })).toEqual({
      kind: 'remove',
      where: 'record',
      voter: voter(4),
      because: 'raft has removed it, but the role record still lists it',
    });
  });

  it('removes a raft peer that the record lacks', () => {
    const given = { voters: [1, 2], peers: [1, 2, 4], members: members(1, 2, 4), settled: [4] };
    expect(plan(given)).toEqual({
      kind: 'remove',
      where: 'raft',
      voter: voter(4),
      because: 'it is a raft peer, but not a voter in the role record',
    });
  });

  it('is for an operator when raft and the record differ by more', () => {
    expect(plan({ peers: [1, 2, 4, 5], members: members(1, 2, 3, 4, 5) })).toMatchObject({
      kind: 'refuse',
      because: 'raft and the record differ by more than one change: 10.0.0.4, 10.0.0.5, i-3 (10.0.0.3)',
    });
  });
});

describe('while the newest list is not in effect', () => {
  const uncounted = { until: 'voters/2 counts', for: ['i-2 (10.0.0.2)'], because: 'it has not acknowledged' };
  const planned = (given: Case) => planMembershipChange(view(given, { uncounted }));

  it('no other is made, and no change begun', () => {
    const waits = { kind: 'wait', ...uncounted };
    expect(planned({ members: [...members(1, 2), is(3, 'gone')], answering: [1, 2] })).toEqual(waits);
    expect(planned({ voters: [1, 2], members: members(1, 2, 4), settled: [4] })).toEqual(waits);
    const leaving = { peers: [1, 2], answering: [1, 2], members: [...members(1, 2), is(3, 'gone')] };
    expect(planned(leaving)).toEqual(waits);
  });

  it('its voters are still added to raft', () => {
    expect(planned({ voters: [1, 2, 4], peers: [1, 2], members: members(1, 2, 4) })).toMatchObject({
      kind: 'add',
      where: 'raft',
    });
  });
});
