/** What this agent says to a group that waits for its word: by services and votes, as far as this host has any. */
import { ownStatus } from '../daemon/own-status.ts';
import { launchOpen, unwell } from '../failover/members/launched.ts';
import { voteOpen } from '../failover/members/leaving.ts';
import type { Open } from '../membership/hook-wait.ts';
import { launchStages, leavingStages } from '../membership/leaving.ts';
import type { AgentConfig } from '../model/config.ts';
import type { Facts } from '../model/facts.ts';
import type { GovernorStatus } from '../model/peer.ts';
import { lastKnown } from '../model/reading.ts';
import type { DesiredStage } from '../model/want.ts';
import { type BoundService, hasLeader } from '../services/bind.ts';
import { profiles } from '../services/index.ts';

/** Their own stages say for whom they wait. */
const undrained = (services: readonly BoundService[], facts: Facts): Open | undefined => {
  const needed = services.filter((s) => !s.drained(facts)).map(({ name }) => name);
  if (needed.length === 0) return undefined;
  return {
    until: 'nobody needs what this host holds',
    for: needed,
    because: `${needed.join(', ')} may not go yet`,
  };
};

/** `governor`: what is known of this host's well-being by now. */
export const awaitedStages = (
  config: AgentConfig,
  services: readonly BoundService[],
  facts: Facts,
  governor: GovernorStatus | undefined,
): readonly DesiredStage[] => {
  const self = lastKnown(facts.identity)?.value;
  // A single server has nobody to leave the writes to, and without Orchestrator nobody moves them.
  const votes = config.cluster.expected !== 1 && hasLeader(config, profiles);
  const launched = (): Open | undefined => {
    const own = ownStatus(facts, config, services, governor);
    if (own === undefined) return unwell({});
    return services.some((s) => s.guards) ? launchOpen(facts, config.cluster, own) : unwell(own);
  };
  return [
    ...leavingStages(
      config.cluster,
      facts,
      () => undrained(services, facts) ?? (votes && self !== undefined ? voteOpen(facts, self) : undefined),
    ),
    ...launchStages(config.cluster, facts, launched),
  ];
};
