/**
 * Stage `<service>/voters`: in a cluster without Orchestrator, the primary's agent changes the voters (members and voters in
 * docs/internals/protocol.md). Pure.
 */

import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { DesiredStage, Want } from '../../../model/want.ts';
import { highestClaim } from '../../../protocol/record/epochs.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { sideStage } from '../desired-stage.ts';
import { votersWants } from '../voters-wants.ts';

type Input = ProfileInput<unknown>;

/** Uses no reading that has failed, and acts only on a writable primary that nobody is moving. */
const wantsOf = (stage: string, { service, config: { cluster } }: Input, facts: Facts): readonly Want[] => {
  const { members, roles, at, peers, state, published } = facts;
  const self = lastKnown(facts.identity)?.value;
  if (self === undefined || members.kind === 'unknown' || roles.kind === 'unknown') return [];
  const isPrimary =
    highestClaim(roles.value)?.holder.instance === self.instance &&
    serverReport.own(facts, service).readOnly === false;
  if (!isPrimary || facts.switchover !== undefined || peers.some(({ status }) => status?.switchover))
    return [];
  const { incarnation } = members.value;
  const replicas = peers.filter(
    ({ instance }) =>
      serverReport.fresh(peerStatus(facts, instance), service).replicatesFrom === self.address,
  );
  return votersWants({
    stage,
    at,
    cluster: cluster.name,
    incarnation,
    configured: cluster.expected,
    unproved: cluster.provider === 'static',
    self: { instance: self.instance, address: self.address },
    published,
    peers,
    ...(state.acknowledged?.incarnation === incarnation ? { acknowledged: state.acknowledged } : {}),
    record: roles.value,
    members,
    writer: self.address,
    following: [self, ...replicas].map(({ address }) => address),
  });
};

export const coordinatorStages = (input: Input, facts: Facts): readonly DesiredStage[] => {
  const { service, config } = input;
  if (config.cluster.expected === 1) return [];
  const name = `${service}/voters`;
  return [
    { ...sideStage({ service, name, timeoutMs: 60_000 }, wantsOf(name, input, facts)), movesRoles: true },
  ];
};
