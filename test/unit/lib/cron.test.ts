/** When the words of a crontab mean. */
import { expect, it } from 'vitest';
import { nextAfter, pausesOf } from '../../../src/lib/cron.ts';

const hour = 3_600_000;
const day = 24 * hour;

it.each([
  ['30 2 * * *', day, day],
  [' 0  */6 * * * ', 6 * hour, 6 * hour],
  ['30 2 * * 1-5', day, 3 * day],
  ['0 22 * * sun', 7 * day, 7 * day],
  ['0 2 1 * *', 28 * day, 31 * day],
  ['*/30 * * * *', hour / 2, hour / 2],
  ['0/15 * * * *', hour / 4, hour / 4],
  ['0 2/6 * * *', 6 * hour, 6 * hour],
  ['0 /6 * * *', 6 * hour, 6 * hour],
  ['0 2 * * 5L', 28 * day, 35 * day],
  ['0 2,4 * 6-8 *', 2 * hour, 275 * day - 2 * hour],
  ['0 2 * 1-11 *', day, 32 * day],
  ['0 0 29 2 *', 1_461 * day, 1_461 * day],
])('%s comes so often', (words, shortest, longest) => {
  expect(pausesOf(words)).toEqual({ shortest, longest });
});

it.each([
  ...['', 'daily', '24h', '@daily', '30 2 * *', '0 30 2 * * *'],
  ...['30 24 * * *', 'a b c d e', '0 0 31 2 *', '? 2 * * *', '30 2 ? * *'],
])('"%s" is no time', (words) => {
  expect(pausesOf(words)).toBeUndefined();
});

it('is in UTC, wherever the host is', () => {
  const next = (after: string) => new Date(nextAfter('30 2 * * 1-5', Date.parse(after))).toISOString();
  expect(next('2026-12-24T02:29:59Z')).toBe('2026-12-24T02:30:00.000Z');
  expect(next('2026-12-24T02:30:00Z')).toBe('2026-12-25T02:30:00.000Z');
  expect(next('2026-12-25T02:30:01Z')).toBe('2026-12-28T02:30:00.000Z');
});
