/** For how long the list was the same: what counts, what does not. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { newStability, stabilityOf, trackStability } from '../../../../src/cluster/members/stability.ts';
import type { MemberList } from '../../../../src/model/membership.ts';
import { known, type Reading, unknown } from '../../../../src/model/reading.ts';
import { digest } from '../../../../src/protocol/record/digest.ts';
import { instant, list, member, members, withoutAddress } from '../../../support/membership/build.ts';

type Look = readonly [mono: number, what: readonly number[] | 'fails'];

const follow = (looks: readonly Look[]) =>
  looks.reduce((track, [mono, what]) => {
    const at = instant(mono);
    const reading: Reading<MemberList> =
      what === 'fails' ? unknown('503') : known(list(members(...what)), at);
    return trackStability(track, reading, at);
  }, newStability);

const stableFor = (...looks: readonly Look[]): number => stabilityOf(follow(looks)).stableForMs;

describe('stability', () => {
  it('is nothing before the first reading', () => {
    expect(stabilityOf(newStability)).toEqual({ digest: '', stableForMs: 0 });
  });

  it('counts from the first reading of a list to the newest one', () => {
    expect(stableFor([1_000, [1, 2, 3]])).toBe(0);
    expect(stableFor([1_000, [1, 2, 3]], [6_000, [1, 2, 3]], [12_500, [3, 2, 1]])).toBe(11_500);
  });

  it('begins again with every change of the list', () => {
    expect(stableFor([1_000, [1, 2]], [9_000, [1, 2]], [12_000, [1, 2, 3]])).toBe(0);
    expect(stableFor([1_000, [1, 2, 3]], [9_000, [1, 2]], [12_000, [1, 2, 3]], [13_000, [1, 2, 3]])).toBe(
      1_000,
    );
  });

  it('is neither reset nor advanced by a reading that failed', () => {
    expect(stableFor([1_000, [1, 2]], [6_000, [1, 2]], [60_000, 'fails'])).toBe(5_000);
  });

  it('does not count the gap that failed readings left', () => {
    expect(stableFor([1_000, [1, 2]], [6_000, [1, 2]], [9_000, 'fails'], [60_000, [1, 2]])).toBe(5_000);
    expect(
      stableFor([1_000, [1, 2]], [6_000, [1, 2]], [9_000, 'fails'], [60_000, [1, 2]], [62_000, [1, 2]]),
    ).toBe(7_000);
  });

  it('does not grow when the same reading is passed again', () => {
    const once = known(list(members(1, 2, 3)), instant(1_000));
    const again = trackStability(trackStability(newStability, once, instant(1_000)), once, instant(90_000));
    expect(stabilityOf(again, instant(90_000)).stableForMs).toBe(0);
  });

  it('takes a reading of an earlier boot as taken now, not in the future', () => {
    const old = known(list(members(1, 2, 3)), instant(9_000_000));
    const first = trackStability(newStability, old, instant(2_000));
    const second = trackStability(first, known(list(members(1, 2, 3)), instant(5_000)), instant(5_000));
    expect(stabilityOf(second).stableForMs).toBe(3_000);
  });

  it('never exceeds the time that readings cover', async () => {
    const look = fc.tuple(
      fc.integer({ min: 0, max: 20_000 }),
      fc.constantFrom<Look[1]>([1, 2], [1, 2, 3], 'fails'),
    );
    await fc.assert(
      fc.property(fc.array(look, { maxLength: 30 }), (steps) => {
        let mono = 0;
        const looks = steps.map(([pause, what]): Look => {
          mono += pause;
          return [mono, what];
        });
        const newest = looks.findLast(([, what]) => what !== 'fails');
        const same = looks.filter(([, what]) => what !== 'fails');
        const changed = same.findLastIndex(([, what]) => what !== newest?.[1]);
        const since = same[changed + 1]?.[0] ?? 0;
        expect(stableFor(...looks)).toBeLessThanOrEqual((newest?.[0] ?? 0) - since);
      }),
    );
  });
});

describe('digest', () => {
  it('is the same whatever the order of the answer', async () => {
    await fc.assert(
      fc.property(fc.shuffledSubarray([1, 2, 3, 4, 5], { minLength: 5 }), (order) => {
        expect(digest(list(members(...order)))).toBe(digest(list(members(1, 2, 3, 4, 5))));
      }),
    );
  });

  it('changes with an id, an address, and the moment a member gets one', () => {
    const digests = [
      members(1, 2, 3),
      members(1, 2, 4),
      [...members(1, 2), member(3, { address: '10.0.0.9' })],
      [...members(1, 2), withoutAddress(3)],
      members(1, 2),
    ].map((all) => digest(list(all)));
    expect(new Set(digests).size).toBe(5);
  });

  it('does not change with what a member is called or tagged, or while it goes on joining', () => {
    const joining = list([
      ...members(1, 2),
      member(3, { lifecycle: 'joining', because: 'Pending:Wait', tags: { a: 'b' } }),
    ]);
    expect(digest(joining)).toBe(digest(list(members(1, 2, 3))));
  });

  it('leaves out members that are leaving, gone, in a warm pool or in an unknown state', () => {
    for (const lifecycle of ['leaving', 'gone', 'reserve', 'unknown'] as const) {
      expect(digest(list([...members(1, 2), member(3, { lifecycle })]))).toBe(digest(list(members(1, 2))));
    }
  });

  it('is the same for the same list on every host and in every version: 16 hex digits', () => {
    expect(digest(list(members(1, 2, 3)))).toBe('26a84a0c787c1cc5');
  });
});
