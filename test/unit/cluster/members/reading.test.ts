/** The last good list, and when a member that is missing is gone. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { mergeReading } from '../../../../src/cluster/members/reading.ts';
import type { Member, MemberList } from '../../../../src/model/membership.ts';
import { type Known, known, lastKnown, type Reading, unknown } from '../../../../src/model/reading.ts';
import { emptyState, instancesIn, tagsIn } from '../../../../src/model/state.ts';
import { instant, list, member, members } from '../../../support/membership/build.ts';

const settleMs = 10_000;
const at = (mono: number, ...numbers: readonly number[]): Known<MemberList> =>
  known(list(members(...numbers)), instant(mono));

/** Readings one after another, as the collector merges them. */
const mergeAll = (...readings: readonly Reading<MemberList>[]): Reading<MemberList> =>
  readings.reduce<Reading<MemberList>>(
    (before, reading) => mergeReading(lastKnown(before), reading, settleMs),
    unknown('nothing yet'),
  );

const lifecycles = (reading: Reading<MemberList>): Record<string, string> =>
  Object.fromEntries((lastKnown(reading)?.value.members ?? []).map((m) => [m.id, m.lifecycle]));

describe('a reading that failed', () => {
  it('keeps the last good list and says why it is old', () => {
    const merged = mergeAll(at(1_000, 1, 2, 3), unknown('throttled'));
    expect(merged).toEqual({ kind: 'unknown', because: 'throttled', lastGood: at(1_000, 1, 2, 3) });
  });

  it('is what an empty answer counts as', () => {
    expect(mergeAll(at(1_000, 1, 2, 3), known(list([]), instant(2_000)))).toEqual({
      kind: 'unknown',
      because: 'the cloud returned no members for group orders',
      lastGood: at(1_000, 1, 2, 3),
    });
  });
});

describe('a member of whose machine the cloud says nothing', () => {
  const bare: Member = { id: 'i-1', lifecycle: 'active', because: 'InService', tags: {}, undescribed: true };
  const merged = (before: Partial<Member>) =>
    lastKnown(
      mergeAll(
        known(list([{ ...bare, address: '10.0.0.1', tags: { Name: 'a' }, ...before }]), instant(1_000)),
        known(list([bare]), instant(2_000)),
      ),
    )?.value.members[0];

  it('keeps its address and its tags', () => {
    expect(merged({})).toEqual({ ...bare, address: '10.0.0.1', tags: { Name: 'a' } });
  });

  it('stays terminated, but not stopped: it may have been started', () => {
    expect(merged({ lifecycle: 'gone', machine: 'terminated' })).toMatchObject({
      lifecycle: 'gone',
      machine: 'terminated',
    });
    expect(merged({ machine: 'stopped' })).not.toHaveProperty('machine');
  });
});

it('remembers the tags that a group takes from a member that leaves, reading after reading', () => {
  const own: Member = { id: 'i-1', lifecycle: 'active', because: '', tags: { 'hostkeel:services': 'mysql' } };
  const bare = known(list([{ ...own, lifecycle: 'leaving', tags: {} }]), instant(2_000));
  const members = lastKnown(mergeAll(known(list([own]), instant(1_000)), bare, bare));
  expect(members?.value.members[0]?.tags).toEqual({});
  expect(members && tagsIn({ ...emptyState, members }, 'i-1')).toEqual(own.tags);
});

it('treats an unseen voter in an unreachable zone as gone from the group, but never as terminated', () => {
  const reading = (mono: number) => known({ ...list(members(1, 2)), unanswered: ['i-3'] }, instant(mono));
  const third = lastKnown(mergeAll(reading(1_000), reading(3_600_000)))?.value.members[2];
  expect(third).toMatchObject({ id: 'i-3', lifecycle: 'gone' });
  expect(third).not.toHaveProperty('machine');
});

