import { expect, it } from 'vitest';
import { segmentsAlong } from '../../../../src/backup/pgbackrest/continuity.ts';
import { parseHistory } from '../../../../src/backup/pgbackrest/timelines.ts';
import { backupAgeVerdict } from '../../../../src/services/common/verdict-backup.ts';
import { conditionsOf, type HostView } from '../../../../src/status/alerts/conditions.ts';

it.for([
  ['inside a segment', '1\t0/FF0000A0\n', [1, 4, 4]],
  ['on a boundary', '1\t1/0\n', [1, 1, 4]],
  ['twice in one segment', '1\t0/FF0000A0\n2\t0/FF000200\n', [1, 4, 4]],
  ['in two segments', '1\t0/FF0000A0\n3\t1/28\n', [1, 3, 4]],
] as const)('a recovery reads each segment from one timeline, if they fork %s', ([, history, [a, b, c]]) => {
  expect(
    segmentsAlong(parseHistory(4, history, 0), 0xfe00_0100n, '000000040000000100000000', 1n << 24n),
  ).toEqual([`0000000${a}00000000000000FE`, `0000000${b}00000000000000FF`, `0000000${c}0000000100000000`]);
});

it.for([
  ['aF', 'degraded'],
  ['bF', 'pass'],
] as const)(
  'a gap after backup aF is alerted while the newest is %s, and the check says %s',
  ([id, outcome]) => {
    const gap = { after: 'aF', because: 'the archive lacks a segment' };
    const verdict = backupAgeVerdict({ v: 1, since: 0, at: 0, newest: { id, at: 0 }, gap }, 60_000, 0);
    expect(verdict).toMatchObject({ outcome, warning: { because: gap.because } });
    const view = {
      overview: { members: [] },
      verdicts: [{ ...verdict, service: 'db' }],
    } as unknown as HostView;
    expect(conditionsOf(view)).toMatchObject([
      { kind: 'backup', holds: true, summary: expect.stringContaining('gap') },
    ]);
  },
);
