/** The time that a backlog will take, from what was applied between passes. */
import { expect, it } from 'vitest';
import { Backlogs } from '../../../../src/daemon/status/backlogs.ts';
import { serverReport } from '../../../../src/protocol/terms/server-report.ts';
import { peerStatus } from '../../../support/builders/mysql.ts';

type Pass = readonly [second: number, left: number | undefined];

/** What the last pass adds to its backlog. */
const paceAfter = (passes: readonly Pass[]): unknown => {
  const backlogs = new Backlogs();
  const told = passes.map(([second, transactionsLeft]) => {
    const server = transactionsLeft === undefined ? {} : { backlog: { transactionsLeft } };
    return serverReport.anyAge(backlogs.measured(peerStatus('i-2', {}, server), second * 1_000), 'mysql')
      .backlog;
  });
  const { transactionsLeft: _, ...pace } = told.at(-1) as { transactionsLeft: number };
  return pace;
};

const steady = (from: number, to: number, left: (second: number) => number): readonly Pass[] =>
  Array.from({ length: to - from + 1 }, (_, n) => [from + n, left(from + n)]);

it.each<readonly [string, readonly Pass[], object]>([
  ['one look gives no estimate', [[0, 1_000]], {}],
  [
    'nor do two within a moment',
    [
      [0, 1_000],
      [0.2, 990],
    ],
    {},
  ],
  ['20 a second', steady(0, 2, (s) => 1_040 - 20 * s), { secondsLeft: 50 }],
  [
    'passes that are far apart',
    [
      [0, 1_600],
      [30, 1_000],
    ],
    { secondsLeft: 50 },
  ],
  ['an applier that stands still', [[0, 1_020], ...steady(1, 8, () => 1_000)], { stillSeconds: 7 }],
  [
    'a lock that has ended',
    [...steady(0, 60, () => 1_060), ...steady(61, 63, (s) => 1_060 - 20 * (s - 60))],
    { secondsLeft: 50 },
  ],
  [
    'a backlog that has grown',
    [
      [0, 100],
      [2, 50],
      [4, 500],
    ],
    {},
  ],
  [
    'the next backlog',
    [
      [0, 100],
      [2, undefined],
      [4, 50],
    ],
    {},
  ],
])('%s', (_, passes, pace) => {
  expect(paceAfter(passes)).toEqual(pace);
});
