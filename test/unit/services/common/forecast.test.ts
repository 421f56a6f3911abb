/** What a forecast does to the checks' outcome, to every host's status, and to notifications. */
import { describe, expect, it } from 'vitest';
import { aboutOf, reasonsOf } from '../../../../src/daemon/status/health-summary.ts';
import { StatusBoard } from '../../../../src/engine/cycle/snapshot.ts';
import { styled } from '../../../../src/lib/style.ts';
import type { Verdict } from '../../../../src/model/verdict.ts';
import { checkWithForecasts } from '../../../../src/services/common/forecast/check.ts';
import type { ForecastsOption } from '../../../../src/services/common/forecast/option.ts';
import { type Slice, Survey } from '../../../../src/services/common/forecast/survey.ts';
import type { Outlook } from '../../../../src/services/postgresql/forecast/outlook.ts';
import { conditionsOf } from '../../../../src/status/alerts/conditions.ts';
import { checkExit, checkReport, checkText } from '../../../../src/status/reports/check.ts';
import { snapshotOf } from '../../../support/builders/daemon.ts';
import { agedBy, outlookVerdictsOf } from '../../../support/builders/forecasts.ts';
import { now } from '../../../support/builders/mysql.ts';
import { unhurried } from '../../../support/forecasts.ts';
import { overviewIn } from '../../../support/overview/states.ts';

interface Cluster {
  readonly option?: ForecastsOption;
}

const checksOf = (outlook: Partial<Outlook> | 'silent', { option }: Cluster = {}) =>
  checkWithForecasts(async () => [], {
    verdicts: async () =>
      outlook === 'silent' ? Promise.reject(new Error('timed out')) : outlookVerdictsOf(outlook),
  })({ service: 'mysql', options: { forecasts: option } } as never, {} as never, {} as never, unhurried());

/** As a replica's agent sees it, from what the primary's sends. */
const statusWith = (verdicts: readonly Verdict[]) => {
  const board = new StatusBoard(now);
  board.post(snapshotOf(undefined, { verdicts }));
  const { checks } = aboutOf({ hostname: '', board, now, lease: undefined, switchesTo: undefined });
  return overviewIn({
    self: 'i-2',
    hosts: { 'i-1': { about: { checks }, status: { reasons: reasonsOf(board) } } },
  });
};

describe('the age of transaction ids', () => {
  it.each([
    ['a normal age', 2.4e8, {}, 'pass', 0],
    ['days ahead', 6e8, {}, 'pass', 1],
    ['near the stop', 2.12e9, {}, 'degraded', 0],
    ['near the stop, where only warnings are wanted', 2.12e9, { option: 'warn' }, 'pass', 1],
    ['at the stop, also where only warnings are wanted', 2.145e9, { option: 'warn' }, 'fail', 0],
  ] as const)('%s', async (_, age, cluster, outcome, warnings) => {
    const verdicts = await checksOf(agedBy(age), cluster);
    const status = statusWith(verdicts);
    expect(checkExit(checkReport(verdicts))).toBe(outcome === 'pass' ? 'ok' : 'failed');
    expect(status.outcome).toBe(outcome);
    expect(status.warnings ?? []).toHaveLength(warnings);
    expect(status.sentence.includes('takes the writes')).toBe(outcome !== 'fail');
    const remedies = [...status.problems, ...(status.warnings ?? [])].map(({ remedy }) => remedy);
    expect(remedies).toEqual(
      age < 5e8 ? [] : [expect.stringMatching(/^on orders-1: agent sql db -e 'VACUUM/)],
    );
    expect(checkText(checkReport(verdicts), styled(false)).includes('remedy: agent sql')).toBe(age > 5e8);
  });

  it('is normal up to what autovacuum is configured to allow', async () => {
    const verdicts = await checksOf({ ...agedBy(1.1e9), freezeAges: { xid: 1e9, multixact: 4e8 } });
    expect(verdicts.flatMap(({ forecasts }) => forecasts)).toEqual([]);
  });

  it('is notified without the names of its users', async () => {
    const verdicts = await checksOf(agedBy(2.12e9), { option: 'warn' });
    const view = { self: 'i-1', incarnation: '', answering: [], served: true, wall: 0, record: undefined };
    const firing = conditionsOf({ ...view, since: 0, overview: overviewIn(), verdicts }).filter(
      ({ holds }) => holds,
    );
    expect(firing.map(({ kind, severity }) => `${kind} ${severity}`)).toEqual([
      'forecast warning',
      'forecast critical',
    ]);
    expect(JSON.stringify(firing)).not.toContain('shop');
  });
});

it('a reading that fails is unknown, except where that would change an exit code', async () => {
  expect(await checksOf('silent')).toMatchObject([{ outcome: 'unknown', because: 'timed out' }]);
  expect(await checksOf('silent', { option: 'warn' })).toEqual([]);
});

describe('a default of read-only', () => {
  const readOnly = {
    isOn: true,
    source: 'configuration file',
    isAltered: true,
    databases: [{ name: 'shop', isOn: null }],
    owners: [],
    hasExemptRole: false,
  };

  it.each([
    ['stops a primary', { readOnly }, 'fail', 1],
    ['warns on a replica', { readOnly, isWritable: false }, 'pass', 1],
    ['warns if a role is exempt', { readOnly: { ...readOnly, hasExemptRole: true } }, 'pass', 1],
    ['is not undone in a cluster that a cutover has closed', { readOnly, isClosed: true }, 'pass', 0],
  ])('%s', async (_, outlook, outcome, count) => {
    const [verdict] = await checksOf(outlook);
    expect([verdict?.outcome, verdict?.forecasts?.length]).toEqual([outcome, count]);
  });
});

it('a cycle neither waits for a slow survey nor starts a second one', async () => {
  const survey = new Survey();
  const slices: Slice[] = [];
  const answer = Promise.withResolvers<[]>();
  const read = (slice: Slice) => {
    slices.push(slice);
    return answer.promise;
  };
  expect([await survey.fullest(read, unhurried()), await survey.fullest(read, unhurried())]).toEqual([
    undefined,
    undefined,
  ]);
  answer.resolve([]);
  await expect.poll(() => survey.fullest(read, unhurried())).toEqual([]);
  expect(slices).toHaveLength(1);
});
