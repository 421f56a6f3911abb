/**
 * t_claim (the claim rule in docs/roles.md): since when a majority of the voters is known to have acknowledged this host's claim.
 * Invariants: never earlier than the majority's last acknowledgement; kept while the epoch is the highest that anybody
 * here knows, because an acknowledgement is on disk and is not taken back by silence. In memory only, and pure.
 */
import { quorumOf } from '../../membership/digest.ts';
import { newestVoters } from '../../membership/listed.ts';
import type { PeerAnswer, PeerStatus } from '../../model/peer.ts';
import type { RoleRecord, Voter } from '../../model/roles.ts';
import type { Instant } from '../../model/time.ts';
import {
  type Acknowledger,
  acknowledgedUnder,
  highestKnown,
  highestWriter,
  kinOf,
} from '../record/epochs.ts';
import { defaultTerms } from './terms.ts';

export interface Claimed {
  readonly epoch: number;
  /** ms since boot. */
  readonly mono: number;
  /** Since then none of that majority has helped to prolong a lease of an older epoch, ms since boot. Absent: nobody knows. */
  readonly lastProof?: number;
}

export interface ClaimedLook {
  /** As last read; its entries never change. */
  readonly record: RoleRecord | undefined;
  readonly own: Acknowledger & {
    /** When it last proved a lease of an epoch below its acknowledged one, ms since boot. */
    readonly lastProof?: number;
  };
  /** When this agent first read the newest list of voters, ms since boot. */
  readonly listedSince?: number;
  readonly peers: readonly PeerAnswer[];
  readonly cluster: string;
  readonly incarnation: string;
  /** After the peers have answered. */
  readonly now: Instant;
}

/** On this host's clock; the other one may be slower. */
const instantOf =
  ({ own, now }: ClaimedLook, kin: readonly PeerStatus[]) =>
  ({ instance }: Voter): number | undefined => {
    if (instance === own.instance) return own.lastProof;
    const ageMs = kin.find((status) => status.instance === instance)?.lastProofMs;
    return ageMs === undefined ? undefined : Math.ceil(now.mono - ageMs * (1 - defaultTerms.drift));
  };

/**
 * A lease is prolonged by a majority, and one of it is among any majority that acknowledged the claim: that one answered before
 * it did so. So each such majority bounds all older leases by the last answer of its members. That holds for majorities of one
 * list and the next: what was proved under an older one was so before the newest was created.
 */
const lastProofOf = (
  instants: readonly (number | undefined)[],
  needed: number,
  listedSince: number | undefined,
): number | undefined => {
  const last = instants.filter((at) => at !== undefined).toSorted((a, b) => a - b)[needed - 1];
  return last === undefined || listedSince === undefined ? undefined : Math.max(last, listedSince);
};

/** One reading later. Undefined while the highest epoch is not this instance's, or a majority is not yet known. */
export const trackClaimed = (previous: Claimed | undefined, look: ClaimedLook): Claimed | undefined => {
  const { record, own, now } = look;
  const top = record === undefined ? undefined : highestWriter(record);
  const list = record === undefined ? undefined : newestVoters(record);
  if (record === undefined || top === undefined || list === undefined) return undefined;
  const kin = kinOf(look.peers, look.cluster, look.incarnation);
  const highest = highestKnown(record, own.acknowledged?.epoch ?? 0, kin);
  if (top.holder.instance !== own.instance || top.epoch !== highest) return undefined;
  if (previous?.epoch === top.epoch) return previous;
  const epochOf = acknowledgedUnder(list, kin, own);
  const have = list.members.filter((voter) => epochOf(voter) === top.epoch);
  const needed = quorumOf(list.members.length);
  if (have.length < needed) return undefined;
  const lastProof = lastProofOf(have.map(instantOf(look, kin)), needed, look.listedSince);
  return { epoch: top.epoch, mono: now.mono, ...(lastProof === undefined ? {} : { lastProof }) };
};
