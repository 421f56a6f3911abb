/** When the cluster can do without a host that the group takes away, and when that moves the writes first. */
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../../src/model/json.ts';
import { unknown } from '../../../../src/model/reading.ts';
import type { RoleRecord } from '../../../../src/model/roles.ts';
import { terminationCondition, whyPrimaryLeaves } from '../../../../src/operations/members/leaving.ts';
import { at, drains, type Given, leaves, seenBy } from '../../../support/builders/leaving.ts';
import { identity, member } from '../../../support/membership/build.ts';

const open = (number: number, given: Given = {}) =>
  terminationCondition(seenBy({ members: [leaves(number)], ...given }), identity(number))?.until;

describe('a host that leaves', () => {
  it('is needed while it has the writes, and then while it has a vote', () => {
    expect(open(1)).toBe('another host takes the writes');
    expect(open(1, { writer: 2 })).toBe('this host has no vote any more');
    expect(open(1, { writer: 2, voters: [2, 3] })).toBeUndefined();
  });

  it('says how to get out of a group that was made too small to let it go', () => {
    const because = (desired: number) =>
      terminationCondition(seenBy({ members: [leaves(3)], voters: [1, 3], desired }), identity(3))?.because;
    expect(because(1)).toContain(
      'the group wants 1 and has 2 voters: if this persists, restore its former size ',
    );
    expect(because(3)).not.toContain('size');
  });

  it('may go at once if the group’s desired size is 0', () => {
    expect(open(1, { members: [leaves(1), leaves(2), leaves(3)], desired: 0 })).toBeUndefined();
    expect(open(2, { members: [leaves(1), leaves(2), leaves(3)] })).toBe('this host has no vote any more');
  });

  it('may go at once from a cluster that never had a primary, unless it has data or is about to become writable', () => {
    const facts = { ...seenBy({ members: [leaves(2)], opened: false }), published: { mysql: {} } };
    const openOf = (number: number, published: JsonObject = {}) =>
      terminationCondition({ ...facts, published: { mysql: published } }, identity(number))?.until;
    expect(openOf(2)).toBeUndefined();
    expect(openOf(2, { server: 's', blank: true, adopted: false })).toBeUndefined();
    for (const published of [{ blank: false }, { adopted: true }])
      expect(openOf(2, published)).toBe('another host takes the writes');
    expect(openOf(1)).toBe('another host takes the writes');
    const late = unknown('throttled', facts.roles);
    expect(terminationCondition({ ...facts, roles: late }, identity(2))?.until).toBe(
      'the role store is read',
    );
  });

  it('waits while the voters are unknown', () => {
    const facts = { ...seenBy({ members: [leaves(1)] }), roles: unknown<RoleRecord>('throttled') };
    expect(terminationCondition(facts, identity(1))?.until).toBe('the role store is read');
  });
});

describe('a primary switches over', () => {
  const moves = (given: Given = {}) => whyPrimaryLeaves(seenBy({ members: [leaves(1)], ...given }));

  it('when the group takes its host away and waits for it', () => {
    expect(moves()).toBe('this host leaves the group (Terminating:Wait, running) and is the primary');
  });

  it('and already while a load balancer sends the last clients away', () => {
    expect(moves({ members: [drains(1)] })).toBe(
      'this host leaves the group (Terminating, running) and is the primary',
    );
  });

  it.each<[string, Given]>([
    ['it stays', { members: [] }],
    ['the group does not wait', { members: [member(1, { lifecycle: 'leaving' })] }],
    ['another host has them', { writer: 2 }],
    ['they are moving already', { opened: false }],
    ['the whole group goes', { desired: 0 }],
    ['its agent is paused', { state: { pause: { reason: 'a look', by: 'ada', since: at.wall } } }],
  ])('but not when %s', (_, given) => {
    expect(moves(given)).toBeUndefined();
  });
});
