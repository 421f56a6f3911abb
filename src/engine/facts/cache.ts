/** Caches the last good answer from one external source, and asks again only when that answer is too old. */
import type { Clock } from '../../host/clock/port.ts';
import { messageOf } from '../../lib/message.ts';
import type { CallContext } from '../../model/call.ts';
import { ProviderError } from '../../model/errors.ts';
import { type Known, known, type Reading, unknown } from '../../model/reading.ts';
import type { Instant } from '../../model/time.ts';

/** How long a non-blocking read waits for a new answer, ms. */
const briefWaitMs = 200;
/** A source that took this long to fail hangs, ms. */
const hungMs = 1_000;

export class Cached<T> {
  #good: Known<T> | undefined;
  #stale = false;
  /** Counts the calls of `expire`. An answer that was asked for before one stays stale. */
  #expiries = 0;
  /** The time of an earlier process's value may be from another boot. */
  #isOwn = false;
  #hangs = false;
  #failingSince: number | undefined;
  #last: Reading<T> | undefined;
  /** When the last request began, ms since boot. */
  #triedAt = Number.NEGATIVE_INFINITY;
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
    this.#expiries += 1;
    this.#triedAt = Number.NEGATIVE_INFINITY;
  }

  /** Whether this process has had an answer, or has given up waiting for one. */
  get wasAsked(): boolean {
    return this.#last !== undefined;
  }

  get lastGood(): Known<T> | undefined {
    return this.#good;
  }

  /** The answer if it is younger than `maxAgeMs`, else a new one; a failure keeps the last good one. */
  async get(maxAgeMs: number, ask: (ctx: CallContext) => Promise<T>, ctx: CallContext): Promise<Reading<T>> {
    const before = this.#clock.now();
    if (this.#good !== undefined && !this.#stale && before.mono - this.#good.at.mono < maxAgeMs) {
      this.#last = this.#good;
      return this.#good;
    }
    this.#triedAt = before.mono;
    const asking = { since: before.mono, answer: this.#ask(ask, ctx, before) };
    this.#asking = asking;
    this.#last = await asking.answer;
    this.#hangs = this.#last.kind === 'unknown' && this.#clock.now().mono - asking.since >= hungMs;
    if (this.#asking === asking) this.#asking = undefined;
    return this.#last;
  }

  /** The last answer, at once. If that is older than `maxAgeMs`, the source is asked in the background, and `onAnswer` follows. */
  last(
    maxAgeMs: number,
    ask: (ctx: CallContext) => Promise<T>,
    ctx: CallContext,
    onAnswer: () => void,
  ): Reading<T> {
    const triedMs = this.#clock.now().mono - this.#triedAt;
    if (this.#asking === undefined && triedMs >= maxAgeMs) void this.get(0, ask, ctx).then(onAnswer);
    return this.#dated(this.#last ?? this.#good ?? unknown('it was not read yet'));
  }

  /** Like `get`, but returns the previous answer if the source is slow. The request continues in the background. */
  async getOrLast(
    maxAgeMs: number,
    ask: (ctx: CallContext) => Promise<T>,
    ctx: CallContext,
  ): Promise<Reading<T>> {
    const get = () => this.get(maxAgeMs, ask, ctx);
    return this.#last === undefined ? get() : this.#within(briefWaitMs, get, this.#last);
  }

  /**
   * Like `get`, but a source that hangs is not waited for until it has answered again: the pass's other readings would be too old
   * to act on. With a value of an earlier process, the first answer is waited for `firstMs` at most.
   */
  async getUnlessHung(
    maxAgeMs: number,
    ask: (ctx: CallContext) => Promise<T>,
    ctx: CallContext,
    firstMs: number,
  ): Promise<Reading<T>> {
    if (this.#last !== undefined || this.#good === undefined)
      return this.#dated(await this[this.#hangs ? 'getOrLast' : 'get'](maxAgeMs, ask, ctx));
    const late = unknown(`no answer within ${firstMs} ms`, this.#good);
    const first = await this.#within(firstMs, () => this.get(maxAgeMs, ask, ctx), late);
    if (this.#last === undefined) {
      this.#last = late;
      this.#hangs = true;
    }
    return this.#dated(first);
  }

  #dated(reading: Reading<T>): Reading<T> {
    if (reading.kind === 'known') return reading;
    this.#failingSince ??= this.#clock.now().mono;
    return { ...reading, since: this.#failingSince };
  }

  /** The answer to the running request or a new one, or `last` once that request is `ms` old. */
  async #within(ms: number, get: () => Promise<Reading<T>>, last: Reading<T>): Promise<Reading<T>> {
    const running = this.#asking;
    const leftMs = ms - (running === undefined ? 0 : this.#clock.now().mono - running.since);
    if (leftMs <= 0) return last;
    const over = new AbortController();
    const late = this.#clock.sleep(leftMs, over.signal).catch(() => undefined);
    try {
      return await Promise.race([running?.answer ?? get(), late.then(() => last)]);
    } finally {
      over.abort();
    }
  }

  /** Queries the source. Never rejects. */
  async #ask(ask: (ctx: CallContext) => Promise<T>, ctx: CallContext, before: Instant): Promise<Reading<T>> {
    const expiries = this.#expiries;
    try {
      // Dated from before the request: an answer must not count as newer than the moment it was requested.
      const answer = known(await ask(ctx), before);
      // Of two requests that overlap, the earlier one may end last.
      if (this.#good === undefined || !this.#isOwn || this.#good.at.mono <= before.mono) this.#good = answer;
      this.#isOwn = true;
      if (expiries === this.#expiries) this.#stale = false;
      this.#failingSince = undefined;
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
