/**
 * Queries on the epochs of the role record, so that all code reads them alike (the record rule in docs/internals/protocol.md).
 * Pure.
 */

import type { Facts } from '../../model/facts.ts';
import type { PeerAnswer, PeerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import type {
  ActivationEntry,
  ClaimEntry,
  Holder,
  RoleRecord,
  Voter,
  VotersEntry,
} from '../../model/roles.ts';

/** The entry with the highest epoch; only that one may be valid. */
export const highestClaim = (record: RoleRecord): ClaimEntry | undefined =>
  record.writers.reduce<ClaimEntry | undefined>(
    (best, entry) => (best === undefined || entry.epoch > best.epoch ? entry : best),
    undefined,
  );

/** As of the last reading of the record, however old. */
export const knownClaim = ({ roles }: Pick<Facts, 'roles'>): ClaimEntry | undefined => {
  const record = lastKnown(roles)?.value;
  return record && highestClaim(record);
};

export const activationOf = (record: RoleRecord, epoch: number): ActivationEntry | undefined =>
  record.opened.find((entry) => entry.epoch === epoch);

export const sameHolder = (a: Holder, b: Holder): boolean =>
  a.instance === b.instance && a.server === b.server;

/** The newest epoch with an `opened` entry. Epochs without one took no write. */
export const lastActivated = (record: RoleRecord): ClaimEntry | undefined =>
  record.writers
    .filter((entry) => activationOf(record, entry.epoch) !== undefined)
    .toSorted((a, b) => b.epoch - a.epoch)[0];

/** As of the last reading of the record, however old. */
export const activeEpoch = ({ roles }: Pick<Facts, 'roles'>): ClaimEntry | undefined => {
  const record = lastKnown(roles)?.value;
  return record && lastActivated(record);
};

/**
 * If the cluster began with existing data, no server may replicate from a blank start. Binary logs that were turned on late,
 * or reset, look complete.
 */
export const beganWithData = (record: RoleRecord | undefined): boolean =>
  record?.writers.some(({ adopted }) => adopted === true) ?? false;

/** Whether the primary was moved on request, and not because it had failed. */
export const isSwitchover = (claim: Pick<ClaimEntry, 'takeover' | 'elected' | 'unplanned'>): boolean =>
  claim.elected === 'switchover' || (claim.takeover === true && claim.unplanned !== true);

/** The newest activation that moved the primary to another host without a switchover. */
export const lastFailover = (record: RoleRecord): ActivationEntry | undefined => {
  const activations = new Map(record.opened.map((entry) => [entry.epoch, entry]));
  const claims = record.writers
    .filter(({ epoch }) => activations.has(epoch))
    .toSorted((a, b) => a.epoch - b.epoch);
  const last = claims.findLast((claim, index) => {
    const hasMoved = index > 0 && claims[index - 1]?.holder.instance !== claim.holder.instance;
    return hasMoved && !isSwitchover(claim);
  });
  return last && activations.get(last.epoch);
};

/** The statuses of the agents of this cluster and incarnation. Other agents know nothing about its epochs. */
export const clusterStatuses = (
  peers: readonly PeerAnswer[],
  cluster: string,
  incarnation: string,
): readonly PeerStatus[] =>
  peers.flatMap(({ status }) =>
    status?.cluster === cluster && status.incarnation === incarnation ? [status] : [],
  );

/** The highest epoch that an agent has persisted in this incarnation, and the number of the voter list it counts for. */
type Acknowledged = { readonly epoch: number; readonly voters: number } | undefined;

/** This host's own agent, which is not among the peers. */
export interface Acknowledger {
  readonly instance: string;
  readonly acknowledged?: Acknowledged;
}

/** What an agent has acknowledged. Undefined if it has not read the record since its state was new or lost. */
export const acknowledgedBy = (
  instance: string,
  peerStatuses: readonly PeerStatus[],
  own?: Acknowledger,
): Acknowledged => {
  if (instance === own?.instance) return own.acknowledged;
  const status = peerStatuses.find((s) => s.instance === instance && s.record === 'read');
  return status && { epoch: status.acknowledged, voters: status.voters };
};

/** The epoch that a voter has persisted under exactly this list. Answers under different lists are never added up. */
export const acknowledgedUnder =
  (list: VotersEntry, peerStatuses: readonly PeerStatus[], own?: Acknowledger) =>
  ({ instance }: Voter): number | undefined => {
    const reported = acknowledgedBy(instance, peerStatuses, own);
    return reported?.voters === list.number ? reported.epoch : undefined;
  };

/**
 * The highest epoch that a voter knows, as evidence about claims under this list. A voter that has adopted a later list
 * answers only for that one. A voter on an earlier list counts: it knows every claim that this list's voters could have made
 * valid (docs/internals/protocol.md, members and voters).
 */
export const knownUnder =
  (list: VotersEntry, peerStatuses: readonly PeerStatus[], own?: Acknowledger) =>
  ({ instance }: Voter): number | undefined => {
    const reported = acknowledgedBy(instance, peerStatuses, own);
    if (reported === undefined || reported.voters === 0) return undefined;
    return reported.voters <= list.number ? reported.epoch : undefined;
  };

/**
 * The highest epoch known here: from a reading of the record, or acknowledged by this agent or a peer that answered. If it
 * is higher than the store's, the store's answer is stale.
 */
export const highestKnown = (
  record: RoleRecord | undefined,
  acknowledged: number,
  peerStatuses: readonly PeerStatus[],
): number =>
  Math.max(
    0,
    acknowledged,
    ...(record?.writers ?? []).map((entry) => entry.epoch),
    ...peerStatuses.map((status) => status.acknowledged),
  );

/**
 * The instance that the agents' election is replacing as the primary, or has replaced for the newest activated epoch. The arbiter
 * must no longer recover it: that would take the replicas from the elected primary.
 */
export const replacedByElection = (record: RoleRecord): string | undefined => {
  const top = highestClaim(record);
  if (top?.elected === undefined) return undefined;
  const before = record.writers.findLast(({ epoch }) => epoch < top.epoch && activationOf(record, epoch));
  const stays =
    before?.holder.instance === top.holder.instance && activationOf(record, top.epoch) !== undefined;
  return stays ? undefined : before?.holder.instance;
};
