/** Runs the keeper (keeper.ts) while this host's server is writable, and hands it each mandate. */
import type { Clock } from '../../host/clock/port.ts';
import type { Companion } from '../../host/processes/companion.ts';
import { messageOf } from '../../lib/message.ts';
import type { Log } from '../../model/log.ts';

export interface KeeperProcessDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly start: (onLost: (because: string) => void) => Companion;
}

/** After an activation, the replicas and the first clients need the processors; ms. */
const firstMs = 2_000;
const againMs = 10_000;

export class KeeperProcess {
  readonly #deps: KeeperProcessDeps;
  #running: Companion | undefined;
  /** ms since boot. */
  #startsAt: number | undefined;

  constructor(deps: KeeperProcessDeps) {
    this.#deps = deps;
  }

  /** `line`: undefined if there is nothing to keep. Never throws. */
  tell(line: string | undefined): void {
    if (line === undefined) {
      this.#running?.end();
      this.#running = undefined;
      this.#startsAt = undefined;
      return;
    }
    const now = this.#deps.clock.now().mono;
    this.#startsAt ??= now + firstMs;
    try {
      if (now >= this.#startsAt) this.#running ??= this.#deps.start((because) => this.#lost(because));
      this.#running?.tell(line);
    } catch (error) {
      this.#lost(messageOf(error));
    }
  }

  #lost(because: string): void {
    const { clock, log } = this.#deps;
    this.#running = undefined;
    this.#startsAt = clock.now().mono + againMs;
    log.warn({}, `the keeper of the lease has ended, and is started again: ${because}`);
  }
}
