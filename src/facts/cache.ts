/** Caches the last good answer from one external source, and asks again only when that answer is too old. */
import type { Clock } from '../host/clock/port.ts';
import { messageOf } from '../lib/message.ts';
import type { CallContext } from '../model/call.ts';
import { ProviderError } from '../model/errors.ts';
import { type Known, known, type Reading, unknown } from '../model/reading.ts';

export class Cached<T> {
  #good: Known<T> | undefined;
  #stale = false;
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
    try {
      // Dated from before the request: a proof must not count as newer than the moment it was requested.
      this.#good = known(await ask(ctx), before);
      this.#stale = false;
      return this.#good;
    } catch (error) {
      const isInvalid = error instanceof ProviderError && error.fault === 'invalid';
      return {
        ...unknown(messageOf(error), this.#good),
        ...(isInvalid && { invalid: true, remedy: error.remedy }),
      };
    }
  }
}
