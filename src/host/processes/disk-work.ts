/** Tells a program that is slow from one that stands still, by what it reads and writes. */

import { readdirSync } from 'node:fs';
import { textOrEmpty } from '../files/text.ts';

/** Less than this is a log that grows, and no progress. */
const leastBytes = 4 * 1024 ** 2;

/** A process may end at any moment. */
const textOf = (pid: number, file: string): string => textOrEmpty(`/proc/${pid}/${file}`);

/** The second field of `stat` is the program's name, which may have spaces. */
const parentOf = (pid: number): number => Number(/.*\) \S (\d+)/s.exec(textOf(pid, 'stat'))?.[1]);

const descendantsOf = (pid: number): readonly number[] => {
  const all = readdirSync('/proc').map(Number).filter(Number.isInteger);
  const children = Map.groupBy(all, parentOf);
  const below = (one: number): readonly number[] =>
    (children.get(one) ?? []).flatMap((child) => [child, ...below(child)]);
  return below(pid);
};

/** Calls count what the page cache serves, and the device's counters what is asynchronous. */
const bytesOf = (pid: number): number =>
  [...textOf(pid, 'io').matchAll(/^(?:[rw]char|read_bytes|write_bytes): (\d+)/gm)].reduce(
    (sum, [, n]) => sum + Number(n),
    0,
  );

const read = (): number => descendantsOf(process.pid).reduce((sum, pid) => sum + bytesOf(pid), 0);

/** Returns a function that tells how many bytes the programs of this process have moved since it last told any. */
export const watchDiskWork = (): (() => number) => {
  let before = read();
  return () => {
    const now = read();
    // The sum falls when a program ends.
    const bytes = Math.abs(now - before);
    if (bytes < leastBytes) return 0;
    before = now;
    return bytes;
  };
};

/** Calls `onStill` once those programs have done no work for `patienceMs`. Returns a function that cancels this. */
export const whenStill = (patienceMs: number, onStill: () => void): (() => void) => {
  const worked = watchDiskWork();
  const looks = 10;
  let idle = 0;
  const timer = setInterval(() => {
    idle = worked() > 0 ? 0 : idle + 1;
    if (idle === looks) onStill();
  }, patienceMs / looks);
  return () => clearInterval(timer);
};
