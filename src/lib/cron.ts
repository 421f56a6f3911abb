/** Evaluates five-field cron schedules, always in UTC. */
import { Cron } from 'croner';

/**
 * Only computes times. Without a callback, Cron schedules nothing.
 * `sloppyRanges` admits steps from one value, such as the `0/15` of AWS's and Quartz's schedules.
 */
const patternOf = (words: readonly string[]): Cron =>
  new Cron(words.join(' '), { utcOffset: 0, sloppyRanges: true });

const wordsOf = (text: string): readonly string[] => text.trim().split(/\s+/);

const day = 24 * 3_600_000;
const year = 365 * day;
const someDay = Date.parse('2023-01-01T00:00:00Z');

/** The times from `someDay` up to the first that is at least `span` later. At least two, if there are any. */
const timesOf = (words: readonly string[], span: number): readonly number[] => {
  const pattern = patternOf(words);
  const times: number[] = [];
  for (let last = someDay - 1_000; times.length < 2 || last < someDay + span;) {
    const next = pattern.nextRun(new Date(last));
    if (next === null) return times;
    last = next.getTime();
    times.push(last);
  }
  return times;
};

const between = (times: readonly number[]): readonly number[] =>
  times.slice(1).map((time, n) => time - (times[n] ?? time));

export interface Pauses {
  readonly shortest: number;
  readonly longest: number;
}

/** The shortest and longest gap between two runs, in ms. Undefined if the schedule is invalid or never runs. */
export const pausesOf = (text: string): Pauses | undefined => {
  // The library would also accept dates, names such as @reboot, and a field for seconds.
  const words = wordsOf(text);
  // Cron dialects disagree on what a question mark means.
  if (words.length !== 5 || text.includes('?')) return undefined;
  const [minute = '', hour = '', ...date] = words;
  try {
    // Every day has the same times, so a year of days is enough. A year of minutes would take long.
    const inDay = between(timesOf([minute, hour, '*', '*', '*'], day));
    const days = between(timesOf(['0', '0', ...date], year));
    const overnight = inDay.at(-1) ?? day;
    const pauses = [...inDay.slice(0, -1), ...days.map((pause) => pause - day + overnight)];
    return days.length === 0 ? undefined : { shortest: Math.min(...pauses), longest: Math.max(...pauses) };
  } catch {
    return undefined;
  }
};

/** The schedule's first time after `moment`. Both are in ms since 1970. */
export const nextAfter = (text: string, moment: number): number =>
  patternOf(wordsOf(text)).nextRun(new Date(moment))?.getTime() ?? Number.POSITIVE_INFINITY;
