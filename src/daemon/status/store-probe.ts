/** Tells status whether the role store answers now. An idle agent reads it only once in a cycle, and no failover ends without it. */
import type { Clock } from '../../host/clock/port.ts';
import { messageOf } from '../../lib/message.ts';
import type { Facts } from '../../model/facts.ts';
import { lastKnown, unknown } from '../../model/reading.ts';
import { roleKeys } from '../../model/roles.ts';
import type { RoleStore } from '../../providers/role-store/port.ts';

/** How long an answer of the store counts, ms. */
const freshMs = 5_000;
/** Below the time for which the page and the command wait, ms. */
const deadlineMs = 3_000;

type StoreOf = (incarnation: string) => Pick<RoleStore, 'get'> | undefined;

export class StoreProbe {
  readonly #clock: Clock;
  readonly #storeOf: StoreOf;
  #last: { readonly mono: number; readonly failure?: string } = { mono: Number.NEGATIVE_INFINITY };
  #asking: Promise<void> | undefined;

  constructor(clock: Clock, storeOf: StoreOf) {
    this.#clock = clock;
    this.#storeOf = storeOf;
  }

  /** Asks unless a pass has just read the store, or has failed to. Concurrent callers share one request. Never rejects. */
  async probe({ roles, members }: Facts): Promise<void> {
    const incarnation = lastKnown(members)?.value.incarnation;
    if (roles.kind === 'unknown' || roles.value.writers.length === 0 || incarnation === undefined) return;
    if (this.#clock.now().mono - Math.max(roles.at.mono, this.#last.mono) < freshMs) return;
    this.#asking ??= this.#storeOf(incarnation)
      ?.get(roleKeys.voters(1), { signal: new AbortController().signal, deadlineMs })
      .then(
        () => ({}),
        (error: unknown) => ({ failure: messageOf(error) }),
      )
      .then((result) => {
        this.#last = { mono: this.#clock.now().mono, ...result };
        this.#asking = undefined;
      });
    await this.#asking;
  }

  /** A pass's reading, as unknown if a later request has failed. */
  amend(roles: Facts['roles']): Facts['roles'] {
    const { mono, failure } = this.#last;
    return roles.kind === 'known' && failure !== undefined && mono > roles.at.mono
      ? unknown(failure, roles)
      : roles;
  }
}
