/** A cluster that has voters, or whose store cannot be read: who agrees, who joins, who waits. */
import { describe, expect, it } from 'vitest';
import { unknown } from '../../../../../src/model/reading.ts';
import { decideVoters } from '../../../../../src/protocol/record/voters/voters.ts';
import {
  config,
  facts,
  instant,
  list,
  members,
  record,
  voters,
} from '../../../../support/membership/build.ts';

const three = list(members(1, 2, 3));

describe('an existing cluster', () => {
  it('agrees with the newest list that has this host', () => {
    const roles = {
      kind: 'known',
      value: record(voters([1, 2, 3]), voters([1, 2], 2)),
      at: instant(0),
    } as const;
    expect(decideVoters(facts(2, three, { roles }), config())).toEqual({
      kind: 'agreed',
      entry: voters([1, 2], 2),
    });
  });

  it('keeps agreeing while the store is away, because entries never change', () => {
    const lastGood = { kind: 'known', value: record(voters([1, 2, 3])), at: instant(0) } as const;
    const roles = unknown('throttled', lastGood);
    const blind = { roles, members: unknown<typeof three>('timed out'), peers: [] };
    expect(decideVoters(facts(1, three, blind), config()).kind).toBe('agreed');
  });

  it('makes a host that is not on the list wait as a joiner, whatever it sees', () => {
    const roles = { kind: 'known', value: record(voters([1, 2, 3])), at: instant(0) } as const;
    expect(decideVoters(facts(4, list(members(4, 5, 6)), { roles }), config())).toEqual({
      kind: 'wait',
      until: 'i-4 (10.0.0.4) is admitted to the voters',
      for: ['i-1 (10.0.0.1)', 'i-2 (10.0.0.2)', 'i-3 (10.0.0.3)'],
      because:
        'this host is not a voter yet; the cluster already has voters/1: i-1 (10.0.0.1), i-2 (10.0.0.2), i-3 (10.0.0.3)',
      joins: voters([1, 2, 3]),
    });
  });

  it('tells a replacement at the same address from the one that had it', () => {
    const old = {
      ...voters([1, 2, 3]),
      members: [{ instance: 'i-0', address: '10.0.0.1' }, ...voters([2, 3]).members],
    };
    const roles = { kind: 'known', value: record(old), at: instant(0) } as const;
    expect(decideVoters(facts(1, three, { roles }), config())).toMatchObject({
      kind: 'wait',
      because:
        "this host is not a voter yet; voters/1 still lists i-0 at this host's address: that instance must be proved gone and removed before this host is added",
    });
  });

  it('refuses when the address of this host is not the listed one', () => {
    const moved = {
      ...voters([1, 2, 3]),
      members: [{ instance: 'i-1', address: '10.0.0.7' }, ...voters([2, 3]).members],
    };
    const roles = { kind: 'known', value: record(moved), at: instant(0) } as const;
    expect(decideVoters(facts(1, three, { roles }), config())).toEqual({
      kind: 'refuse',
      because: 'voters/1 lists i-1 (10.0.0.7), but this host has the address 10.0.0.1',
      remedy: 'give this host the address 10.0.0.7 back, or replace it by a new instance',
      exit: 'refused',
    });
  });

  it('refuses when a list was written by a newer version', () => {
    const roles = { kind: 'known', value: { ...record(), foreign: ['voters/1'] }, at: instant(0) } as const;
    expect(decideVoters(facts(1, three, { roles }), config())).toMatchObject({
      kind: 'refuse',
      because: 'voters/1 in the role store was written by a newer version',
    });
  });
});

describe('what could not be read', () => {
  it('is waited for by name, and nothing is claimed on an old list', () => {
    const lastGood = { kind: 'known', value: three, at: instant(0) } as const;
    expect(decideVoters(facts(1, three, { members: unknown('503', lastGood) }), config())).toEqual({
      kind: 'wait',
      until: 'a complete member list is read',
      for: ['the member list'],
      because: '503',
    });
    expect(decideVoters(facts(1, three, { roles: unknown('AccessDenied') }), config())).toEqual({
      kind: 'wait',
      until: 'the role store is read',
      for: ['the role store'],
      because: 'AccessDenied',
    });
    expect(decideVoters(facts(1, three, { identity: unknown('metadata is late') }), config())).toEqual({
      kind: 'wait',
      until: "this host's identity is known",
      for: ['identity'],
      because: 'metadata is late',
    });
  });

  it('does not hide a missing list of voters: an earlier reading without one proves nothing', () => {
    const roles = unknown('timed out', { kind: 'known', value: record(), at: instant(0) });
    expect(decideVoters(facts(1, three, { roles }), config())).toMatchObject({ for: ['the role store'] });
  });
});
