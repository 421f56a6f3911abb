/** Wakes the loop early, and records why. Several wake-ups collapse into one, and none is lost. */
import type { Clock } from './port.ts';

export class Wakeups {
  #reasons = new Set<string>();
  #ring: (() => void) | undefined;
  readonly #clock: Clock;
  readonly #onWake: (() => void) | undefined;
  #busySince: number | undefined;

  /** `onWake`: for another loop that every wake-up concerns too. */
  constructor(clock: Clock, onWake?: () => void) {
    this.#onWake = onWake;
    this.#clock = clock;
    this.#busySince = clock.now().mono;
  }

  /** When the last wait ended, ms since boot; undefined during one. A loop that hangs never waits again. */
  get busySince(): number | undefined {
    return this.#busySince;
  }

  wake(because: string): void {
    this.#onWake?.();
    this.wakeAlone(because);
  }

  /** Leaves the other loop out. */
  wakeAlone(because: string): void {
    this.#reasons.add(because);
    this.#ring?.();
  }

  /** Waits for a wake-up, at most `ms`. Returns the reasons since the last call; none after a timeout. */
  async wait(ms: number, signal: AbortSignal): Promise<readonly string[]> {
    if (this.#reasons.size === 0 && !signal.aborted) {
      this.#busySince = undefined;
      await this.#sleep(ms, signal);
    }
    this.#busySince = this.#clock.now().mono;
    const reasons = [...this.#reasons];
    this.#reasons.clear();
    return reasons;
  }

  async #sleep(ms: number, signal: AbortSignal): Promise<void> {
    const over = new AbortController();
    this.#ring = () => over.abort();
    try {
      await this.#clock.sleep(ms, AbortSignal.any([over.signal, signal]));
    } catch {
      // Woken or stopped: either way the loop looks at its reasons and at its signal.
    } finally {
      this.#ring = undefined;
    }
  }
}

/** `ms` ± 20 %, so that hosts that booted together do not poll together. `random` is in [0, 1). */
export const jittered = (ms: number, random: number): number => Math.round(ms * (0.8 + 0.4 * random));
