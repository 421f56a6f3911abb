/**
 * When this agent last answered a writer who asked to prolong its lease. Once it has acknowledged a higher epoch it proves the
 * older ones no more, so its last answer for one of those bounds their leases better than t_claim (the lease rule in
 * docs/roles.md). Instants are ms since boot of this host.
 */
export class ProofsGiven {
  /** For the highest epoch that was asked for: whoever claims asks for its own, too. */
  #highest: { readonly epoch: number; readonly at: number };
  /** For any epoch below that one. */
  #below: number;

  /** What was answered by an agent that ran here before is not known: it ended before this one started. */
  constructor(started: number) {
    this.#highest = { epoch: 0, at: started };
    this.#below = started;
  }

  gave(epoch: number, at: number): void {
    const before = this.#highest;
    if (epoch < before.epoch) {
      this.#below = at;
      return;
    }
    if (epoch > before.epoch) this.#below = Math.max(this.#below, before.at);
    this.#highest = { epoch, at };
  }

  /** The last time for an epoch below this one, never too early. */
  lastBelow(epoch: number): number {
    return this.#highest.epoch < epoch ? Math.max(this.#highest.at, this.#below) : this.#below;
  }
}

/** The epoch in a question, as a writer's agent writes it; undefined in any other question. */
export const epochAsked = (text: string | null): number | undefined =>
  text !== null && /^[1-9]\d{0,14}$/.test(text) ? Number(text) : undefined;
