/** The backlogs of the replicas that could succeed the primary, and the one that a failover would wait for. Pure. */

import type { Facts } from '../../model/facts.ts';
import type { PeerStatus } from '../../model/peer.ts';
import { arbiter } from '../../protocol/arbiter/rules.ts';
import { activeEpoch } from '../../protocol/record/epochs.ts';
import { knownVoters } from '../../protocol/record/voters/listed.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import { isLeaving } from '../../protocol/terms/voters.ts';
import { backlogReport } from './report.ts';

export interface SuccessorBacklog {
  readonly instance: string;
  readonly seconds: number;
  /** Its agent has measured that, and its applier advances. Otherwise slower writers would not help it. */
  readonly advances: boolean;
  readonly fallsBehind?: true;
}

export interface BacklogInput {
  readonly facts: Pick<Facts, 'roles' | 'members' | 'arbiter'>;
  readonly statuses: ReadonlyMap<string, PeerStatus>;
  readonly service: string;
}

const epochOf = (facts: BacklogInput['facts']) => ({
  opened: activeEpoch(facts),
  voters: knownVoters(facts),
});

/** The smallest first. Until an agent has measured its backlog, its server's lag stands in. */
export const successorBacklogs = ({
  facts,
  statuses,
  service,
}: BacklogInput): readonly SuccessorBacklog[] => {
  const { opened, voters } = epochOf(facts);
  return voters
    .flatMap(({ instance, address }) => {
      const status = statuses.get(instance);
      if (status === undefined || status.paused === true || instance === opened?.holder.instance) return [];
      const { passive, delaySeconds, rebuilds, lagSeconds } = serverReport.anyAge(status, service);
      if (passive !== undefined || delaySeconds || rebuilds) return [];
      if (isLeaving(facts, instance) || arbiter.isBarred(facts, address)) return [];
      const { applySeconds, applyStalled, fallsBehind } = backlogReport.anyAge(status, service);
      const seconds = applySeconds ?? (status.serving ?? { lagSeconds }).lagSeconds;
      return seconds === undefined
        ? []
        : [
            {
              instance,
              seconds,
              advances: applySeconds !== undefined && !applyStalled,
              ...(fallsBehind && { fallsBehind }),
            },
          ];
    })
    .toSorted((a, b) => a.seconds - b.seconds);
};

/**
 * Orchestrator is held back until the first replica has applied all. The agents elect before that, so it may be any replica of
 * the in-sync set, and its first commit waits until others have applied their backlogs and follow it.
 */
export const awaitedBacklog = (input: BacklogInput): SuccessorBacklog | undefined => {
  const all = successorBacklogs(input);
  const { opened } = epochOf(input.facts);
  const primary = serverReport.anyAge(input.statuses.get(opened?.holder.instance ?? ''), input.service);
  if (primary.elects !== 'first') return all[0];
  const inSync = all.filter(({ instance }) => !primary.inSync?.set?.out.includes(instance));
  const needed = all.slice(0, 1 + (opened?.lossless?.acks ?? 0));
  return all.findLast((one) => inSync.includes(one) || needed.includes(one));
};
