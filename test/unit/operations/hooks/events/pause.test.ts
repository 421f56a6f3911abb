/**
 * Recoveries stay off as long as somebody said, and not a moment longer, by whichever agent looks (the pause rule in
 * docs/internals/protocol.md).
 */
import { describe, expect, it } from 'vitest';
import { known, type Reading, unknown } from '../../../../../src/model/reading.ts';
import type { ClusterPause, RoleRecord } from '../../../../../src/model/roles.ts';
import {
  clusterPause,
  decidePause,
  describeClusterPause,
  freshMs,
  settledMs,
} from '../../../../../src/protocol/record/pause.ts';
import { instant, record } from '../../../../support/membership/build.ts';

const now = instant(1_000_000);
const pause = (number: number, endsIn: number, more: Partial<ClusterPause> = {}): ClusterPause => ({
  number,
  by: 'ada',
  reason: 'new disks',
  instance: 'i-1',
  at: new Date(now.wall - 3_600_000).toISOString(),
  until: new Date(now.wall + endsIn).toISOString(),
  ...more,
});
const read = (pauses: readonly ClusterPause[], age = 0): Reading<RoleRecord> =>
  known({ ...record(), pauses }, instant(now.mono - age));
const kind = (roles: Reading<RoleRecord>, enabled: boolean) => decidePause(roles, enabled, now)?.kind;

const inForce = [pause(1, 1)];
const over = [pause(1, 0)];

describe('a pause of the cluster', () => {
  it.each([
    ['in force switches recoveries off', inForce, true, 'disable'],
    ['that is carried out leaves them off', inForce, false, undefined],
    ['that is over switches them on', over, false, 'enable'],
    ['that is over and seen lifted is not settled at once', over, true, undefined],
    ['that is settled is written down', [pause(1, -settledMs)], true, 'lifted'],
    ['whose settling was undone meanwhile is lifted once more', [pause(1, -settledMs)], false, 'enable'],
    ['that was lifted says nothing of a later switch', [pause(1, -1, { lifted: true })], false, undefined],
    ['counts by its newest word: ended early', [pause(1, 60_000), pause(2, 0)], false, 'enable'],
    ['counts by its newest word: paused anew', [pause(1, 0, { lifted: true }), pause(2, 1)], true, 'disable'],
  ] as const)('%s', (_name, pauses, enabled, expected) => {
    expect(kind(read(pauses), enabled)).toBe(expected);
  });

  it('that nobody asked for changes nothing: what an operator switched off stays off', () => {
    expect([kind(known(record(), now), false), kind(known(record(), now), true)]).toEqual([
      undefined,
      undefined,
    ]);
  });

  it('is applied only from a fresh reading: a newer pause or resume may exist', () => {
    expect(kind(read(inForce, freshMs), true)).toBe('disable');
    expect(kind(read(inForce, freshMs + 1), true)).toBeUndefined();
    const kept = known({ ...record(), pauses: inForce }, now);
    expect(kind(unknown('throttled', kept), true)).toBeUndefined();
  });

  it('is shown from what was read last, with its owner, its end and its reason', () => {
    const kept = known({ ...record(), pauses: inForce }, instant(0));
    const shown = clusterPause(unknown('throttled', kept), now);
    expect(shown && describeClusterPause(shown)).toBe(
      `paused by ada on i-1 until ${new Date(now.wall + 1).toISOString()}: new disks`,
    );
    expect(clusterPause(read(over), now)).toBeUndefined();
    expect(clusterPause(unknown('throttled'), now)).toBeUndefined();
  });
});
