/** When a primary switches over for its own restart, and what other hosts show of it. */

import { expect, it } from 'vitest';
import {
  RestartSwitchover,
  type RestartSwitchoverDeps,
} from '../../../../src/daemon/operations/switchover-for-restart.ts';
import { SwitchoverRequester } from '../../../../src/daemon/operations/switchover-requester.ts';
import type { Outcome, Plan } from '../../../../src/model/plan.ts';
import type { SwitchoverReport } from '../../../../src/operations/switchover/report.ts';
import { decodeStatus } from '../../../../src/providers/peers/status.ts';
import { type SwitchoverCase, switchoverInput } from '../../../support/builders/switchover.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { overviewIn, statusIn } from '../../../support/overview/states.ts';

const minuteMs = 60_000;

/** The minutes of an hour in which a switchover is asked for, none of which succeeds. The window is from minute 10 to 40. */
const askedAt = async (given: SwitchoverCase, begins = true): Promise<readonly number[]> => {
  const clock = new FakeClock();
  const start = clock.now().wall;
  const { facts, own } = switchoverInput({ self: 'i-1', ...given });
  const window = { opens: start + 10 * minuteMs, closes: start + 40 * minuteMs };
  const outcome = { stages: [{ pending: [{ subject: 'mariadb.service', window }] }] } as unknown as Outcome;
  const plan = { stages: [] } as unknown as Plan;
  const minutes: number[] = [];
  const switchover = {
    start: async () => {
      minutes.push((clock.now().wall - start) / minuteMs);
      return { reasons: [], ...(begins && { begun: {} }) } as unknown as SwitchoverReport;
    },
  };
  const maintenance = new RestartSwitchover({
    clock,
    agent: { status: own, config: { timing: { restartIntervalMs: minuteMs } } },
    requester: new SwitchoverRequester({ clock, log: { warn: () => undefined }, switchover }),
  } as unknown as RestartSwitchoverDeps);
  for (let minute = 0; minute < 60; minute++) {
    // The request's own cycle ends while it is under way.
    await Promise.all([
      maintenance.check({ facts, plan, outcome }),
      maintenance.check({ facts, plan, outcome }),
    ]);
    clock.advance(minuteMs);
  }
  return minutes;
};

it('starts at most three switchovers in a window', async () => {
  expect(await askedAt({})).toEqual([11, 14, 17]);
});

it('asks again after a refusal, until the window closes', async () => {
  expect(await askedAt({}, false)).toEqual(Array.from({ length: 29 }, (_, n) => 11 + n));
});

const governor = { well: true, wants: [] };
const order = {
  incarnation: 'a',
  number: 1,
  instance: 'i-1',
  run: 'a',
  goal: 'upgrade',
  from: '10.11.5',
  to: '10.11.6',
  epoch: 1,
  ended: false,
  backups: false,
};
const wayBack = {
  version: '10.11.5-MariaDB',
  upgrade: { order, done: [], state: 'settled', activity: '', successors: [] },
};

it.each<[string, SwitchoverCase]>([
  ['on a replica', { self: 'i-2' }],
  ['while paused', { told: { 'i-1': { status: { paused: true } } } }],
  ['while a voter is silent', { told: { 'i-3': undefined } }],
  ['while a voter is unhealthy', { told: { 'i-3': { status: { governor: { ...governor, well: false } } } } }],
  ['before a turn', { told: { 'i-3': { status: { governor: { ...governor, wants: ['a'] } } } } }],
  [
    "before a replica's window",
    { told: { 'i-3': { status: { governor: { ...governor, scheduled: true } } } } },
  ],
  ['beside the way back of an upgrade', { told: { 'i-3': { server: wayBack } } }],
  ['during an upgrade', { told: { 'i-3': { server: { version: '11.8.2-MariaDB' } } } }],
])('starts none %s', async (_what, given) => {
  expect(await askedAt(given)).toEqual([]);
});

const restart = {
  unit: 'mariadb.service',
  opens: Date.parse('2100-01-03T03:00Z'),
  closes: Date.parse('2100-01-03T04:00Z'),
};

it('shows on another host what waits, in a healthy cluster', () => {
  expect(overviewIn({ self: 'i-2', hosts: { 'i-1': { about: { scheduled: [restart] } } } })).toMatchObject({
    outcome: 'pass',
    maintenance: [{ ...restart, instance: 'i-1', switchover: true }],
    remarks: expect.arrayContaining([expect.stringMatching(/switches over.*2100-01-03 03:00 to 04:00 UTC/)]),
  });
});

it("drops a peer's summary whose time is no date", () => {
  const status = statusIn('i-1', { about: { scheduled: [{ ...restart, opens: Number.MAX_SAFE_INTEGER }] } });
  expect(decodeStatus(JSON.stringify(status))).toEqual({ ...status, about: undefined });
});
