/** The cluster as every decision about a rebuild sees it. Pure. */

import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { RebuildDecision, RebuildPlan } from '../../../model/rebuild.ts';
import type { ClaimEntry, RoleRecord, Voter } from '../../../model/roles.ts';
import { clusterStatuses, highestClaim } from '../../../protocol/record/epochs.ts';
import { whyUnreadable } from '../../../protocol/record/unreadable.ts';
import { addressOf, newestVoters } from '../../../protocol/record/voters/listed.ts';
import type { ServerReport } from '../../../protocol/terms/server-report.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';

export interface RebuildScope {
  readonly service: string;
  readonly cluster: string;
  readonly incarnation: string;
  readonly self: Voter;
  readonly facts: Facts;
  readonly record: RoleRecord;
  readonly top: ClaimEntry;
  readonly primary: Voter;
}

type PeerContext = Pick<RebuildScope, 'facts' | 'service' | 'cluster' | 'incarnation'>;

/** What an agent of this cluster publishes about its server; empty when its status is stale. */
export const reportedBy = (context: PeerContext, instance: string): ServerReport => {
  const peer = context.facts.peers.find((p) => p.instance === instance);
  const isSameCluster =
    clusterStatuses(peer === undefined ? [] : [peer], context.cluster, context.incarnation).length > 0;
  return serverReport.fresh(isSameCluster ? peer?.status : undefined, context.service);
};

export type NoPlan = Exclude<RebuildDecision, { readonly kind: 'plan' | 'well' }>;

const unknown = (because: string, remedy: string): NoPlan => ({ kind: 'unknown', because, remedy });

export const refuseRebuild = (because: string, remedy: string): NoPlan => ({
  kind: 'refuse',
  reasons: [{ because, remedy }],
});

export const rebuildScopeOf = (
  input: ProfileInput<unknown>,
  facts: Facts,
  incarnation: string | undefined,
): RebuildScope | NoPlan => {
  const self = lastKnown(facts.identity)?.value;
  if (self === undefined || incarnation === undefined)
    return unknown('the identity of this host is not known yet', 'see what it lacks: agent status');
  if (facts.roles.kind === 'unknown')
    return unknown(`the role store: ${facts.roles.because}`, 'agent doctor says why');
  const record = facts.roles.value;
  if (record.foreign.length > 0) {
    const { because, remedy } = whyUnreadable(record);
    return unknown(because, remedy);
  }
  const top = highestClaim(record);
  if (top === undefined)
    return refuseRebuild('the cluster has no primary yet', 'wait until it is formed: agent status');
  const { instance } = top.holder;
  return {
    cluster: input.config.cluster.name,
    incarnation,
    service: input.service,
    self,
    facts,
    record,
    top,
    primary: { instance, address: addressOf(facts, instance) ?? 'at no known address' },
  };
};

/** The voters beside this host and the primary. */
export const otherReplicas = ({ record, self, primary }: RebuildScope): readonly Voter[] =>
  (newestVoters(record)?.members ?? []).filter(
    ({ instance }) => instance !== self.instance && instance !== primary.instance,
  );

/**
 * The other replicas that acknowledge commits. Absent unless the epoch is lossless. A replica whose applier has stopped
 * still acknowledges.
 */
export const acknowledgersOf = (context: RebuildScope): Pick<RebuildPlan, 'acknowledging'> => {
  const { lossless } = context.top;
  const others = otherReplicas(context).filter(({ instance }) => {
    const { replicatesFrom, durability } = reportedBy(context, instance);
    return replicatesFrom === context.primary.address && durability?.acknowledges === true;
  });
  return lossless === undefined ? {} : { acknowledging: { others, needed: lossless.acks } };
};