describe('a member that a complete reading lacks', () => {
  it('is unknown at first, not gone', () => {
    const merged = mergeAll(at(1_000, 1, 2, 3), at(2_000, 1, 2));
    expect(lastKnown(merged)?.value.members[2]).toMatchObject({
      id: 'i-3',
      lifecycle: 'unknown',
      because: 'absent from the last complete reading, not yet proved gone',
      absentSince: 2_000,
    });
  });

  it('is gone once two complete readings a settle time apart lack it', () => {
    expect(lifecycles(mergeAll(at(1_000, 1, 2, 3), at(2_000, 1, 2), at(11_999, 1, 2)))['i-3']).toBe(
      'unknown',
    );
    const gone = mergeAll(at(1_000, 1, 2, 3), at(2_000, 1, 2), at(12_000, 1, 2));
    expect(lastKnown(gone)?.value.members[2]).toMatchObject({
      lifecycle: 'gone',
      because: 'absent from complete readings 10 s apart',
    });
  });

  it('is not gone for failed readings, however many and however long', () => {
    const failed = Array.from({ length: 20 }, () => unknown<MemberList>('503'));
    expect(lifecycles(mergeAll(at(1_000, 1, 2, 3), at(2_000, 1, 2), ...failed))['i-3']).toBe('unknown');
  });

  it('is not gone because one reading is handed in twice', () => {
    const once = at(2_000, 1, 2);
    expect(lifecycles(mergeAll(at(1_000, 1, 2, 3), once, once, once))['i-3']).toBe('unknown');
  });

  it('starts again when it was seen in between', () => {
    const merged = mergeAll(at(1_000, 1, 2, 3), at(2_000, 1, 2), at(8_000, 1, 2, 3), at(13_000, 1, 2));
    expect(lifecycles(merged)['i-3']).toBe('unknown');
  });

  it('stays gone when EC2 called it terminated and then forgot it', () => {
    const terminated = known(list([...members(1, 2), member(3, { lifecycle: 'gone' })]), instant(2_000));
    expect(lifecycles(mergeAll(at(1_000, 1, 2, 3), terminated, at(3_000, 1, 2)))['i-3']).toBe('gone');
  });

  it('is proved off for ever by EC2, which later forgets it, but not by having been stopped', () => {
    const machineOf = (...more: readonly Reading<MemberList>[]) =>
      lastKnown(mergeAll(at(1_000, 1, 2, 3), ...more))?.value.members[2]?.machine;
    const off = (machine: 'stopped' | 'terminated') =>
      known(list([...members(1, 2), member(3, { lifecycle: 'gone', machine })]), instant(2_000));
    expect(machineOf(off('terminated'), at(3_000, 1, 2))).toBe('terminated');
    expect(machineOf(off('stopped'))).toBe('stopped');
    expect(machineOf(off('stopped'), at(3_000, 1, 2))).toBeUndefined();
  });

  it('counts as terminated, without proof, once EC2 has not known it for ten minutes in a row', () => {
    const without = (mono: number, ...forgotten: readonly string[]) =>
      known({ ...list(members(1, 2)), forgotten }, instant(mono));
    const machineOf = (...more: readonly Reading<MemberList>[]) =>
      lastKnown(mergeAll(at(1_000, 1, 2, 3), ...more))?.value.members[2]?.machine;
    expect(machineOf(without(2_000, 'i-3'), without(601_999, 'i-3'))).toBeUndefined();
    expect(machineOf(without(2_000, 'i-3'), without(602_000, 'i-3'))).toBe('terminated');
    const since = lastKnown(
      mergeAll(at(1_000, 1, 2, 3), without(2_000, 'i-3'), without(602_000, 'i-3'), without(603_000)),
    );
    expect(since?.value.members[2]).toMatchObject({ machine: 'terminated', forgottenSince: 2_000 });
    expect(machineOf(without(2_000, 'i-3'), without(9_000), without(602_000, 'i-3'))).toBeUndefined();
    expect(machineOf(without(2_000, 'i-9'), without(602_000, 'i-9'))).toBeUndefined();
    expect(machineOf(without(602_000, 'i-3'), without(2_000, 'i-3'), without(602_000, 'i-3'))).toBe(
      'terminated',
    );
  });

  it('is proved gone even if it was terminated before this host joined and EC2 has forgotten it', () => {
    const without = (mono: number) => known({ ...list(members(1, 2, 4)), forgotten: ['i-3'] }, instant(mono));
    expect(lifecycles(without(1_000))['i-3']).toBeUndefined();
    expect(lifecycles(mergeAll(without(1_000)))['i-3']).toBe('unknown');
    expect(lifecycles(mergeAll(without(1_000), without(2_000)))['i-3']).toBe('unknown');
    expect(lifecycles(mergeAll(without(1_000), without(16_000)))['i-3']).toBe('gone');
  });

  it('was never a member when nobody saw it: only what was listed can be gone', () => {
    expect(lifecycles(mergeAll(at(1_000, 1, 2), at(20_000, 1, 2)))).toEqual({
      'i-1': 'active',
      'i-2': 'active',
    });
  });

  it('is not taken from another incarnation of the group', () => {
    const other = known({ ...list(members(4, 5, 6)), incarnation: 'inc-2' }, instant(2_000));
    expect(Object.keys(lifecycles(mergeAll(at(1_000, 1, 2, 3), other)))).toEqual(['i-4', 'i-5', 'i-6']);
  });

  it('is forgotten when more than 32 others are gone after it', () => {
    const numbers = Array.from({ length: 40 }, (_, i) => i + 10);
    const readings = numbers.flatMap((n, i) => [
      at(i * 40_000, 1, n),
      at(i * 40_000 + 10_000, 1),
      at(i * 40_000 + 25_000, 1),
    ]);
    const left = Object.entries(lifecycles(mergeAll(...readings))).filter(
      ([, lifecycle]) => lifecycle === 'gone',
    );
    expect(left).toHaveLength(32);
    expect(left.map(([id]) => id)).not.toContain('i-10');
    expect(left.map(([id]) => id)).toContain('i-49');
  });

  it('stays gone when the role store names it, however many others it names', () => {
    const lost = Array.from({ length: 80 }, (_, i) => `i-${i + 10}`);
    const without = (mono: number, forgotten: readonly string[]) =>
      known({ ...list(members(1, 2, 3)), forgotten }, instant(mono));
    let merged: Reading<MemberList> = unknown('nothing yet');
    for (let mono = 0; mono <= 1_200_000; mono += 60_000) {
      const seen = lastKnown(merged)?.value.members ?? [];
      const asked = instancesIn({ ...emptyState, members: known(list(seen), instant(mono)), holders: lost });
      const forgotten = lost.filter((id) => asked.includes(id));
      merged = mergeReading(lastKnown(merged), without(mono, forgotten), settleMs, lost);
      if (mono > 0) expect(lost.filter((id) => lifecycles(merged)[id] !== 'gone')).toEqual([]);
      expect(forgotten).toHaveLength(mono > 600_000 ? 0 : 80);
    }
  });
});

describe('over random readings', () => {
  const reading = fc.oneof(
    { weight: 3, arbitrary: fc.subarray([1, 2, 3, 4, 5], { minLength: 1 }) },
    { weight: 1, arbitrary: fc.constant('fails' as const) },
    { weight: 1, arbitrary: fc.constant([] as number[]) },
  );

  it('no member is gone that was in the newest complete reading, or in one within the settle time', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(reading, fc.integer({ min: 1, max: 8_000 })), { maxLength: 40 }),
        (steps) => {
          let mono = 0;
          let merged: Reading<MemberList> = unknown('nothing yet');
          const lastSeen = new Map<string, number>();
          for (const [what, pause] of steps) {
            mono += pause;
            const raw: Reading<MemberList> = what === 'fails' ? unknown('503') : at(mono, ...what);
            merged = mergeReading(lastKnown(merged), raw, settleMs);
            if (what !== 'fails') for (const n of what) lastSeen.set(`i-${n}`, mono);
            const gone = Object.entries(lifecycles(merged)).filter(([, lifecycle]) => lifecycle === 'gone');
            for (const [id] of gone) expect(mono - (lastSeen.get(id) ?? mono)).toBeGreaterThan(settleMs);
          }
        },
      ),
    );
  });
});
