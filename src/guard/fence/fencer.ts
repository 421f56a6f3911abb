/**
 * Fences the guarded server and records that the agent did it. Later passes can then tell this from a read_only that an operator
 * set.
 */

import type { Clock } from '../../host/clock/port.ts';
import type { FencedRecord, Guarded } from '../../model/lease.ts';
import type { Log } from '../../model/log.ts';
import { type Activation, isSameActivation } from '../held-lease.ts';
import type { FenceResult } from './server.ts';

export interface FencerDeps {
  readonly clock: Clock;
  readonly log: Log;
  /** Runs the fencing steps. Never rejects; ends in time. */
  readonly fenceServer: (guarded: Guarded, withinMs: number) => Promise<FenceResult>;
  /** Records on disk that the agent itself fenced the server. */
  readonly noteClosed: (closed: FencedRecord) => Promise<void>;
  /** Starts the next cycle early. */
  readonly wake: (because: string) => void;
}

export class Fencer {
  readonly #deps: FencerDeps;
  #running: Promise<void> | undefined;
  #closed: (FencedRecord & { readonly mono: number }) | undefined;
  /** The server was writable when the agent fenced it. The agent must not reactivate a server that an operator made read-only. */
  #isOwn = false;
  /**
   * The activation that a failed attempt found writable. If that attempt set read_only, the fencing still counts as the agent's.
   */
  #tried: Activation | undefined;
  /** Time of the last fencing by hostkeel-close.service that this agent has taken note of. */
  #taken: number | undefined;

  constructor(deps: FencerDeps) {
    this.#deps = deps;
  }

  /** The fencing in progress, if any. */
  get running(): Promise<void> | undefined {
    return this.#running;
  }

  /**
   * The last fencing, unless the server has been reactivated since. Readings from before `mono` say nothing about its state now.
   */
  get closed(): (FencedRecord & { readonly mono: number }) | undefined {
    return this.#closed;
  }

  /** Starts fencing. `done` is called once the server can take no more writes. */
  start(guarded: Guarded, because: string, withinMs: number, done: () => void): void {
    this.#running = this.#fence(guarded, because, withinMs, done).finally(() => {
      this.#running = undefined;
    });
  }

  /** Takes note of a fencing by hostkeel-close.service while no agent ran. Returns the record if it is new. */
  take(closed: FencedRecord | undefined): FencedRecord | undefined {
    if (closed === undefined || closed.since === this.#taken) return undefined;
    this.#taken = closed.since;
    const { log } = this.#deps;
    log.warn({ epoch: closed.epoch }, `the server was fenced while no agent ran: ${closed.because}`);
    this.remember(closed, true);
    return closed;
  }

  /** Records a fencing. `isOwn`: the server was writable until then. */
  remember(closed: FencedRecord, isOwn: boolean): void {
    const { clock, wake } = this.#deps;
    this.#isOwn = isOwn;
    this.#closed = { ...closed, mono: clock.now().mono };
    void this.note().finally(() => wake('its server was fenced'));
  }

  forget(): void {
    this.#closed = undefined;
  }

  /** Writes the fencing to disk. Called again in case a pass that was still running has since noted the server as writable. */
  async note(): Promise<void> {
    const { noteClosed, log } = this.#deps;
    if (this.#closed === undefined || !this.#isOwn) return;
    const { mono: _, ...closed } = this.#closed;
    await noteClosed(closed).catch((error: unknown) => {
      log.error({ err: error }, "the server was fenced, but that could not be saved in the agent's state");
    });
  }

  async #fence(guarded: Guarded, because: string, withinMs: number, done: () => void): Promise<void> {
    const { fenceServer, log, clock } = this.#deps;
    const { service, epoch, start, note } = guarded;
    const since = clock.now().wall;
    const { by, ms, because: problem, wasOpen } = await fenceServer(guarded, withinMs);
    const isOwn = wasOpen || (this.#tried !== undefined && isSameActivation(this.#tried, guarded));
    this.#tried = by === 'nothing' && isOwn ? guarded : undefined;
    if (by === 'nothing') {
      log.error({ epoch, ms }, `${service} could not be fenced, retrying: ${problem}; ${because}`);
      return;
    }
    const means = by === 'read_only' && guarded.stop !== undefined ? 'a stop' : by;
    const how = problem === '' ? means : `${means} (${problem})`;
    log.error({ epoch, ms }, `${service} was fenced by its agent in ${ms} ms by ${how}: ${because}`);
    done();
    this.remember({ epoch, start, note, since, because }, isOwn);
  }
}
