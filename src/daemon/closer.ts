/** Closes the guarded server, and remembers that the agent itself did: a later look tells that from a person's decision. */
import type { Climbed } from '../failover/effects/ladder.ts';
import type { Clock } from '../host/clock/port.ts';
import type { ClosedRecord, Guarded } from '../model/lease.ts';
import { isSameOpening, type Opening } from './held-lease.ts';
import type { Log } from './loop.ts';

export interface CloserDeps {
  readonly clock: Clock;
  readonly log: Log;
  /** The ladder: never rejects; ends within F. */
  readonly climb: (guarded: Guarded) => Promise<Climbed>;
  /** Keeps on disk that the agent itself closed it. */
  readonly noteClosed: (closed: ClosedRecord) => Promise<void>;
  /** Starts the next cycle early. */
  readonly wake: (because: string) => void;
}

export class Closer {
  readonly #deps: CloserDeps;
  #running: Promise<void> | undefined;
  #closed: (ClosedRecord & { readonly mono: number }) | undefined;
  /** It was open: what a person had closed before is not the agent's to open again. */
  #isOwn = false;
  /** Whose closing has failed so far, though it was seen open: what that has closed in part is its own all the same. */
  #tried: Opening | undefined;
  /** When the closing unit closed what is known of. */
  #taken: number | undefined;

  constructor(deps: CloserDeps) {
    this.#deps = deps;
  }

  /** Undefined while nothing is being closed. */
  get running(): Promise<void> | undefined {
    return this.#running;
  }

  /** What was closed last and did not open since; `mono`: what was read before says nothing about afterwards. */
  get closed(): (ClosedRecord & { readonly mono: number }) | undefined {
    return this.#closed;
  }

  /** `done` is called when nobody can write there any more. */
  start(guarded: Guarded, because: string, done: () => void): void {
    this.#running = this.#climb(guarded, because, done).finally(() => {
      this.#running = undefined;
    });
  }

  /** What the closing unit did while no agent was there; answers it when it is news. */
  take(closed: ClosedRecord | undefined): ClosedRecord | undefined {
    if (closed === undefined || closed.since === this.#taken) return undefined;
    this.#taken = closed.since;
    const { log } = this.#deps;
    log.warn({ epoch: closed.epoch }, `the server was closed without its agent: ${closed.because}`);
    this.remember(closed, true);
    return closed;
  }

  /** `isOwn`: nobody else had closed it before. */
  remember(closed: ClosedRecord, isOwn: boolean): void {
    const { clock, wake } = this.#deps;
    this.#isOwn = isOwn;
    this.#closed = { ...closed, mono: clock.now().mono };
    void this.note().finally(() => wake('its server was closed'));
  }

  forget(): void {
    this.#closed = undefined;
  }

  /** Once more when a pass that was under way has noted since that it is open. */
  async note(): Promise<void> {
    const { noteClosed, log } = this.#deps;
    if (this.#closed === undefined || !this.#isOwn) return;
    const { mono: _, ...closed } = this.#closed;
    await noteClosed(closed).catch((error: unknown) => {
      log.error({ err: error }, 'that the server was closed could not be noted');
    });
  }

  async #climb(guarded: Guarded, because: string, done: () => void): Promise<void> {
    const { climb, log, clock } = this.#deps;
    const { service, epoch, start, note } = guarded;
    const since = clock.now().wall;
    const { by, ms, because: trouble, wasOpen } = await climb(guarded);
    const isOwn = wasOpen || (this.#tried !== undefined && isSameOpening(this.#tried, guarded));
    this.#tried = by === 'nothing' && isOwn ? guarded : undefined;
    if (by === 'nothing') {
      log.error({ epoch, ms }, `${service} could not be closed and is tried again: ${trouble}; ${because}`);
      return;
    }
    const how = trouble === '' ? by : `${by} (${trouble})`;
    log.error({ epoch, ms }, `${service} was closed by its agent in ${ms} ms by ${how}: ${because}`);
    done();
    this.remember({ epoch, start, note, since, because }, isOwn);
  }
}
