/** Finds why a bookie exited, from the last lines of its log. Pure. */
import { type BookieVolume, isExhausted } from './observed.ts';

const causes: readonly { readonly pattern: RegExp; readonly because: string }[] = [
  {
    pattern:
      /While lock file|lock hold by current process|Unable to lock|LOCK: Resource temporarily unavailable/,
    because:
      'another bookie runs on its directories: stop the other bookie, or give this bookie its own directories',
  },
  { pattern: /Address already in use/, because: 'something else listens on one of its ports' },
  { pattern: /No space left on device/, because: 'a disk is full' },
  { pattern: /OutOfMemoryError/, because: 'it ran out of memory' },
];

/** A bookie that cannot write its journal exits with 0, so its unit shows no failure. */
export const fullJournalOf = (volumes: readonly BookieVolume[]): string | undefined => {
  const journal = volumes.at(-1);
  return journal && isExhausted(journal) ? `the disk of its journal, ${journal.path}, is full` : undefined;
};

/** Lines are cut to this length. A bookie's class path has tens of thousands of characters, and a cause comes early. */
const lineLength = 2_000;

/** The cause of the exit; undefined if the lines show none. */
export const exitCauseOf = (lines: readonly string[]): string | undefined => {
  const brief = lines.map((line) => line.slice(0, lineLength));
  const found = causes.find(({ pattern }) => brief.some((line) => pattern.test(line)));
  if (found !== undefined) return found.because;
  const error = brief.findLast((line) => /Exception: ./.test(line));
  return error?.replace(/^.*?([\w$]+Exception: )/, '$1').slice(0, 200);
};
