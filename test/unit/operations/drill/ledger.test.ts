/** What the rows of a live drill prove. */
import { expect, it } from 'vitest';
import { longestGap, missingRows } from '../../../../src/operations/drill/ledger.ts';
import { type LiveDrillReport, liveDrillText } from '../../../../src/operations/drill/live-report.ts';

const rows = [100, 150, 200, 3_200, 3_250, 9_000].map((at, i) => ({ n: i + 1, by: '10.0.0.1', at }));

it('a gap counts from the last row before the step, and not beyond its end', () => {
  expect(longestGap(rows, 1_000, 3_250)).toBe(3_000);
  expect(longestGap(rows, 100, 200)).toBe(50);
  expect(longestGap([], 100, 600)).toBe(500);
});

it('a row is missing only if it was acknowledged', () => {
  expect(missingRows(rows, new Set([0, 1, 2, 4, 5, 6, 7]))).toEqual([3]);
});

it.each<[NonNullable<LiveDrillReport['rows']>, string]>([
  [{ acknowledged: 9, failed: 1, missing: [] }, 'nothing was lost: the primary has all 9 acknowledged rows'],
  [{ acknowledged: 9, failed: 1, missing: [3] }, 'LOST: the primary lacks 1 of 9 acknowledged rows'],
  [{ acknowledged: 9, failed: 1 }, 'whether an acknowledged commit was lost is not known'],
])('the verdict on %j is "%s"', (counts, verdict) => {
  const report = {
    schema: 'hostkeel/live-drill/1',
    cluster: 'orders',
    at: '',
    outcome: 'incomplete',
  } as const;
  expect(liveDrillText({ ...report, sentences: [], reasons: [], steps: [], rows: counts })).toBe(verdict);
});
