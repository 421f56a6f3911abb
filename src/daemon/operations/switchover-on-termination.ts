/** Asks for a switchover when the Auto Scaling group is removing the primary's host, or the cloud has announced its loss. */

import type { Clock } from '../../host/clock/port.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import { type Leave, leaveOf } from '../../operations/switchover/announced.ts';
import type { SwitchoverRequester } from './switchover-requester.ts';

export interface TerminationSwitchoverDeps {
  readonly clock: Clock;
  readonly config: () => Pick<AgentConfig, 'cluster'>;
  readonly requester: Pick<SwitchoverRequester, 'request'>;
}

/** How long the host's replacement is the only allowed successor, ms. It may never get its vote. */
export const replacementMs = 3 * 60_000;

const occasionOf = ({ cause, epoch }: Leave): string => `${cause} ${epoch}`;

export class TerminationSwitchover {
  readonly #deps: TerminationSwitchoverDeps;
  /** The last one that was seen, and since when its replacement can get a vote. */
  #leave: (Leave & { readonly mono: number }) | undefined;

  constructor(deps: TerminationSwitchoverDeps) {
    this.#deps = deps;
  }

  /** Call after each cycle, and every few seconds. */
  check(facts: Facts): void {
    const { clock, config, requester } = this.#deps;
    const leave = leaveOf(facts, config().cluster.terminationHook !== undefined);
    if (leave === undefined) return;
    const now = clock.now().mono;
    const last = this.#leave;
    const isSame = last !== undefined && occasionOf(last) === occasionOf(leave);
    const since = isSame && last.draining !== true ? last.mono : now;
    this.#leave = { ...leave, mono: since };
    const { cause, because, replacement } = leave;
    void requester.request({
      cause: cause === 'spot' ? 'spot' : 'termination',
      occasion: occasionOf(leave),
      because,
      successors: replacement !== undefined && now - since < replacementMs ? [replacement] : [],
    });
  }
}
