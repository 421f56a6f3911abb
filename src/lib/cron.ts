/** Times in the five words of a crontab, always in UTC. */
import { Cron } from 'croner';

/** Only reckons: without a function to call nothing is scheduled. */
const patternOf = (words: readonly string[]): Cron => new Cron(words.join(' '), { utcOffset: 0 });

const wordsOf = (text: string): readonly string[] => text.trim().split(/\s+/);

const day = 24 * 3_600_000;
const year = 365 * day;
const someDay = Date.parse('2023-01-01T00:00:00Z');

/** The times from `someDay` on, up to the first one that is at least `span` later: two, if there are any. */
const timesOf = (words: readonly string[], span: number): readonly number[] => {
  const pattern = patternOf(words);
  const times: number[] = [];
  for (let last = someDay - 1_000; times.length < 2 || last < someDay + span; ) {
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

/** Between two times, ms. Undefined for what are no such words, or name a day that never comes. */
export const pausesOf = (text: string): Pauses | undefined => {
  // Dates, names such as @reboot, and times with seconds would be taken, too.
  const words = wordsOf(text);
  // A question mark is the moment at which it is read: another one on each host.
  if (words.length !== 5 || text.includes('?')) return undefined;
  const [minute = '', hour = '', ...date] = words;
  try {
    // Each day has the same times: so a year of days is enough, where one of minutes would take long.
    const inDay = between(timesOf([minute, hour, '*', '*', '*'], day));
    const days = between(timesOf(['0', '0', ...date], year));
    const overnight = inDay.at(-1) ?? day;
    const pauses = [...inDay.slice(0, -1), ...days.map((pause) => pause - day + overnight)];
    return days.length === 0 ? undefined : { shortest: Math.min(...pauses), longest: Math.max(...pauses) };
  } catch {
    return undefined;
  }
};

/** The first of the times after `moment`: both ms since 1970. */
export const nextAfter = (text: string, moment: number): number =>
  patternOf(wordsOf(text)).nextRun(new Date(moment))?.getTime() ?? Number.POSITIVE_INFINITY;
