/**
 * Notices within seconds that the group takes this host away: a load balancer sends a leaving writer no clients any more, and the
 * next reading of the group may be a minute off.
 */
import type { Clock } from '../host/clock/port.ts';
import type { CallContext } from '../model/call.ts';
import type { AgentConfig } from '../model/config.ts';
import type { Facts } from '../model/facts.ts';
import { lastKnown } from '../model/reading.ts';
import type { Wakeups } from './wakeups.ts';

export interface DepartureDeps {
  readonly clock: Clock;
  readonly wakeups: Pick<Wakeups, 'wake'>;
  readonly agent: {
    readonly config: Pick<AgentConfig, 'cluster'>;
    readonly facts: Pick<Facts, 'identity' | 'members'> | undefined;
    readonly assembled: { readonly cycle: { renew(): void } } | undefined;
  };
  /** Asks this machine alone. May reject. */
  readonly departs: (ctx: CallContext) => Promise<boolean>;
}

/** Between two questions, ms. */
export const askedEveryMs = 5_000;

/** While a load balancer sends the last clients away, which takes minutes, ms: only the end of that is news. */
export const drainingEveryMs = 30_000;

/** How long the last reading of the group is news enough, ms: for ever once it waits for this host's word. */
const knownForMs = ({ facts }: DepartureDeps['agent']): number => {
  const self = facts && lastKnown(facts.identity)?.value.instance;
  const member = facts && lastKnown(facts.members)?.value.members.find(({ id }) => id === self);
  if (member?.held === true) return Number.POSITIVE_INFINITY;
  return member?.draining === true ? drainingEveryMs : 0;
};

/** Until the signal. Only where a hook lets the host live on for a while. */
export const watchDeparture = async (deps: DepartureDeps, signal: AbortSignal): Promise<void> => {
  const { clock, wakeups, agent, departs } = deps;
  let renewed = -drainingEveryMs;
  while (!signal.aborted) {
    await clock.sleep(askedEveryMs, signal).catch(() => undefined);
    const isNews = clock.now().mono - renewed >= knownForMs(agent);
    if (signal.aborted || agent.config.cluster.terminationHook === undefined || !isNews) continue;
    // Without an answer the next reading of the group tells.
    if (!(await departs({ signal, deadlineMs: askedEveryMs }).catch(() => false))) continue;
    renewed = clock.now().mono;
    agent.assembled?.cycle.renew();
    wakeups.wake('the group takes this host away');
  }
};
