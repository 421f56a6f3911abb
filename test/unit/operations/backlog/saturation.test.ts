/** A new cluster's limit on the backlog slows only a primary that is saturated. */
import { expect, it } from 'vitest';
import { decideThrottle, unthrottled } from '../../../../src/operations/backlog/decide.ts';
import { isFallingBehind, type Sample, withSample } from '../../../../src/operations/backlog/estimate.ts';

/** One reading a second. Whether any of them shows a replica that falls behind. */
const everFallsBehind = (applied: readonly number[], left: readonly number[]): boolean => {
  let samples: readonly Sample[] = [];
  return applied.some((done, second) => {
    samples = withSample(samples, { applied: done, left: left[second] ?? 0, mono: second * 1_000 });
    return isFallingBehind(samples, second * 1_000);
  });
};

it.each([
  ['applies all the time while more arrives', [0, 400, 800, 1_200], [100, 200, 300, 400], true],
  ['applies one long statement', [7, 7, 7, 7, 7, 7], [10, 20, 30, 40, 50, 60], false],
  [
    'catches up after one',
    [7, 7, 7, 7, 400, 800, 1_200, 1_600],
    [9, 999, 1_999, 2_999, 2_800, 2_600, 2_400, 2_200],
    false,
  ],
  ['catches up after a restart', [0, 400, 800, 1_200, 1_600], [9_000, 8_700, 8_400, 8_100, 7_800], false],
  ['gets a burst of two seconds', [0, 400, 800, 1_200], [100, 400, 50, 0], false],
])('a replica that %s', (_, applied, left, expected) => {
  expect(everFallsBehind(applied, left)).toBe(expected);
});

it('the default begins to delay only while all successors fall behind, and then goes on like any limit', () => {
  const behind = { instance: 'i-3', seconds: 4, advances: true };
  const falling = { ...behind, fallsBehind: true } as const;
  const input = { limitSeconds: 10, mostMs: 250, onlyIfSaturated: true };
  const keepingUp = { instance: 'i-2', seconds: 0, advances: true };
  expect(decideThrottle({ ...input, backlogs: [keepingUp, falling] }, unthrottled)).toEqual(unthrottled);
  const begun = decideThrottle({ ...input, backlogs: [falling, falling] }, unthrottled);
  expect(begun.delayMs).toBeGreaterThan(10);
  expect(decideThrottle({ ...input, backlogs: [behind, behind] }, begun).delayMs).toBe(begun.delayMs);
});
