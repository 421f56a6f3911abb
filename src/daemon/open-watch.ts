/**
 * Asks each P whether this host's server is open: somebody else may open it between two passes, or while one hangs, and
 * its time without an epoch runs from then on (the closing rule in docs/roles.md).
 */
import type { Clock } from '../host/clock/port.ts';
import type { Guarded } from '../model/lease.ts';

export interface SeenServer {
  readonly service: string;
  readonly open: boolean;
  /** Without a break, ms since boot. */
  readonly since: number;
  /** Before it was asked, ms since boot. */
  readonly mono: number;
  /** How it is closed, where no service tells of it. */
  readonly unspoken?: Guarded;
}

export interface OpenWatchDeps {
  readonly clock: Clock;
  readonly pollMs: number;
  /** Undefined where there is none, or it does not answer. Never rejects; bounded. */
  readonly ask: () => Promise<Omit<SeenServer, 'since' | 'mono'> | undefined>;
  /** What the newest pass saw of it, and when that began; undefined before the first. */
  readonly told: (service: string) => { readonly open: boolean; readonly mono: number } | undefined;
  readonly wake: (because: string) => void;
}

export class OpenWatch {
  readonly #deps: OpenWatchDeps;
  #seen: SeenServer | undefined;

  constructor(deps: OpenWatchDeps) {
    this.#deps = deps;
  }

  /** The newest look; undefined when the server did not answer. */
  get looked(): SeenServer | undefined {
    return this.#seen;
  }

  /** Newer than the newest pass, or undefined. */
  get seen(): SeenServer | undefined {
    const seen = this.#seen;
    if (seen === undefined) return undefined;
    const told = this.#deps.told(seen.service);
    return told !== undefined && told.mono >= seen.mono ? undefined : seen;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, pollMs } = this.#deps;
    while (!signal.aborted) {
      const started = clock.now().mono;
      await this.look();
      await clock.sleep(Math.max(0, pollMs - (clock.now().mono - started)), signal).catch(() => undefined);
    }
  }

  async look(): Promise<void> {
    const { clock, ask, told, wake } = this.#deps;
    const mono = clock.now().mono;
    const now = await ask();
    const last = this.#seen;
    const isSame = now !== undefined && last?.service === now.service && last.open === now.open;
    this.#seen = now && { ...now, mono, since: isSame ? last.since : mono };
    const seen = this.seen;
    const before = seen && told(seen.service);
    if (seen !== undefined && before !== undefined && before.open !== seen.open)
      wake(`its server was ${seen.open ? 'opened' : 'closed'} since the last pass`);
  }
}
