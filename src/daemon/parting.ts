/**
 * Starts a switchover, as `agent switchover --yes` does, when the Auto Scaling group is removing the primary's host. Retries
 * while it is refused. A started switchover stops writes for a moment, so a failed one is retried with a growing delay.
 * Nothing is saved on disk: a restarted agent sees again that its host is leaving.
 */
import { leavesWithWrites } from '../failover/members/leaving.ts';
import type { Clock } from '../host/clock/port.ts';
import { messageOf } from '../lib/message.ts';
import { showDuration } from '../lib/quantity.ts';
import type { AgentConfig } from '../model/config.ts';
import type { Facts } from '../model/facts.ts';
import type { Log } from './loop.ts';
import type { Switchover } from './switchover.ts';

export interface PartingDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly config: () => Pick<AgentConfig, 'cluster'>;
  readonly switchover: Pick<Switchover, 'leave'>;
}

/** Delay after a refusal, ms. The reason for it seldom ends sooner. */
export const retryMs = 10_000;
/** Delay after the first started switchover, ms; a takeover ends within 2 min. Doubles each time, up to `longestMs`. */
export const begunRetryMs = 3 * 60_000;
const longestMs = 3_600_000;

export class Parting {
  readonly #deps: PartingDeps;
  #notBeforeMono = Number.NEGATIVE_INFINITY;
  #begun = 0;
  #asking = false;
  #lastSaid = '';

  constructor(deps: PartingDeps) {
    this.#deps = deps;
  }

  /** Call after each cycle. Does not wait for the switchover's answer, which takes a cycle of its own. */
  look(facts: Facts): void {
    const { clock, config } = this.#deps;
    // Without a termination hook for this agent to complete, the host may be terminated mid-switchover.
    const because = config().cluster.terminationHook === undefined ? undefined : leavesWithWrites(facts);
    const now = clock.now().mono;
    if (because === undefined || this.#asking || now < this.#notBeforeMono) return;
    this.#notBeforeMono = now + retryMs;
    this.#asking = true;
    void this.#ask(because).finally(() => {
      this.#asking = false;
    });
  }

  async #ask(because: string): Promise<void> {
    try {
      const { begun, reasons } = await this.#deps.switchover.leave();
      const against = reasons.map((reason) => reason.because).join('; ');
      if (begun === undefined) this.#say(`${because}, and they cannot move yet: ${against}`);
      else this.#hold(because);
    } catch (error) {
      this.#say(`${because}, and could not ask for a switchover: ${messageOf(error)}`);
    }
  }

  /** Delays the next try. If the switchover succeeds, this host is no longer the primary and does not try again. */
  #hold(because: string): void {
    const ms = Math.min(longestMs, begunRetryMs * 2 ** this.#begun);
    this.#begun++;
    this.#notBeforeMono = this.#deps.clock.now().mono + ms;
    this.#say(`${because}: they move now; should that fail, the next try is in ${showDuration(ms)}`);
  }

  /** Logs a message unless it repeats the last one. */
  #say(words: string): void {
    if (words !== this.#lastSaid) this.#deps.log.warn({}, words);
    this.#lastSaid = words;
  }
}
