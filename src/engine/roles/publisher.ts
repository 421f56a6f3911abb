/** Shows the facts of each pass to the peers and the guard, and announces what is new in them. */
import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import type { PassDeps } from '../pass-deps.ts';

const announceMs = 2_000;

const newestPause = ({ roles }: Facts): number | undefined => {
  const record = lastKnown(roles)?.value;
  return record && (record.pauses?.at(-1)?.number ?? 0);
};

export class Publisher {
  readonly #deps: Pick<PassDeps, 'see' | 'collector' | 'engine'>;
  #newest: Facts | undefined;
  #pause: number | undefined;
  #sent: Promise<unknown> = Promise.resolve();

  constructor(deps: Pick<PassDeps, 'see' | 'collector' | 'engine'>) {
    this.#deps = deps;
  }

  get newest(): Facts | undefined {
    return this.#newest;
  }

  /** Resolves when the peers that had to be woken have answered. */
  get sent(): Promise<unknown> {
    return this.#sent;
  }

  /** `isNews`: the peers should look, even if this host's status is the same. So they should after a pause or a resume of the cluster. */
  publish(facts: Facts, signal: AbortSignal, isNews = false): void {
    const { see, collector, engine } = this.#deps;
    const pause = newestPause(facts) ?? this.#pause;
    const hasNewPause = (pause ?? 0) > (this.#pause ?? Number.POSITIVE_INFINITY);
    this.#pause = pause;
    this.#newest = facts;
    const hasChanged = see(facts);
    // An acknowledgement that is not on disk is not shown, and must not count for a claim.
    collector.markPublished(engine.saved());
    if (hasChanged || hasNewPause || isNews) this.announce(signal);
  }

  /** For what the status takes from outside the facts: the state on disk, and the turn to restart. */
  publishAgain(signal: AbortSignal): void {
    if (this.#newest !== undefined) this.publish(this.#newest, signal);
  }

  announce(signal: AbortSignal): void {
    if (this.#newest === undefined || signal.aborted) return;
    const limits = { signal, deadlineMs: announceMs };
    this.#sent = this.#deps.collector.announce(this.#newest, limits).catch(() => undefined);
  }
}
