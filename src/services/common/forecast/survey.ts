/**
 * Reads a server's sequences in the background. A server may have too many to read at once, so each reading takes the next slice
 * of them, and those that were the fullest so far.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { runningMs } from '../../../lib/running.ts';
import type { CallContext } from '../../../model/call.ts';
import { within } from '../observe.ts';
import { limits, urgencyAt } from './limits.ts';
import { type Counter, usedShare } from './verdicts.ts';

export interface KeyedCounter extends Counter {
  /** By which a later reading finds it again. */
  readonly key: string;
}

export interface Slice {
  /** Counts the readings. */
  readonly turn: number;
  /** About how many a slice has. */
  readonly size: number;
  /** The keys to read besides. */
  readonly watched: readonly string[];
}

export type ReadCounters = (slice: Slice, ctx: CallContext) => Promise<readonly KeyedCounter[]>;

const sliceSize = 1_000;
const mostWatched = 20;
/**
 * The pause after a reading: at least `leastMs`, and `factor` times its duration, which limits the share of a processor that readings
 * take. The fuller a counter is, the sooner its cure is to be seen.
 */
const rests = {
  none: { leastMs: 60_000, factor: 200 },
  ahead: { leastMs: 10_000, factor: 200 },
  near: { leastMs: 10_000, factor: 20 },
} as const;
/** How long a reading may take, ms. */
const readingMs = { daemon: 120_000, command: 5_000 };
/** How long a cycle waits for a reading that it has begun, ms. */
const patienceMs = 200;

export class Survey {
  #fullest: readonly KeyedCounter[] | undefined;
  /** A random start keeps an agent that restarts often from reading only the first slices. */
  #turn = Math.floor(Math.random() * 1_000_000);
  #due = Number.NEGATIVE_INFINITY;

  /** The fullest counters; undefined until a reading has ended. Never rejects. */
  async fullest(read: ReadCounters, ctx: CallContext): Promise<readonly Counter[] | undefined> {
    if (runningMs() < this.#due) return this.#fullest;
    // A command has no later cycle in which to show the result.
    if (ctx.startupMs !== undefined) await this.#read(read, within(ctx, readingMs.command));
    else {
      const own = { signal: AbortSignal.timeout(readingMs.daemon), deadlineMs: readingMs.daemon };
      await Promise.race([this.#read(read, own), sleep(patienceMs, undefined, { ref: false })]);
    }
    return this.#fullest;
  }

  async #read(read: ReadCounters, ctx: CallContext): Promise<void> {
    const began = runningMs();
    this.#due = Number.POSITIVE_INFINITY;
    this.#turn += 1;
    const watched = (this.#fullest ?? []).map(({ key }) => key);
    const found = await read({ turn: this.#turn, size: sliceSize, watched }, ctx).catch(() => undefined);
    if (found !== undefined)
      this.#fullest = found.toSorted((a, b) => usedShare(b) - usedShare(a)).slice(0, mostWatched);
    const share = Math.max(0, ...(this.#fullest ?? []).map(usedShare));
    const { leastMs, factor } = rests[urgencyAt(share, limits.sequences) ?? 'none'];
    this.#due = runningMs() + Math.max(leastMs, (runningMs() - began) * factor);
  }
}
