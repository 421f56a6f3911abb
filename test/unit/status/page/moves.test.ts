/** The bars of the page, from the record of epochs. */
import { describe, expect, it } from 'vitest';
import type { EpochReport } from '../../../../src/operations/history/epochs.ts';
import { movesOf } from '../../../../src/status/page/moves.ts';
import { done, epochOf, history, ledBy, now, openedAt } from '../../../support/page/samples.ts';

const { members } = ledBy(2);
const movesWith = (...epochs: readonly EpochReport[]) => movesOf([...history, ...epochs], members, now);
const phasesOf = (epoch: EpochReport) => movesWith(epoch)[0]?.phases.map(({ name, ms }) => `${name} ${ms}`);

describe('the moves of the primary', () => {
  it('are newest first, name both hosts, and leave out the first epoch', () => {
    expect(movesWith()).toMatchObject([
      {
        kind: 'failover',
        from: 'orders-3',
        to: 'orders-2',
        end: 'opened',
        phases: [
          { name: 'choose', ms: 1_800 },
          { name: 'quorum', ms: 600 },
          { name: 'lease', ms: 7_200 },
          { name: 'open', ms: 500 },
        ],
      },
      { kind: 'switchover', from: 'orders-1', to: 'orders-3' },
    ]);
  });

  it('grow while the newest is not active, and come from the last host that wrote', () => {
    expect(movesWith(epochOf(4, 1, now - 9_000), epochOf(5, 3, now - 2_000)).slice(0, 2)).toMatchObject([
      { end: 'running', from: 'orders-2', phases: [{ name: 'quorum', ms: 2_000 }] },
      { end: 'abandoned', from: 'orders-2', phases: [] },
    ]);
    const effects = [done('acknowledged by a majority', now - 1_500)];
    expect(phasesOf(epochOf(4, 1, now - 2_000, { effects }))).toEqual(['quorum 500', 'fence 1500']);
  });

  it('have no negative phase when clocks differ, and count no failed activation', () => {
    const effects = [
      done('acknowledged by a majority', now - 50),
      { ...done('open', now + 900), result: 'failed' as const },
    ];
    expect(phasesOf(epochOf(4, 1, now, { effects, ...openedAt(now + 300, 'ack') }))).toEqual([
      'quorum 0',
      'fence 300',
    ]);
  });

  it('name a host that has left by its address or id, and are the last five', () => {
    const moves = movesWith(
      ...[4, 5, 6, 7].map((n) => epochOf(n, n, now, n === 7 ? { address: '10.0.0.7' } : {})),
    );
    expect(moves.map(({ to }) => to)).toEqual(['10.0.0.7', 'i-06', 'i-05', 'i-04', 'orders-2']);
  });
});
