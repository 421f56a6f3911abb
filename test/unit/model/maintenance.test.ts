/** The notation of maintenance windows, against the calendar. */
import { expect, it } from 'vitest';
import { isOpen, parseWindow, showWindow, windowAt } from '../../../src/model/maintenance.ts';

// 3 January 2027 is a Sunday.
it.each([
  ['sun:03:00-sun:04:00', '03T02:59:59', 'Sun 2027-01-03 03:00 to 04:00', false],
  ['sun:03:00-sun:04:00', '03T03:00:00', 'Sun 2027-01-03 03:00 to 04:00', true],
  ['sun:03:00-sun:04:00', '03T04:00:00', 'Sun 2027-01-10 03:00 to 04:00', false],
  ['Sun:23:45-Mon:00:15', '04T00:14:59', 'Sun 2027-01-03 23:45 to 00:15', true],
  ['wed:23:00-thu:01:00', '07T00:30:00', 'Wed 2027-01-06 23:00 to 01:00', true],
  ['23:00-01:00', '05T00:30:00', 'Mon 2027-01-04 23:00 to 01:00', true],
  [' 3:00 – 4:00 ', '05T12:00:00', 'Wed 2027-01-06 03:00 to 04:00', false],
])('%s at %s', (text, moment, shown, open) => {
  const now = Date.parse(`2027-01-${moment}Z`);
  const times = windowAt(parseWindow(text) ?? expect.unreachable(), now);
  expect([showWindow(times), isOpen(times, now)]).toEqual([`${shown} UTC`, open]);
});

it.each([
  '',
  'sun:03:00',
  'sun:03:00-04:00',
  'son:03:00-son:04:00',
  'sun:03:00-sun:03:29',
  'sun:23:00-sun:01:00',
  '03:00-03:00',
  '03:00-24:00',
  '03:00-04:00-05:00',
  '03:00-04:00 CET',
])('refuses "%s"', (text) => {
  expect(parseWindow(text)).toBeUndefined();
});
