/** Writes a copy's progress to a file every second, and aborts the copy before the disk fills up. */

import { join } from 'node:path';
import { rename, writeFile } from '../../../host/files/guarded.ts';
import { messageOf } from '../../../lib/message.ts';
import { showSize } from '../../../lib/quantity.ts';
import { type CopyProgress, copyReserve, progressFile } from '../../../model/copy.ts';
import { OperatorError } from '../../../model/errors.ts';
import { type Space, spaceOf } from '../../store/room.ts';

const everyMs = 1_000;
/** Seconds over which the rate is taken. */
const window = 10;

export const reserveOf = ({ total }: Space): number => copyReserve(total);

/** The error for a disk without room for `bytes` plus the reserve; undefined if there is room. */
export const tooFull = (path: string, space: Space, bytes: number): OperatorError | undefined => {
  const needed = bytes + reserveOf(space);
  return space.free >= needed
    ? undefined
    : new OperatorError(
        'unavailable',
        `the file system of ${path} has ${showSize(space.free)} free, and the copy needs ${showSize(needed)}`,
        `free space there, or mount a larger one`,
      );
};

export class Progress {
  readonly #directory: string;
  readonly #fail: (error: Error) => void;
  readonly #rates: number[] = [];
  #now: CopyProgress;
  #writing: Promise<void> = Promise.resolve();
  #timer: NodeJS.Timeout;

  /** `fail`: called when the disk is about to be full. */
  constructor(directory: string, from: string, fail: (error: Error) => void) {
    this.#directory = directory;
    this.#fail = fail;
    const nothing = { bytes: 0, total: 0, bytesPerSecond: 0 } as const;
    this.#now = { v: 1, phase: 'connecting', from, ...nothing, movedAt: Date.now() };
    this.#timer = setInterval(() => void this.#tick().catch(fail), everyMs);
  }

  add(bytes: number): void {
    this.#now = { ...this.#now, bytes: this.#now.bytes + bytes };
  }

  /** Resolves when the change is in the progress file. */
  async say(change: Partial<CopyProgress>): Promise<void> {
    this.#now = { ...this.#now, ...change };
    await this.#write();
  }

  async end(change: Partial<CopyProgress>): Promise<void> {
    clearInterval(this.#timer);
    await this.say(change);
  }

  async #tick(): Promise<void> {
    const { bytes } = this.#now;
    if (bytes !== (this.#rates.at(-1) ?? 0)) this.#now = { ...this.#now, movedAt: Date.now() };
    this.#rates.push(bytes);
    if (this.#rates.length > window + 1) this.#rates.shift();
    const seconds = Math.max(1, this.#rates.length - 1);
    this.#now = { ...this.#now, bytesPerSecond: Math.round((bytes - (this.#rates[0] ?? 0)) / seconds) };
    await this.#write();
    const full = tooFull(this.#directory, await spaceOf(this.#directory), 0);
    if (full !== undefined) this.#fail(full);
  }

  /** Writes are serialized, so that an older state cannot overwrite a newer one. */
  #write(): Promise<void> {
    const next = this.#writing
      .catch(() => undefined)
      .then(async () => {
        const path = join(this.#directory, progressFile);
        await writeFile(`${path}.tmp`, `${JSON.stringify(this.#now)}\n`, { mode: 0o644 });
        await rename(`${path}.tmp`, path);
      });
    this.#writing = next;
    return next;
  }
}

/**
 * Runs `taking` and records its progress and outcome. Its result is the final state, with phase `done` unless it names
 * another.
 */
export const withProgressFile = async (
  directory: string,
  from: string,
  signal: AbortSignal,
  taking: (progress: Progress, signal: AbortSignal) => Promise<Partial<CopyProgress>>,
): Promise<void> => {
  const broken = new AbortController();
  const progress = new Progress(directory, from, (error) => broken.abort(error));
  try {
    await progress.say({});
    const end = await taking(progress, AbortSignal.any([signal, broken.signal]));
    await progress.end({ phase: 'done', ...end });
  } catch (error) {
    await progress.end({ phase: 'failed', because: messageOf(error) });
    throw error;
  }
};
