/** Caches the last good answer from one external source, and asks again only when that answer is too old. */
import type { Clock } from '../../host/clock/port.ts';
import { messageOf } from '../../lib/message.ts';
import type { CallContext } from '../../model/call.ts';
import { ProviderError } from '../../model/errors.ts';
import { type Known, known, type Reading, unknown } from '../../model/reading.ts';
import type { Instant } from '../../model/time.ts';

/** How long a non-blocking read waits for a new answer, ms. */
const briefWaitMs = 200;

export class Cached<T> {
  #good: Known<T> | undefined;
  #stale = false;
  #last: Reading<T> | undefined;
  #asking: { readonly since: number; readonly answer: Promise<Reading<T>> } | undefined;
  readonly #clock: Clock;

  constructor(clock: Clock, lastGood?: Known<T>) {
    this.#clock = clock;
    // A value read by an earlier process is shown, but never counts as fresh.
    this.#good = lastGood;
    this.#stale = lastGood !== undefined;
  }

  /** Makes the next `get` ask again, however fresh the answer is. */
  expire(): void {
    this.#stale = true;
  }

  get lastGood(): Known<T> | undefined {
    return this.#good;
  }

  /** The answer if it is younger than `maxAgeMs`, else a new one; a failure keeps the last good one. */
  async get(maxAgeMs: number, ask: (ctx: CallContext) => Promise<T>, ctx: CallContext): Promise<Reading<T>> {
    const before = this.#clock.now();
    if (this.#good !== undefined && !this.#stale && before.mono - this.#good.at.mono < maxAgeMs)
      return this.#good;
    const asking = { since: before.mono, answer: this.#ask(ask, ctx, before) };
    this.#asking = asking;
    this.#last = await asking.answer;
    if (this.#asking === asking) this.#asking = undefined;
    return this.#last;
  }

  /** Like `get`, but returns the previous answer if the source is slow. The request continues in the background. */
  async getOrLast(
    maxAgeMs: number,
    ask: (ctx: CallContext) => Promise<T>,
    ctx: CallContext,
  ): Promise<Reading<T>> {
    const [last, running] = [this.#last, this.#asking];
    if (last === undefined) return this.get(maxAgeMs, ask, ctx);
    const leftMs = briefWaitMs - (running === undefined ? 0 : this.#clock.now().mono - running.since);
    if (leftMs <= 0) return last;
    const over = new AbortController();
    const late = this.#clock.sleep(leftMs, over.signal).catch(() => undefined);
    try {
      return await Promise.race([running?.answer ?? this.get(maxAgeMs, ask, ctx), late.then(() => last)]);
    } finally {
      over.abort();
    }
  }

  /** Queries the source. Never rejects. */
  async #ask(ask: (ctx: CallContext) => Promise<T>, ctx: CallContext, before: Instant): Promise<Reading<T>> {
    try {
      // Dated from before the request: an answer must not count as newer than the moment it was requested.
      const answer = known(await ask(ctx), before);
      // Of two requests that overlap, the earlier one may end last.
      if (this.#good === undefined || this.#stale || this.#good.at.mono <= before.mono) this.#good = answer;
      this.#stale = false;
      return this.#good;
    } catch (error) {
      const isInvalid = error instanceof ProviderError && error.fault === 'invalid';
      return {
        ...unknown(messageOf(error), this.#good),
        ...(isInvalid && { invalid: true }),
        ...(error instanceof ProviderError && { remedy: error.remedy }),
      };
    }
  }
}
