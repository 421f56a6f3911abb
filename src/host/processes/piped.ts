/**
 * Two processes, the second of which reads what the first one writes by a pipe of the kernel's: none of it passes through this
 * process. Neither passes for done unless both are.
 */
import type { ChildProcess } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import {
  deliver,
  lastWords,
  type Produced,
  type StreamedOptions,
  started,
  stop,
  troubleOf,
} from './stream.ts';

export interface Piped extends Produced {
  /** The last words of the second process; complete once the output has ended. */
  readonly told: () => string;
  /** Bytes that the second process has read so far, a few of its own files included; undefined once it has ended. */
  readonly taken: () => Promise<number | undefined>;
}

const readBy = async ({ pid }: ChildProcess): Promise<number | undefined> => {
  const counts = await readFile(`/proc/${pid}/io`, 'utf8').catch(() => '');
  const read = /^rchar: (\d+)$/m.exec(counts)?.[1];
  return read === undefined ? undefined : Number(read);
};

/** Reads what `source` writes. */
const behind = (source: ChildProcess, argv: readonly string[]): ChildProcess => {
  // A process that could not be started has none.
  const stdout = source.stdout ?? undefined;
  try {
    return started(argv, {}, stdout ?? 'ignore');
  } catch (error) {
    stop(source);
    throw error;
  } finally {
    // In the same turn, before anything is read here. With this end open, the first would write on after the death of the second.
    stdout?.destroy();
  }
};

/** The output is that of `second`. */
export const producePiped = (
  first: readonly string[],
  second: readonly string[],
  options: StreamedOptions,
): Piped => {
  const { signal } = options;
  signal.throwIfAborted();
  const source = started(first, options, 'ignore');
  const said = lastWords(source);
  const its = troubleOf(source, first[0] ?? '', said);
  const filter = behind(source, second);
  const told = lastWords(filter);
  const ends = [troubleOf(filter, second[0] ?? '', told), its] as const;
  // It may write nothing for hours, and not see that nobody reads.
  void ends[0].then((error) => error !== undefined && stop(source));
  // Of a second that failed, the first complains, too.
  const trouble = Promise.all(ends).then(([its, other]) => its ?? other);
  const stopAll = (): void => {
    stop(source);
    stop(filter);
  };
  return { ...deliver(filter, { trouble, stopAll, signal }), said, told, taken: () => readBy(filter) };
};
