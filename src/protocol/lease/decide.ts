/**
 * Decides whether the primary may renew its lease, which needs a confirmation that no higher epoch exists (the lease rule in
 * docs/internals/protocol.md). Pure.
 */

import type { PeerAnswer, PeerStatus } from '../../model/peer.ts';
import type { RoleRecord, VotersEntry } from '../../model/roles.ts';
import { nameOfVoter, quorumOf } from '../record/digest.ts';
import { clusterStatuses, highestClaim, knownUnder } from '../record/epochs.ts';
import { whyUnreadable } from '../record/unreadable.ts';

export type RenewalResult =
  | { readonly kind: 'proved'; readonly because: string }
  /** A higher epoch exists, so the server is fenced at once. */
  | { readonly kind: 'higher'; readonly epoch: number; readonly because: string }
  /** `isWithheld`: it was granted, but nothing would enforce it. */
  | { readonly kind: 'none'; readonly because: string; readonly isWithheld?: true };

export interface VoterAnswers {
  /** The primary's own epoch. */
  readonly epoch: number;
  readonly self: string;
  readonly cluster: string;
  readonly incarnation: string;
  /** The newest list of voters that this host read. */
  readonly list: VotersEntry;
  /** What this host persisted in this incarnation. */
  readonly acknowledged: { readonly epoch: number; readonly voters: number } | undefined;
  /** The answers received since the renewal was requested. */
  readonly answers: readonly PeerAnswer[];
}

const above = (input: VoterAnswers, peerStatuses: readonly PeerStatus[]): RenewalResult | undefined => {
  const own = { name: 'this host', epoch: input.acknowledged?.epoch ?? 0 };
  const all = [own, ...peerStatuses.map((s) => ({ name: s.instance, epoch: s.acknowledged }))];
  const top = all.find(({ epoch }) => epoch > input.epoch);
  return top === undefined
    ? undefined
    : { kind: 'higher', epoch: top.epoch, because: `${top.name} has acknowledged epoch ${top.epoch}` };
};

/** Grants the renewal if a majority of the voters knows no higher epoch. No other majority can then have acknowledged one. */
export const renewalFromVoters = (input: VoterAnswers): RenewalResult => {
  const peerStatuses = clusterStatuses(input.answers, input.cluster, input.incarnation);
  const higher = above(input, peerStatuses);
  if (higher !== undefined) return higher;
  const { members, number } = input.list;
  const own = { instance: input.self, acknowledged: input.acknowledged };
  const known = knownUnder(input.list, peerStatuses, own);
  const agreeing = members.filter((voter) => known(voter) !== undefined);
  const needed = quorumOf(members.length);
  if (agreeing.length >= needed) {
    return { kind: 'proved', because: `${agreeing.length} of ${members.length} voters know no higher epoch` };
  }
  const unreachable = members.filter((v) => v.instance !== input.self && !agreeing.includes(v));
  const lacks = [
    `${agreeing.length} of ${members.length} voters of list ${number} answer, ${needed} are needed`,
    ...(unreachable.length === 0 ? [] : [`no answer from ${unreachable.map(nameOfVoter).join(', ')}`]),
    // For example after this agent lost its state, until it has read the record.
    ...(members.some((v) => v.instance === input.self && !agreeing.includes(v))
      ? ['this host itself has acknowledged no epoch under that list']
      : []),
  ];
  return { kind: 'none', because: lacks.join('; ') };
};

/**
 * Grants the renewal if the store has no higher epoch. `record` must have been read after the renewal was requested, and must
 * lack no entry from `epoch` on.
 */
export const renewalFromStore = (epoch: number, record: RoleRecord): RenewalResult => {
  const top = highestClaim(record)?.epoch ?? 0;
  if (top > epoch) return { kind: 'higher', epoch: top, because: `the role store has writer/${top}` };
  const [foreign] = record.foreign;
  if (foreign !== undefined) return { kind: 'none', because: whyUnreadable(record, [foreign]).because };
  return top === epoch
    ? { kind: 'proved', because: `writer/${epoch} is the highest in the role store` }
    : { kind: 'none', because: `the role store shows writer/${top}, which is older than ${epoch}` };
};
