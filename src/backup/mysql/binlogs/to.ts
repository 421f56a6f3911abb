/** Parses the target of a restore, as the operator gives it. Pure. */
import { parseMoment, wholeSecond } from '../../../lib/moment.ts';
import { isExecuted, parsePoint, showPoint } from './point.ts';

export type RestoreGoal =
  /** All that is stored. */
  | 'latest'
  /** What was written before this second: ms since 1970. */
  | { readonly moment: number }
  /** Up to and including this transaction. */
  | { readonly gtid: string };

/** A date also looks like a MariaDB GTID, but no cluster has 2026 domains. */
const isDay = (text: string): boolean => /^\d{4}-\d\d-\d\d$/.test(text);

/** `latest`, a moment, `0-1-4711` or MySQL's `uuid:4711`; undefined for any other text. */
export const parseTo = (given: string, now?: number): RestoreGoal | undefined => {
  const text = given.trim();
  if (text === 'latest') return text;
  const moment = parseMoment(text, now);
  // A binary log has whole seconds. Rounding down never includes what came after the moment.
  if (moment !== undefined) return { moment: wholeSecond(moment) };
  const point = isDay(text) ? undefined : parsePoint(text);
  // Several transactions would form a set, which has no last member.
  if (point === undefined || 'gtids' in point || (isExecuted(point) && point.number !== 1)) return undefined;
  return { gtid: showPoint(point) };
};

/** Where a replay stops. */
export const limitsOf = (to: RestoreGoal | undefined) => ({
  moment: typeof to === 'object' && 'moment' in to ? to.moment : Number.POSITIVE_INFINITY,
  through: typeof to === 'object' && 'gtid' in to ? to.gtid : undefined,
});
