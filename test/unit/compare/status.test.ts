/** What a run could not compare never counts as equal, and keeps its earlier result. */
import { describe, expect, it } from 'vitest';
import { compareReport, type ReplicaResult, resultOf } from '../../../src/compare/report.ts';
import { type Run, withRun } from '../../../src/compare/status.ts';
import type { Difference, Findings } from '../../../src/model/comparison.ts';

const clean: Findings = { equalTables: 2, differences: [], uncompared: [] };
const rows = (name: string, fingerprint = 'f'): Difference => ({
  name,
  kind: 'rows',
  because: '',
  fingerprint,
});
const without = (name: string, isTransactional = true) => ({
  uncompared: [{ name, because: 'busy', isTransactional }],
});

const run = (at: number, findings: Partial<Findings>, more: Partial<Run> = {}): Run => ({
  server: 'a',
  scope: 'all',
  stamp: { epoch: 1, at, primaryAt: at },
  endedAt: at + 1,
  findings: { ...clean, ...findings },
  ...more,
});

describe('a difference', () => {
  const differed = withRun(withRun(undefined, run(1, {})), run(2, { differences: [rows('shop.t')] }));

  it('ends the equality', () => expect(differed.equal).toBeUndefined());

  it.each<[string, Run]>([
    ['fails', run(3, { failure: 'the connection was lost' })],
    ['leaves that table out', run(3, without('shop.t'))],
    ['is about the tables outside InnoDB', run(3, {}, { scope: 'outside-innodb' })],
  ])('outlasts a run that %s', (_, later) => {
    expect(withRun(differed, later)).toMatchObject({ differences: [rows('shop.t')], differed: { at: 2 } });
  });

  it('ends with a run that finds that table equal, which proves nothing about the others', () => {
    const status = withRun(differed, run(3, without('shop.other')));
    expect([status.differences, status.equal, status.last.leftOut]).toEqual([
      [],
      undefined,
      'shop.other: busy',
    ]);
    expect(withRun(status, run(4, {})).equal?.at).toBe(4);
  });

  it('is not about other data', () => {
    expect(withRun(differed, run(3, { failure: 'stopped' }, { server: 'b' })).differences).toEqual([]);
  });
});

it('counts the tables outside InnoDB as compared only if none of them was left out', () => {
  const runs = [without('shop.t', true), without('shop.t', false), { failure: 'stopped' }];
  expect(runs.map((findings) => withRun(undefined, run(1, findings)).outsideInnodb?.at)).toEqual([
    1,
    undefined,
    undefined,
  ]);
});

describe('the result of all replicas', () => {
  const reportOf = (...all: readonly Partial<Findings>[]) =>
    compareReport(
      'orders-1',
      all.map((some, n): ReplicaResult => {
        const findings = { ...clean, ...some };
        return { instance: `i-${n}`, name: `orders-${n}`, result: resultOf(findings), ...findings };
      }),
    );

  it('is equal only if everything was compared', () => {
    const others = [{}, { failure: 'no answer' }, without('shop.t'), { differences: [rows('shop.t')] }];
    expect(others.map((other) => reportOf({}, other).result)).toEqual([
      'equal',
      'incomplete',
      'incomplete',
      'differs',
    ]);
  });

  it('blames the primary only where the replicas differ from it in the same way', () => {
    const one = { differences: [rows('shop.t')] };
    const others = [one, { differences: [rows('shop.t', 'other')] }, {}, { failure: 'no answer' }];
    expect(others.map((other) => reportOf(one, other).unlogged)).toEqual([['shop.t'], [], [], []]);
  });
});
