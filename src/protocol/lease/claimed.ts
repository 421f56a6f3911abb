/**
 * Tracks t_claim: when a majority of the voters was first known to have acknowledged this host's claim (the claim rule in
 * docs/internals/protocol.md). It is never earlier than that majority's last acknowledgement. It is kept while the epoch is the
 * highest known, because acknowledgements are on disk and still hold if a voter stops answering. In memory only, and pure.
 */

import { defaultTerms } from '../../model/lease.ts';
import type { PeerAnswer, PeerStatus } from '../../model/peer.ts';
import type { ClaimEntry, RoleRecord, Voter } from '../../model/roles.ts';
import type { Instant } from '../../model/time.ts';
import { quorumOf } from '../record/digest.ts';
import {
  type Acknowledger,
  acknowledgedUnder,
  clusterStatuses,
  highestClaim,
  highestKnown,
  lastActivated,
} from '../record/epochs.ts';
import { newestVoters } from '../record/voters/listed.ts';

export interface Claimed {
  readonly epoch: number;
  /** ms since boot. */
  readonly mono: number;
  /** The last time that this majority helped to renew an older epoch's lease, ms since boot. Absent: unknown. */
  readonly lastProof?: number;
}

export interface ClaimedInput {
  /** The last reading. Its entries never change. */
  readonly record: RoleRecord | undefined;
  readonly own: Acknowledger & {
    /** When this agent last granted a renewal for an epoch below the one it acknowledged, ms since boot. */
    readonly lastProof?: number;
  };
  /** When this agent first read the newest list of voters, ms since boot. */
  readonly listedSince?: number;
  readonly peers: readonly PeerAnswer[];
  readonly cluster: string;
  readonly incarnation: string;
  /** Taken after the peers have answered. */
  readonly now: Instant;
}

/** When a voter last granted a renewal, on this host's clock. Allows for drift of the voter's clock. */
const instantOf =
  ({ own, now }: ClaimedInput, peerStatuses: readonly PeerStatus[]) =>
  ({ instance }: Voter): number | undefined => {
    if (instance === own.instance) return own.lastProof;
    const ageMs = peerStatuses.find((status) => status.instance === instance)?.lastProofMs;
    return ageMs === undefined ? undefined : Math.ceil(now.mono - ageMs * (1 - defaultTerms.drift));
  };

/**
 * The latest time at which an older lease can have been renewed. A renewal needs a majority, which shares a voter with any
 * majority that acknowledged the claim. That voter granted the renewal before it acknowledged. So the last renewal within any
 * such majority bounds all older leases. This holds for majorities of one list and the next. A renewal under a still older list
 * was granted before the newest list was created.
 */
const lastRenewalOf = (
  instants: readonly (number | undefined)[],
  needed: number,
  listedSince: number | undefined,
): number | undefined => {
  const last = instants.filter((at) => at !== undefined).toSorted((a, b) => a - b)[needed - 1];
  return last === undefined || listedSince === undefined ? undefined : Math.max(last, listedSince);
};

/** The highest claim, whoever holds it, if no agent knows a later one. */
const newestClaimOf = ({
  record,
  own,
  peers,
  cluster,
  incarnation,
}: ClaimedInput): ClaimEntry | undefined => {
  if (record === undefined) return undefined;
  const top = highestClaim(record);
  const highest = highestKnown(
    record,
    own.acknowledged?.epoch ?? 0,
    clusterStatuses(peers, cluster, incarnation),
  );
  return top?.epoch === highest ? top : undefined;
};

/** Undefined unless a majority has acknowledged that claim. */
const majorityFor = (snapshot: ClaimedInput, { epoch }: ClaimEntry): Claimed | undefined => {
  const { record, own, now } = snapshot;
  const list = record === undefined ? undefined : newestVoters(record);
  if (list === undefined) return undefined;
  const peerStatuses = clusterStatuses(snapshot.peers, snapshot.cluster, snapshot.incarnation);
  const epochOf = acknowledgedUnder(list, peerStatuses, own);
  const have = list.members.filter((voter) => epochOf(voter) === epoch);
  const needed = quorumOf(list.members.length);
  if (have.length < needed) return undefined;
  const lastProof = lastRenewalOf(have.map(instantOf(snapshot, peerStatuses)), needed, snapshot.listedSince);
  return { epoch, mono: now.mono, ...(lastProof === undefined ? {} : { lastProof }) };
};

/** Updates t_claim from a new reading. Undefined unless this instance holds the highest epoch, with a known majority. */
export const trackClaimed = (previous: Claimed | undefined, snapshot: ClaimedInput): Claimed | undefined => {
  const top = newestClaimOf(snapshot);
  if (top?.holder.instance !== snapshot.own.instance) return undefined;
  return previous?.epoch === top.epoch ? previous : majorityFor(snapshot, top);
};

/**
 * The same for the first claim after the active epoch that was seen with a majority, whoever holds it. Its `lastProof` bounds the
 * old primary's lease more tightly than a later claim's, which also counts the renewals of the claimants in between.
 */
export const trackFirstClaim = (
  previous: Claimed | undefined,
  snapshot: ClaimedInput,
): Claimed | undefined => {
  const active = (snapshot.record && lastActivated(snapshot.record)?.epoch) ?? 0;
  if (previous !== undefined && previous.epoch > active) return previous;
  const top = newestClaimOf(snapshot);
  return top !== undefined && top.epoch > active ? majorityFor(snapshot, top) : undefined;
};
