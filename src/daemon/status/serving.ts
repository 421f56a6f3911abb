/** Answers load balancers' probes by querying the service itself. An answer is at most half a second old. */
import type { Clock } from '../../host/clock/port.ts';
import { DeadlineExceeded } from '../../lib/deadline.ts';
import { isSignalTimeout, messageOf } from '../../lib/message.ts';
import { hasFault } from '../../model/errors.ts';
import type { Serving } from '../../model/verdict.ts';

const servingMaxAgeMs = 500;
/** Maximum age of an answer while the server is about to become writable, ms. */
const activationMaxAgeMs = 50;
/** How long after its last answer a slow primary counts as busy, and not as hung; ms. */
const busyMs = 5_000;

const nothing = (because: string): Serving => ({ primary: false, replica: false, because });
const slow = (because: string): Serving => ({ ...nothing(because), silent: 'slow' });

const isTimeout = (error: unknown): boolean =>
  isSignalTimeout(error) || error instanceof DeadlineExceeded || hasFault(error, 'timeout');

/**
 * The first service that has a primary decides. If the query fails or is too slow, the host is neither primary nor replica.
 */
export class ServingCache {
  #last: { readonly at: number; readonly value: Promise<Serving> } | undefined;
  /** Up to when a replica is known to have had the primary's rows, ms since boot. */
  #currentAt: number | undefined;
  /** The newest query has ended, and found a server that answers and is no primary. */
  #isReadOnly = false;
  /** When the last answered query began, if that found a primary. */
  #primaryAt = Number.NEGATIVE_INFINITY;
  readonly #clock: Clock;
  readonly #ask: (signal: AbortSignal) => Promise<Serving | undefined>;

  constructor(clock: Clock, ask: (signal: AbortSignal) => Promise<Serving | undefined>) {
    this.#clock = clock;
    this.#ask = ask;
  }

  /** Probes that arrive together share one query. `holdsLease`: a server that was no primary may be one at any moment. */
  async get(holdsLease = false): Promise<Serving> {
    const now = this.#clock.now().mono;
    const maxAgeMs = holdsLease && this.#isReadOnly ? activationMaxAgeMs : servingMaxAgeMs;
    if (this.#last === undefined || now - this.#last.at >= maxAgeMs) {
      this.#isReadOnly = false;
      this.#last = { at: now, value: this.#once().then((seen) => this.#aged(seen, now)) };
    }
    const { at, value } = this.#last;
    const serving = await value;
    this.#isReadOnly = !serving.primary && serving.silent === undefined;
    if (serving.silent !== 'slow')
      this.#primaryAt = serving.primary && !serving.closed ? at : Number.NEGATIVE_INFINITY;
    const age = this.#clock.now().mono - at;
    return age > servingMaxAgeMs ? slow(`the service took ${Math.round(age)} ms to answer`) : serving;
  }

  /** The server has answered as a primary a moment ago, and has been at most slow since. */
  get wasPrimary(): boolean {
    return this.#clock.now().mono - this.#primaryAt < busyMs;
  }

  /** Adds `staleSeconds`. A server whose replication is interrupted or halted reports no lag, so the last known lag is extrapolated. */
  #aged(seen: Serving, mono: number): Serving {
    if (seen.lagSeconds !== undefined) this.#currentAt = mono - seen.lagSeconds * 1_000;
    // A server that was down may have other data now.
    else if (seen.primary || seen.silent === 'down') this.#currentAt = undefined;
    return (seen.interrupted ?? seen.halted) && this.#currentAt !== undefined
      ? { ...seen, staleSeconds: (mono - this.#currentAt) / 1_000 }
      : seen;
  }

  async #once(): Promise<Serving> {
    try {
      return (
        (await this.#ask(AbortSignal.timeout(servingMaxAgeMs))) ?? nothing('no service here has a primary')
      );
    } catch (error) {
      return { ...nothing(messageOf(error)), silent: isTimeout(error) ? 'slow' : 'down' };
    }
  }
}
