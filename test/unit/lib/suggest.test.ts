import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { didYouMean, distance, nearest } from '../../../src/lib/suggest.ts';

describe('the distance between two names', () => {
  it.each([
    ['', '', 0],
    ['abc', 'abc', 0],
    ['abc', '', 3],
    ['', 'abc', 3],
    ['expcted', 'expected', 1],
    ['exepcted', 'expected', 1],
    ['expectad', 'expected', 1],
    ['kitten', 'sitting', 3],
  ])('of "%s" and "%s" is %i', (a, b, edits) => {
    expect(distance(a, b)).toBe(edits);
  });

  it('is the same in both directions, and zero only between equal names', async () => {
    await fc.assert(
      fc.property(fc.string({ maxLength: 12 }), fc.string({ maxLength: 12 }), (a, b) => {
        expect(distance(a, b)).toBe(distance(b, a));
        expect(distance(a, b) === 0).toBe(a === b);
        expect(distance(a, b)).toBeLessThanOrEqual(Math.max(a.length, b.length));
      }),
    );
  });
});

describe('the nearest known name', () => {
  const known = ['depends_on', 'options', 'profile', 'stage'];

  it.each([
    ['depend_on', 'depends_on'],
    ['dependsOn', 'depends_on'],
    ['depends-on', 'depends_on'],
    ['opitons', 'options'],
    ['prof', 'profile'],
    ['PROFILE', 'profile'],
    ['stages', 'stage'],
  ])('to "%s" is "%s"', (written, meant) => {
    expect(nearest(written, known)).toBe(meant);
  });

  it.each(['', 'x', 'replication', 'ag'])(
    'is nothing for "%s", since a wrong guess is worse than none',
    (written) => {
      expect(nearest(written, known)).toBeUndefined();
    },
  );

  it('is the first in the alphabet among equally near ones', () => {
    expect(nearest('bat', ['cat', 'rat', 'hat'])).toBe('cat');
  });

  it('stands at the end of a sentence', () => {
    expect(didYouMean('stge', known)).toBe(', did you mean "stage"?');
    expect(didYouMean('wholly-other', known)).toBe('');
  });
});
