/** The cluster as an upgrade sees it, and the health gate that comes before each disruptive step. Pure. */

import type { Facts } from '../../model/facts.ts';
import type { PeerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import { hasService, isFreshStatus } from '../../model/report.ts';
import type { ClaimEntry } from '../../model/roles.ts';
import type { UpgradeOrder, UpgradeStatus } from '../../model/upgrade.ts';
import { activationOf, highestClaim } from '../../protocol/record/epochs.ts';
import { clusterPause } from '../../protocol/record/pause.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import { isMoving } from '../../protocol/succession/election/outage.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import { successorLagSeconds } from '../../protocol/terms/voters.ts';
import { isSameOrder, isUpgraded, upgradeStatusReport } from './order.ts';

export interface UpgradeHost {
  readonly instance: string;
  readonly votes: boolean;
  readonly answers: boolean;
  /** Undefined while its server does not answer. */
  readonly version: string | undefined;
  /** It neither acknowledges nor is promoted. */
  readonly passive: boolean;
  /** It receives from the primary, and applies that. */
  readonly replicates: boolean;
  /** Why the cluster cannot rely on it now. */
  readonly problem: string | undefined;
  /** Its agent has work left, such as a restart. */
  readonly unsettled: boolean;
  readonly status: UpgradeStatus | undefined;
}

export interface UpgradeCluster {
  /** In the order of their turns: voters first. Of the others, only those whose agents answer. */
  readonly hosts: readonly UpgradeHost[];
  readonly primary: UpgradeHost;
  readonly epoch: number;
  /** The epoch was claimed moments ago, so a replica may not have been repointed yet. */
  readonly isYoung: boolean;
  /** The claims that were activated. */
  readonly history: readonly ClaimEntry[];
  /** Why no server may be stopped now. */
  readonly hindrance: string | undefined;
}

type Reported = Pick<PeerStatus, 'instance' | 'services'> &
  Partial<Pick<PeerStatus, 'paused' | 'governor' | 'acknowledged' | 'notice'>>;

const problemOf = (
  status: Reported | undefined,
  service: string,
  top: ClaimEntry,
  replicates: boolean,
): string | undefined => {
  if (status === undefined) return 'its agent does not answer';
  const { version, readOnly, lagSeconds = 0, durability, passive } = serverReport.anyAge(status, service);
  if (version === undefined) return 'its server does not answer';
  if (status.paused) return 'its agent is paused';
  if ((status.acknowledged ?? top.epoch) !== top.epoch) return 'its agent knows another epoch';
  if (status.instance === top.holder.instance) return readOnly ? 'the primary is read-only' : undefined;
  if (!replicates) return 'it does not replicate from the primary';
  if (lagSeconds > successorLagSeconds) return `it is more than ${successorLagSeconds} s behind`;
  const isWitness = durability?.acknowledges === true && durability.witness?.epoch === top.epoch;
  return top.lossless === undefined || passive !== undefined || isWitness
    ? undefined
    : 'it does not acknowledge commits yet';
};

const hindranceOf = (facts: Facts): string | undefined => {
  if (facts.roles.kind === 'unknown') return 'the role store cannot be read';
  if (clusterPause(facts.roles, facts.at) !== undefined) return 'the cluster is paused';
  if (isMoving(facts)) return 'the primary is changing';
  return undefined;
};

const youngMs = 30_000;

/** Undefined while no voter is the primary. */
export const upgradeClusterOf = (
  facts: Facts,
  service: string,
  own: Reported,
): UpgradeCluster | undefined => {
  const record = lastKnown(facts.roles)?.value;
  const top = record && highestClaim(record);
  if (record === undefined || top === undefined) return undefined;
  const voters = newestVoters(record)?.members ?? [];
  const { incarnation, members = [] } = lastKnown(facts.members)?.value ?? {};
  const statuses: readonly Reported[] = [
    own,
    ...facts.peers
      .flatMap(({ status }) => status ?? [])
      .filter((one) => one.incarnation === incarnation && isFreshStatus(one) && hasService(one, service)),
  ];
  const address = voters.find(({ instance }) => instance === top.holder.instance)?.address;
  const ids = new Set([voters, statuses].flatMap((list) => list.map(({ instance }) => instance).toSorted()));
  const hosts = [...ids].map((instance): UpgradeHost => {
    const status = statuses.find((one) => one.instance === instance);
    const { version, passive, replicatesFrom, lagSeconds } = serverReport.anyAge(status, service);
    const replicates = replicatesFrom === address && lagSeconds !== undefined;
    const isLeaving = members.some(({ id, lifecycle }) => id === instance && lifecycle === 'leaving');
    return {
      instance,
      votes: voters.some((voter) => voter.instance === instance),
      answers: status !== undefined,
      version,
      passive: passive !== undefined,
      replicates,
      problem: isLeaving ? 'it is leaving the group' : problemOf(status, service, top, replicates),
      unsettled: status?.governor?.well !== true || status.governor.wants.length > 0,
      status: upgradeStatusReport.anyAge(status, service).upgrade,
    };
  });
  const primary = hosts.find(({ instance }) => instance === top.holder.instance);
  const history = record.writers.filter(({ epoch }) => activationOf(record, epoch) !== undefined);
  const isYoung = Math.abs(facts.at.wall - Date.parse(top.at)) < youngMs;
  return primary && { hosts, primary, epoch: top.epoch, isYoung, history, hindrance: hindranceOf(facts) };
};

/** Whether the new version has the writes. The record knows that even while the primary is down. */
export const newVersionWrites = (order: UpgradeOrder, { primary, history }: UpgradeCluster): boolean =>
  isUpgraded(order, primary.version ?? history.at(-1)?.version ?? order.from);

/** The last primary of the old version, while it has that version and the new one has the writes. */
export const oldPrimaryOf = (order: UpgradeOrder, cluster: UpgradeCluster): UpgradeHost | undefined => {
  const isOld = ({ version = order.from }: { readonly version?: string | undefined }): boolean =>
    !isUpgraded(order, version);
  const instance = cluster.history.findLast(isOld)?.holder.instance;
  return newVersionWrites(order, cluster)
    ? cluster.hosts.find((host) => host.instance === instance && isOld(host))
    : undefined;
};

/** The writes were on the new version under this order, and came back. They move again only on a new order. */
export const wasUndone = (order: UpgradeOrder, cluster: UpgradeCluster): boolean =>
  !newVersionWrites(order, cluster) &&
  cluster.history.some(
    ({ epoch, version = order.from }) => epoch >= order.epoch && isUpgraded(order, version),
  );

export const hasOrder = (order: UpgradeOrder, { status }: UpgradeHost): boolean =>
  isSameOrder(order, status?.order);

/**
 * Why this host must wait for the others; undefined if it need not. No commit depends on a passive voter, and commits may wait
 * until it is upgraded. So it does not wait for a host that is lost.
 */
export const gateFor = (
  order: UpgradeOrder,
  { hosts, hindrance }: UpgradeCluster,
  self: UpgradeHost,
): string | undefined => {
  const against = (host: UpgradeHost): string | undefined => {
    if (host.status?.state === 'busy') return 'it has its turn';
    if (!host.votes || (self.votes && self.passive)) return undefined;
    if (host.answers && !hasOrder(order, host)) return 'its agent has not taken the order';
    return host.problem ?? (host.unsettled ? 'its agent has other work to finish' : undefined);
  };
  const host = hosts.find((one) => one !== self && against(one) !== undefined);
  return hindrance ?? (host && `${host.instance}: ${against(host)}`);
};
