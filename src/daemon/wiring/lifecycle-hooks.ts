/** Builds the stages that answer the Auto Scaling group's lifecycle hooks, from this host's services and its vote. */

import type { HookCondition } from '../../cluster/lifecycle/hook-wait.ts';
import { launchStages, leavingStages } from '../../cluster/lifecycle/leaving.ts';
import { type BoundService, hasLeader } from '../../engine/profile/bind.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import type { GovernorStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import type { DesiredStage } from '../../model/want.ts';
import { healthCondition, isCopyAdvancing, launchCondition } from '../../operations/members/launched.ts';
import { terminationCondition } from '../../operations/members/leaving.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import { profiles } from '../../services/index.ts';
import { ownStatus } from '../status/own-status.ts';

/** The services that are not drained yet. Their own stages say what they wait for. */
const undrained = (services: readonly BoundService[], facts: Facts): HookCondition | undefined => {
  const needed = services.filter((s) => !s.isDrained(facts)).map(({ name }) => name);
  if (needed.length === 0) return undefined;
  return {
    until: 'no other host needs the data on this host',
    for: needed,
    because: `${needed.join(', ')} must be drained first`,
    left: services.map((s) => s.leftToDrain?.(facts)).find((left) => left !== undefined),
  };
};

/** `governor`: what is known so far of this host's health. */
export const awaitedStages = (
  config: AgentConfig,
  services: readonly BoundService[],
  facts: Facts,
  governor: GovernorStatus | undefined,
): readonly DesiredStage[] => {
  const self = lastKnown(facts.identity)?.value;
  const elects = serverReport.ofEach(facts.published).some((report) => report.elects === 'first');
  // A single server has no successor, and without Orchestrator or an election nothing moves the primary.
  const votes = config.cluster.expected !== 1 && (elects || hasLeader(config, profiles));
  const launched = (): HookCondition | undefined => {
    const own = ownStatus(facts, config, services, governor);
    if (own === undefined) return healthCondition({});
    const ofHost = services.some((s) => s.guards)
      ? launchCondition(facts, config.cluster, own)
      : healthCondition(own);
    return ofHost ?? services.flatMap((s) => s.launchCondition?.(facts) ?? [])[0];
  };
  const left = (): HookCondition | undefined =>
    undrained(services, facts) ??
    (votes && self !== undefined ? terminationCondition(facts, self) : undefined);
  const withProgress = (open: HookCondition | undefined) =>
    open && { ...open, advances: isCopyAdvancing(facts) };
  return [
    ...leavingStages(config.cluster, facts, () => withProgress(left())),
    ...launchStages(config.cluster, facts, () => withProgress(launched())),
  ];
};
