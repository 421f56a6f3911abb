/** How the bench of sizes counts, and what it does not hide. */
import { describe, expect, it } from 'vitest';
import { type AtSize, type Recovery, resultOf, strayMoves } from '../../../../lab/bench/size/results.ts';
import type { Row } from '../../../../lab/client/row.ts';

const crash = (gap: number, more: Partial<Recovery> = {}): Recovery => ({
  event: 'crash',
  gap,
  survived: 10,
  whole: 12,
  copies: 0,
  rate: 100,
  faults: [],
  ...more,
});

const at = (gigabytes: number, ...recoveries: Recovery[]): AtSize => ({
  gigabytes,
  recoveries,
  memoryMiB: [],
  loads: [],
});

describe('the budgets', () => {
  it('compare the medians of the largest size with those of the smallest', () => {
    const sizes = [at(0.5, crash(1), crash(2), crash(9)), at(2, crash(50)), at(5, crash(4, { survived: 5 }))];
    expect(resultOf({ sizes }, 3).budgets.map(({ what, measured }) => [what, measured])).toEqual([
      ['crash: gap, 5 GB against 0.5', 2],
      ['crash: until "would be survived", 5 GB against 0.5', 0.5],
    ]);
  });

  it("hold this release's largest size against the targets, and not the former release's", () => {
    const sizes = [at(0.5, crash(1)), at(5, crash(3)), { ...at(5, crash(8)), release: '0.4.0' }];
    const { budgets, text } = resultOf({ sizes }, 1, { crash: 2, switchover: 1 });
    expect(budgets.slice(0, 2).map(({ what, measured, allowed }) => [what, measured, allowed])).toEqual([
      ['crash: gap, 5 GB', 3, 2],
      ['crash: gap, 5 GB against 0.5', 3, 1.5],
    ]);
    expect(text).toContain('| 0.5 GB | 5 GB | 5 GB with 0.4.0 |');
  });

  it('are absent for one size', () => {
    expect(resultOf({ sizes: [at(5, crash(1))] }, 1).budgets).toEqual([]);
  });
});

describe('the text', () => {
  it('names a copy, a fault and an early end, and keeps what was measured', () => {
    const sizes = [at(0.5, crash(2, { copies: 1, faults: ['1 rows are missing'] }), crash(2)), at(5)];
    const { text, budgets } = resultOf({ sizes, failure: 'no room\nat all' }, 2);
    expect(text).toContain('**0.5 GB, crash: 1 rows are missing.** **The run ended early: no room.**');
    expect(text).toContain('| events after which a host took a copy | 1 of 2: crash | 0 of 0 |');
    expect(text).toContain('| crash: gap, s | 2.0 | – |');
    expect(text).not.toMatch(/No acknowledged row was lost|NaN|Infinity/);
    expect(budgets).toEqual([]);
  });
});

describe('the moves of the writes', () => {
  const by = (hosts: string): Row[] =>
    [...hosts].map((host, n) => ({ n, host, outcome: 'acknowledged', sent: n, at: n }));

  it.each([
    ['aaa', undefined, []],
    ['aabb', 'b', []],
    ['aacc', 'b', ['the named host is not the primary']],
    ['abc', undefined, ['the writes moved more than once']],
    ['aba', undefined, ['the writes moved more than once']],
  ])('by %s, with %s named', (hosts, named, faults) => {
    expect(strayMoves(by(hosts), named)).toEqual(faults);
  });
});
