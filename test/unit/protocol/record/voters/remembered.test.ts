/** Which list of voters is kept for a start without the store, and when it may be used. */
import { describe, expect, it } from 'vitest';
import { known, unknown } from '../../../../../src/model/reading.ts';
import type { VotersEntry } from '../../../../../src/model/roles.ts';
import { emptyState } from '../../../../../src/model/state.ts';
import {
  holdersToRemember,
  rememberedVoters,
  votersToRemember,
} from '../../../../../src/protocol/record/voters/remembered.ts';
import { formed, keeps, slot } from '../../../../support/builders/zookeeper.ts';
import {
  facts,
  identity,
  instant,
  list,
  members,
  record,
  voters,
} from '../../../../support/membership/build.ts';

const three = list(members(1, 2, 3));
const read = (...entries: readonly VotersEntry[]) =>
  facts(1, three, { roles: known(record(...entries), instant(0)) });
const kept = (entry: VotersEntry, incarnation = 'inc-1') => ({ incarnation, entry });

describe('a list is kept', () => {
  it('when it is the newest that was read', () => {
    expect(votersToRemember(undefined, read(voters([1, 2, 3]), voters([1, 2], 2)))).toEqual(
      kept(voters([1, 2], 2)),
    );
  });

  it('until a newer one is read', () => {
    const later = read(voters([1, 2, 3]), voters([1, 2], 2));
    expect(votersToRemember(kept(voters([1, 2, 3])), later)).toEqual(kept(voters([1, 2], 2)));
  });

  it.each([
    ['an older answer', read(voters([1, 2, 3]))],
    ['an answer without a list', read()],
    ['a silent store', facts(1, three, { roles: unknown('throttled') })],
    ['an unknown incarnation', { ...read(voters([2], 3)), members: unknown<never>('503') }],
  ])('against %s', (_what, later) => {
    const before = kept(voters([1, 2], 2));
    expect(votersToRemember(before, later)).toBe(before);
  });

  it('until another incarnation has one, whatever its number', () => {
    const before = kept(voters([7, 8, 9], 4), 'inc-0');
    expect(votersToRemember(before, read(voters([1, 2, 3])))).toEqual(kept(voters([1, 2, 3])));
  });

  it('until one is written that this version cannot read', () => {
    const roles = known({ ...record(voters([1, 2, 3])), foreign: ['voters/2'] }, instant(0));
    expect(votersToRemember(kept(voters([1, 2, 3])), facts(1, three, { roles }))).toBeUndefined();
  });
});

describe('a kept list may be used', () => {
  const silent = (entry: VotersEntry | undefined, extra: Parameters<typeof facts>[2] = {}, of = 'inc-1') => ({
    ...facts(1, three, { roles: unknown('throttled'), ...extra }),
    state: { ...emptyState, ...(entry === undefined ? {} : { voters: kept(entry, of) }) },
  });
  const entry = voters([1, 2, 3]);

  it('while the store was never read', () => {
    expect(rememberedVoters(silent(entry))).toEqual(entry);
    expect(rememberedVoters(silent(entry, { members: unknown('503', known(three, instant(0))) }))).toEqual(
      entry,
    );
  });

  it.each([
    ['there is none', silent(undefined)],
    ['the store was read', silent(entry, { roles: known(record(), instant(0)) })],
    ['the store was read earlier', silent(entry, { roles: unknown('503', known(record(), instant(0))) })],
    ['it is of another incarnation', silent(entry, {}, 'inc-0')],
    ['the incarnation is not known', silent(entry, { members: unknown('503') })],
    ['this host is not on it', silent(voters([2, 3, 4]))],
    [
      'its address stands there for the instance before it',
      silent(entry, { identity: known({ ...identity(9), address: '10.0.0.1' }, instant(0)) }),
    ],
    ['this host does not know itself', silent(entry, { identity: unknown('metadata is silent') })],
    [
      'this host has another address',
      silent(entry, { identity: known({ ...identity(1), address: '10.0.0.9' }, instant(0)) }),
    ],
  ])('but not when %s', (_why, given) => {
    expect(rememberedVoters(given)).toBeUndefined();
  });
});

it('remembers the newest holders of slots and once-only tasks, and asks about them while the store is unreachable', () => {
  const roles = known(
    formed({ slots: [slot(1), slot(1, 4, { epoch: 2 })], once: [keeps(2), keeps(2, 5, 2)] }),
    instant(0),
  );
  expect(holdersToRemember(undefined, { roles })).toEqual(['i-4', 'i-5']);
  expect(holdersToRemember(['i-4'], { roles: unknown('throttled') })).toEqual(['i-4']);
  expect(holdersToRemember(undefined, { roles: known(record(), instant(0)) })).toBeUndefined();
});
