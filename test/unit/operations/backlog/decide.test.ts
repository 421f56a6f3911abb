/** By how much a primary delays commits, and what that makes of a backlog. */
import { expect, it } from 'vitest';
import { decideThrottle, type Throttle, unthrottled } from '../../../../src/operations/backlog/decide.ts';

const stuck = (seconds: number) => ({ seconds, advances: false });

const decide = (replicas: readonly (number | ReturnType<typeof stuck>)[], before = unthrottled): Throttle =>
  decideThrottle(
    {
      limitSeconds: 10,
      mostMs: 250,
      backlogs: replicas.map((one, i) => ({
        instance: `i-${i + 2}`,
        ...(typeof one === 'number' ? { seconds: one, advances: true } : one),
      })),
    },
    before,
  );

it('delays nothing for a small backlog, and never more than the most', () => {
  expect([0, 1, 3.5, 6, 9_000].map((seconds) => decide([seconds]).delayMs)).toEqual([0, 0, 16, 250, 250]);
});

it.each([
  ['the slowest', [1, 8], 'i-3'],
  ['none that catches up from far behind', [1, 31], 'i-2'],
  ['the best, if all are far behind', [40, 90], 'i-2'],
  ['none that is stuck', [1, stuck(8)], 'i-2'],
  ['nobody, if all are stuck', [stuck(40), stuck(50)], undefined],
])('goes by %s', (_, replicas, instance) => {
  expect(decide(replicas).pacer?.instance).toBe(instance);
});

it('lowers the delay by steps once the backlog is gone, and ends it at the second call without a replica', () => {
  const slowed = decide([8]);
  const once = decide([], slowed);
  expect([decide([0], slowed), once, decide([], once)].map(({ delayMs }) => delayMs)).toEqual([175, 250, 0]);
});

it.each([
  { clients: 4, commitMs: 1, appliesPerSecond: 1_500 },
  { clients: 32, commitMs: 54, appliesPerSecond: 200 },
  { clients: 200, commitMs: 20, appliesPerSecond: 3_000 },
])('keeps the backlog below the limit and the replica mostly busy, a second late: %j', (load) => {
  let throttle = unthrottled;
  let seen = 0;
  let seconds = 0;
  let most = 0;
  let committed = 0;
  for (let second = 0; second < 300; second += 1) {
    throttle = decide([seen], throttle);
    const commits = (load.clients * 1_000) / (load.commitMs + throttle.delayMs);
    seen = seconds;
    seconds = Math.max(0, seconds + commits / load.appliesPerSecond - 1);
    most = Math.max(most, seconds);
    committed += commits;
  }
  expect(most).toBeLessThan(10);
  expect(committed / 300).toBeGreaterThan(0.6 * load.appliesPerSecond);
});
