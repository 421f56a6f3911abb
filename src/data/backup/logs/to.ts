/** Parses the target of a restore, as the operator gives it. Pure. */
import { parseMoment } from '../../../lib/moment.ts';
import { isExecuted, parsePoint, showPoint } from './point.ts';

export type To =
  /** All that is stored. */
  | 'latest'
  /** What was written before this second: ms since 1970. */
  | { readonly moment: number }
  /** Up to and including this transaction. */
  | { readonly gtid: string };

/** A date also looks like a MariaDB GTID, but nobody has 2026 domains. */
const isDay = (text: string): boolean => /^\d{4}-\d\d-\d\d$/.test(text);

/** `latest`, `2026-12-24 08:15:00`, `0-1-4711` or MySQL's `uuid:4711`; undefined for any other text. */
export const parseTo = (given: string): To | undefined => {
  const text = given.trim();
  if (text === 'latest') return text;
  const moment = parseMoment(text);
  if (moment !== undefined) return { moment };
  const point = isDay(text) ? undefined : parsePoint(text);
  // Several MySQL transactions would form a set, which has no last member.
  if (point === undefined || (isExecuted(point) && point.number !== 1)) return undefined;
  return { gtid: showPoint(point) };
};
