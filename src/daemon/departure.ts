/**
 * Notices within seconds that the Auto Scaling group is removing this host. A load balancer stops sending clients to a
 * leaving primary, and the next regular reading of the group may be a minute away.
 */

import { repeat } from '../lib/poll.ts';
import type { CallContext } from '../model/call.ts';
import type { AgentConfig } from '../model/config.ts';
import type { Facts } from '../model/facts.ts';
import { lastKnown } from '../model/reading.ts';
import type { Parts } from './parts.ts';

export interface DepartureDeps extends Parts<'clock' | 'wakeups'> {
  readonly agent: {
    readonly config: Pick<AgentConfig, 'cluster'>;
    readonly facts: Pick<Facts, 'identity' | 'members'> | undefined;
    readonly assembled: { readonly cycle: { renew(): void } } | undefined;
  };
  /** Asks only this instance whether it is leaving. May reject. */
  readonly departs: (ctx: CallContext) => Promise<boolean>;
}

/** Polling interval, ms. */
export const askedEveryMs = 5_000;

/** Polling interval while a load balancer drains this host, ms. That takes minutes, and only its end matters. */
export const drainingEveryMs = 30_000;

/** How long the last reading of the group stays good enough, ms. Forever once the group waits for this host's answer. */
const knownForMs = ({ facts }: DepartureDeps['agent']): number => {
  const self = facts && lastKnown(facts.identity)?.value.instance;
  const member = facts && lastKnown(facts.members)?.value.members.find(({ id }) => id === self);
  if (member?.held === true || member?.retained === true) return Number.POSITIVE_INFINITY;
  return member?.draining === true ? drainingEveryMs : 0;
};

/** Polls until the signal aborts. Only acts if a termination hook keeps the host alive for a while. */
export const watchDeparture = async (deps: DepartureDeps, signal: AbortSignal): Promise<void> => {
  const { clock, wakeups, agent, departs } = deps;
  let renewed = -drainingEveryMs;
  await repeat({ everyMs: askedEveryMs, isDelayed: true, clock, signal }, async () => {
    const isNews = clock.now().mono - renewed >= knownForMs(agent);
    if (agent.config.cluster.terminationHook === undefined || !isNews) return;
    // Without an answer, the next regular reading of the group will show the departure.
    if (!(await departs({ signal, deadlineMs: askedEveryMs }).catch(() => false))) return;
    renewed = clock.now().mono;
    agent.assembled?.cycle.renew();
    wakeups.wake('the Auto Scaling group is removing this host');
  });
};
