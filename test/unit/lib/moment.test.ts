import { expect, it } from 'vitest';
import { parseMoment, showMoment } from '../../../src/lib/moment.ts';

const at = Date.UTC(2026, 11, 24, 8, 15);

it.each([
  ...['2026-12-24 08:15:00', '2026-12-24 08:15', '2026-12-24T08:15:00Z', '2026-12-24 08:15:00 UTC'],
  ...[
    '2026-12-24T09:15:00+01:00',
    '2026-12-24 03:15:00 -0500',
    '2026-12-24 13:45 UTC+05:30',
    '2026-12-24 09:15:00+01',
  ],
  ...['2026-12-24 08:15:00.000000', ' 2026-12-24  08:15:00 ', showMoment(at)],
  ...['5 minutes ago', '5m ago', '300 seconds ago', '4 min and 60 sec ago'],
])('reads %s', (text) => {
  expect(parseMoment(text, at + 300_000)).toBe(at);
});

it('keeps a fraction, and takes an article for one', () => {
  expect(parseMoment('2026-12-24 08:15:00.25')).toBe(at + 250);
  expect(parseMoment('an hour ago', at)).toBe(at - 3_600_000);
});

it.each([
  ...['yesterday', '2026-02-30 08:00', '2026-12-24 25:00:00', '08:15', '2026-12-24 08:15:00+15:00'],
  ...['2026-12-24 08:15:00 CET', '5 ago', 'ago', '99999 days ago'],
])('refuses %s', (text) => {
  expect(parseMoment(text, at)).toBeUndefined();
});
