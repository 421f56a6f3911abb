/** Parses and prints a moment. Without an offset it is in UTC, because hosts and people are in different time zones. */
import { parseDuration } from './quantity.ts';

const written =
  /^(\d{4}-\d\d-\d\d)(?:T| +)(\d\d:\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)? ?(?:Z|UTC|GMT|(?:UTC|GMT)?([+-])(\d\d)(?::?([0-5]\d))?)?$/i;

const absolute = (text: string): number | undefined => {
  const [, day, time, seconds = '00', fraction = '', sign, hours = '0', minutes = '0'] =
    written.exec(text) ?? [];
  const full = `${day}T${time}:${seconds}.${fraction.padEnd(3, '0').slice(0, 3)}Z`;
  const found = new Date(full);
  // The 30th of February would become a day in March.
  if (Number.isNaN(found.getTime()) || found.toISOString() !== full || Number(hours) > 14) return undefined;
  return found.getTime() - (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
};

const units: readonly (readonly [RegExp, string])[] = [
  [/ ?sec(ond)?s?\b/g, 's'],
  [/ ?min(ute)?s?\b/g, 'm'],
  [/ ?(hour|hr)s?\b/g, 'h'],
  [/ ?days?\b/g, 'd'],
];

/** `5 minutes ago`, `an hour ago`, `1h30m ago`: how long ago, ms. */
const ago = (text: string): number | undefined => {
  const words = /^(.+) ago$/.exec(text.toLowerCase())?.[1]?.replace(/^an? /, '1 ');
  if (words === undefined) return undefined;
  const short = units.reduce((all, [long, unit]) => all.replaceAll(long, unit), words);
  const parts = short
    .replaceAll(/ and | /g, '')
    .split(/(?<=[a-z])(?=\d)/)
    .map(parseDuration);
  return parts.reduce((sum, ms) => (sum === undefined || ms === undefined ? undefined : sum + ms), 0);
};

/**
 * Parses `2026-12-24 08:15:00`, or the same in ISO 8601, with a fraction and an offset if wanted, to ms since 1970. With `now`, it
 * also parses `5 minutes ago`.
 */
export const parseMoment = (given: string, now?: number): number | undefined => {
  const text = given.trim();
  const ms = ago(text);
  return ms === undefined || now === undefined ? absolute(text) : ms <= now ? now - ms : undefined;
};

/** The start of the second that a moment is in. */
export const wholeSecond = (ms: number): number => Math.floor(ms / 1_000) * 1_000;

export const showMoment = (ms: number): string =>
  `${new Date(ms).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
