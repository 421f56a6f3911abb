/** A master that died at 10:00:00 and what followed, as one host's agent knows it. */
import type { EpochReport, EpochsReport } from '../../../../src/operations/history/epochs.ts';
import type { ShownEvent } from '../../../../src/operations/history/timeline.ts';

/** ms after 10:00:00. */
export const pastTen = (ms: number): number => Date.UTC(2026, 0, 2, 10) + ms;
const stamp = (ms: number): string => new Date(pastTen(ms)).toISOString();

export const event = (
  at: number,
  phase: string,
  values: Record<string, string>,
  more: Partial<ShownEvent> = {},
): ShownEvent => ({ id: `${at}-1-a.json`, phase, at, values, invalid: [], ...more });

export const recovery = {
  RECOVERY_UID: 'u1',
  FAILURE_TYPE: 'DeadMaster',
  FAILED_HOST: '10.0.0.1',
  FAILED_PORT: '3306',
  FAILURE_CLUSTER_ALIAS: 'orders',
};
export const successor = { SUCCESSOR_HOST: '10.0.0.2', SUCCESSOR_PORT: '3306' };

export const hooks: readonly ShownEvent[] = [
  event(pastTen(2_000), 'detection', { ...recovery, RECOVERY_UID: 'd1' }),
  event(pastTen(2_050), 'pre', recovery),
  event(pastTen(3_100), 'post-master', { ...recovery, ...successor }),
  event(pastTen(3_150), 'post', { ...recovery, ...successor }),
];

export const first: EpochReport = {
  epoch: 1,
  holder: 'i-1',
  address: '10.0.0.1',
  reason: 'first epoch',
  recoveryUid: null,
  claimedAt: '2026-01-01T08:00:00.000Z',
  opened: { previousClosed: 'none', at: '2026-01-01T08:00:01.000Z' },
  effects: [],
};

export const second: EpochReport = {
  epoch: 2,
  holder: 'i-2',
  address: '10.0.0.2',
  reason: 'recovery of i-1 (10.0.0.1)',
  recoveryUid: 'u1',
  claimedAt: stamp(3_400),
  opened: { previousClosed: 'lease', at: stamp(10_700) },
  effects: [
    { name: 'acknowledged by a majority', at: pastTen(3_600), result: 'done' },
    { name: 'open', at: pastTen(10_900), result: 'done' },
    { name: 'tag i-1', at: pastTen(11_100), result: 'done' },
    {
      name: 'action dns',
      at: pastTen(11_400),
      result: 'failed',
      detail: 'move-dns: exit code 3: no such zone',
    },
    { name: 'acknowledge u1', at: pastTen(12_400), result: 'done' },
  ],
};

export const epochs = (more: Partial<EpochsReport> = {}): EpochsReport => ({
  schema: 'hostkeel/epochs/1',
  epochs: [first, second],
  acknowledged: [
    { instance: 'i-2', epoch: 2 },
    { instance: 'i-3', epoch: 2 },
    { instance: 'i-1', epoch: 1 },
  ],
  ...more,
});
