/**
 * Remembers when this agent last answered a primary's request to renew its lease. After acknowledging a higher epoch, the agent
 * grants no more renewals for older ones. So its last such answer bounds their leases more tightly than t_claim (the lease rule
 * in docs/internals/protocol.md). Times are ms since this host's boot.
 */
export class RenewalsGranted {
  /** The last answer for the highest epoch asked about. Kept apart, because a claimant also asks about its own epoch. */
  #highest: { readonly epoch: number; readonly at: number };
  /** The time of the last answer for any lower epoch. */
  #below: number;

  /** The answers of the previous agent process are unknown, but all of them came before `started`. */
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

  /** The time of the last answer for any epoch. */
  get last(): number {
    return this.lastBelow(Number.POSITIVE_INFINITY);
  }

  /** The time of the last answer for an epoch below `epoch`. Never earlier than the true time. */
  lastBelow(epoch: number): number {
    return this.#highest.epoch < epoch ? Math.max(this.#highest.at, this.#below) : this.#below;
  }
}

/** Parses the epoch that a primary's agent names in its request. Undefined for any other request. */
export const epochAsked = (text: string | null): number | undefined =>
  text !== null && /^[1-9]\d{0,14}$/.test(text) ? Number(text) : undefined;
