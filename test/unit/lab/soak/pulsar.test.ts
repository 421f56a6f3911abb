/** The plan and the verdict of Pulsar's soak. */
import { expect, it } from 'vitest';
import { pulsarFaults } from '../../../../lab/pulsar/faults.ts';
import { shortfallsIn } from '../../../../lab/pulsar/traffic.ts';
import { planOf } from '../../../../lab/soak/pulsar-plan.ts';

const plan = planOf(7, 50, pulsarFaults);

it('a seed decides the rounds, however many are played', () => {
  expect(planOf(7, 20, pulsarFaults)).toEqual(plan.slice(0, 20));
  expect(planOf(8, 50, pulsarFaults)).not.toEqual(plan);
});

it('each fault comes before any is repeated, and no victim is asked about itself', () => {
  expect(new Set(plan.slice(0, pulsarFaults.length).map(({ fault }) => fault)).size).toBe(
    pulsarFaults.length,
  );
  expect(plan.filter(({ victim, witness }) => victim === witness)).toEqual([]);
});

it.each([
  [9, 9, 9, 0],
  [9, 8, 9, 1],
  [9, 9, 8, 1],
  [0, 0, 0, 1],
])(
  '%i acknowledged, %i consumed and %i read again: %i topics are short',
  (acknowledged, consumed, reread, short) => {
    expect(shortfallsIn([{ topic: 'a', broker: '', gapMs: 0, acknowledged, consumed, reread }])).toHaveLength(
      short,
    );
  },
);
