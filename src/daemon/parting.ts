/**
 * A writer whose host the group takes away moves the writes first, as `agent switchover --yes` does, and tries again for as long
 * as it is refused. One that was begun has stopped the writes for a moment: should it fail, the next comes late and ever later.
 * Nothing is remembered of it on disk: an agent that starts anew sees that its host still leaves.
 */
import { leavesWithWrites } from '../failover/members/leaving.ts';
import type { Clock } from '../host/clock/port.ts';
import { messageOf } from '../lib/message.ts';
import { showDuration } from '../lib/quantity.ts';
import type { AgentConfig } from '../model/config.ts';
import type { Facts } from '../model/facts.ts';
import type { SwitchoverControl } from './http/routes.ts';
import type { Log } from './loop.ts';

export interface PartingDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly config: () => Pick<AgentConfig, 'cluster'>;
  readonly switchover: Pick<SwitchoverControl, 'ask'>;
}

/** Between two tries, ms: what spoke against the last one is seldom over sooner. */
export const retryMs = 10_000;
/** After the first one that was begun, ms: a takeover ends within 2 min. Twice as long after each further one, up to the last number. */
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

  /** After each cycle. Does not wait for the answer: that takes a cycle of its own. */
  look(facts: Facts): void {
    const { clock, config } = this.#deps;
    // Where no hook is this agent's to complete, the host may be gone in the middle of it.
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
      const { begun, reasons } = await this.#deps.switchover.ask(undefined, true);
      const against = reasons.map((reason) => reason.because).join('; ');
      if (begun === undefined) this.#say(`${because}, and they cannot move yet: ${against}`);
      else this.#hold(because);
    } catch (error) {
      this.#say(`${because}, and could not ask for a switchover: ${messageOf(error)}`);
    }
  }

  /** While it goes well this host has the writes no more, and does not ask again. */
  #hold(because: string): void {
    const ms = Math.min(longestMs, begunRetryMs * 2 ** this.#begun);
    this.#begun++;
    this.#notBeforeMono = this.#deps.clock.now().mono + ms;
    this.#say(`${because}: they move now; should that fail, the next try is in ${showDuration(ms)}`);
  }

  /** Once for each reason. */
  #say(words: string): void {
    if (words !== this.#lastSaid) this.#deps.log.warn({}, words);
    this.#lastSaid = words;
  }
}
