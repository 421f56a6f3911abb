/** The time that a replica needs for its backlog, from readings a second apart. */
import { expect, it } from 'vitest';
import { estimateOf, type Sample, withSample } from '../../../../src/operations/backlog/estimate.ts';

type Reading = readonly [applied: number, left: number];

const after = (readings: readonly Reading[]) =>
  estimateOf(
    readings.reduce<readonly Sample[]>(
      (samples, [applied, left], i) => withSample(samples, { applied, left, mono: i * 1_000 }),
      [],
    ),
    (readings.length - 1) * 1_000,
  );

const run = (seconds: number, at: (second: number) => Reading) =>
  Array.from({ length: seconds }, (_, i) => at(i));

it.each<[string, readonly Reading[], number]>([
  ['no backlog', run(3, (s) => [s, 0]), 0],
  ['a backlog that grows', run(5, (s) => [100 * s, 100 + 200 * s]), 9],
  ['a burst after a quiet time', [...run(9, (s) => [s, 0]), ...run(2, (s) => [100 * s + 50, 300])], 3],
  ['a rate that has fallen', [...run(9, (s) => [900 * s, 9]), ...run(12, (s) => [8_000 + 10 * s, 200])], 20],
  ['a transaction in 4 s', run(9, (s) => [Math.floor(s / 4), 5]), 20],
  ['new data', [...run(5, (s) => [500 + s, 900]), ...run(2, (s) => [100 * s, 200])], 2],
  ['a lock that is gone', [...run(60, () => [0, 500]), ...run(2, (s) => [100 * s + 100, 300])], 3],
])('estimates %s', (_, readings, seconds) => {
  expect(after(readings)).toEqual({ seconds, isStalled: false });
});

it('adds the time for which the applier has stood still, and calls 5 s a stall', () => {
  const stuck = (seconds: number) => after([[0, 200], ...run(seconds + 1, () => [100, 200])]);
  expect([stuck(4), stuck(5)]).toEqual([
    { seconds: 6, isStalled: false },
    { seconds: 7, isStalled: true },
  ]);
});
