/**
 * Polls each second whether this host's server is writable. A takeover or an operator may make it so between two passes, or while
 * a pass hangs. The time that it may stay writable without an epoch runs from then (the fencing rule in
 * docs/internals/protocol.md).
 */
import type { Clock } from '../host/clock/port.ts';
import type { Guarded } from '../model/lease.ts';

export interface PolledServer {
  readonly service: string;
  readonly open: boolean;
  /** Since when the server has been in this state without a break, ms since boot. */
  readonly since: number;
  /** Just before the server was queried, ms since boot. */
  readonly mono: number;
  /** How to fence the server if no service reports it. */
  readonly unmanaged?: Guarded;
}

export interface WritableWatchDeps {
  readonly clock: Clock;
  readonly pollMs: number;
  /** The interval while the server is writable, if it is to be shorter. */
  readonly openPollMs?: () => number | undefined;
  /** Polls the server. Undefined if there is no server, or it does not answer. Never rejects; has a timeout. */
  readonly ask: () => Promise<Omit<PolledServer, 'since' | 'mono'> | undefined>;
  /** What the newest pass saw of the server, and when that pass began; undefined before the first pass. */
  readonly lastPass: (service: string) => { readonly open: boolean; readonly mono: number } | undefined;
  readonly wake: (because: string) => void;
}

export class WritableWatch {
  readonly #deps: WritableWatchDeps;
  #seen: PolledServer | undefined;
  /** The last poll got no answer. */
  #wasSilent = false;

  constructor(deps: WritableWatchDeps) {
    this.#deps = deps;
  }

  /** The newest poll; undefined if the server did not answer. */
  get lastPoll(): PolledServer | undefined {
    return this.#seen;
  }

  /** The newest poll if it is newer than the newest pass; otherwise undefined. */
  get seen(): PolledServer | undefined {
    const seen = this.#seen;
    if (seen === undefined) return undefined;
    const reported = this.#deps.lastPass(seen.service);
    return reported !== undefined && reported.mono >= seen.mono ? undefined : seen;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, openPollMs } = this.#deps;
    while (!signal.aborted) {
      const started = clock.now().mono;
      await this.poll();
      const pollMs = (this.#seen?.open === true ? openPollMs?.() : undefined) ?? this.#deps.pollMs;
      await clock.sleep(Math.max(0, pollMs - (clock.now().mono - started)), signal).catch(() => undefined);
    }
  }

  async poll(): Promise<void> {
    const { clock, ask, lastPass, wake } = this.#deps;
    const mono = clock.now().mono;
    const now = await ask();
    const last = this.#seen;
    const isSame = now !== undefined && last?.service === now.service && last.open === now.open;
    this.#seen = now && { ...now, mono, since: isSame ? last.since : mono };
    if (now === undefined && last?.open === true) wake('its writable server does not answer');
    // A replica that has restarted neither acknowledges nor vouches for a successor until a pass has seen it.
    if (now !== undefined && this.#wasSilent) wake('its server answers again');
    this.#wasSilent = now === undefined;
    const seen = this.seen;
    const before = seen && lastPass(seen.service);
    if (seen !== undefined && before !== undefined && before.open !== seen.open)
      wake(`its server became ${seen.open ? 'writable' : 'read-only'} since the last pass`);
  }
}
