/**
 * Decides whether an operator who says that the primary is gone may promote this host, and makes the claim (the claim rule in
 * docs/internals/protocol.md). The usual steps follow: a majority's acknowledgement, the fence wait, the activation. Pure.
 */

import { showDuration } from '../../../lib/quantity.ts';
import type { Lacked, PromotionDecision, PromotionRequest } from '../../../model/promotion.ts';
import type { Voter } from '../../../model/roles.ts';
import type { Objection } from '../../../model/switchover.ts';
import { arbiter } from '../../arbiter/rules.ts';
import { nameOfVoter, quorumOf } from '../../record/digest.ts';
import { highestClaim, lastActivated, sameHolder } from '../../record/epochs.ts';
import { addressOf } from '../../terms/address.ts';
import type { RoleDecision, RoleInput } from '../../terms/types.ts';
import { doubtOf } from '../acknowledge.ts';
import { claimOf, unapplied } from '../claim/claimant.ts';
import { leasesOver } from '../fence-wait.ts';
import { lackedText, unprovable, wasLossless } from './acknowledged.ts';
import { nameOfHolder, notGone, type PromotionSnapshot, proofOf, rivalsOf } from './gone.ts';
import { lackedOf, lacking, ownState, quorum, recoveries, unreportedVoters } from './objections.ts';

const refuse = (...reasons: readonly Objection[]): PromotionDecision => ({ kind: 'refuse', reasons });

const selfOf = ({ self }: RoleInput): Voter => ({ instance: self.instance, address: self.address });

const elsewhere = ({ self }: RoleInput, target: string | undefined): readonly Objection[] =>
  target === undefined || target === self.instance || target === self.address
    ? []
    : [
        {
          because: `${target} is not this host, which is ${nameOfVoter(self)}`,
          remedy: `run it on ${target}: an agent can promote only its own server`,
        },
      ];

const fenceOf = (snapshot: PromotionSnapshot): string => {
  const { input } = snapshot;
  const rivals = rivalsOf(snapshot);
  const unproved = rivals.filter((rival) => proofOf(input, rival) === undefined);
  if (unproved.length === 0) {
    const proofs = rivals.map((rival) => `${nameOfHolder(input, rival)} ${proofOf(input, rival)}`);
    return `no lease is waited for: ${proofs.join('; ') || 'no other server held an epoch'}`;
  }
  const names = unproved.map((rival) => nameOfHolder(input, rival)).join(', ');
  return `nothing proves that ${names} is gone: the promotion waits ${showDuration(leasesOver(input, unproved, 0))} after that acknowledgement, until its lease has expired`;
};

const sentencesOf = (snapshot: PromotionSnapshot, lacked: readonly Lacked[]): readonly string[] => {
  const { input, record, entry, top } = snapshot;
  const self = nameOfVoter(selfOf(input));
  const rivals = rivalsOf(snapshot);
  const lost = rivals.map((rival) => nameOfHolder(input, rival));
  const unreachable = unreportedVoters(snapshot).filter((v) =>
    rivals.every(({ holder }) => holder.instance !== v.instance),
  );
  return [
    `${self} applies what it received, and its agent claims epoch ${top.epoch + 1}, which ${quorumOf(entry.members.length)} of ${entry.members.length} voters have to acknowledge`,
    fenceOf(snapshot),
    `${self} becomes writable: /primary is 200 there, and the other servers replicate from it`,
    ...(lost.length === 0 || wasLossless(record)
      ? []
      : [`commits that ${lost.join(', ')} acknowledged and no replica received are lost`]),
    ...(wasLossless(record) && lacked.length === 0
      ? [
          'no acknowledged commit is lost: the server becomes writable only once it has all that the replicas received',
        ]
      : []),
    ...unreachable.map(
      (v) =>
        `${nameOfVoter(v)} does not report its position: transactions that only it has are refused as errant when it returns`,
    ),
    ...lacked.map((one) => `GIVEN UP for good: ${lackedText(one)}`),
  ];
};

/** Returns all objections to the promotion, or its plan if there are none. */
const evaluate = (snapshot: PromotionSnapshot, { target, givesUp }: PromotionRequest): PromotionDecision => {
  const { input, top } = snapshot;
  const lacked = lackedOf(snapshot);
  const kept = lacked.filter(({ set }) => givesUp !== 'all' && !givesUp.includes(set));
  const reasons = [
    ...elsewhere(input, target),
    ...notGone(snapshot),
    ...quorum(snapshot),
    ...recoveries(snapshot),
    ...ownState(snapshot),
    ...lacking(kept),
  ];
  if (reasons.length > 0) return { kind: 'refuse', reasons };
  return {
    kind: 'plan',
    epoch: top.epoch + 1,
    from: rivalsOf(snapshot).map(({ holder: { instance } }) => ({
      instance,
      address: addressOf(input, instance) ?? '',
    })),
    to: selfOf(input),
    givesUp: lacked,
    sentences: sentencesOf(snapshot, lacked),
  };
};

/** Checks that the record and the voters allow a decision at all, then evaluates the promotion. */
export const decidePromotion = (input: RoleInput, request: PromotionRequest): PromotionDecision => {
  const { roles, voters } = input;
  const remedy = 'agent doctor says why';
  if (roles.kind === 'unknown')
    return { kind: 'unknown', because: `the role store: ${roles.because}`, remedy };
  const record = roles.value;
  const doubt = doubtOf(input, record);
  if (doubt?.kind === 'refuse') return refuse({ because: doubt.because, remedy: doubt.remedy });
  if (doubt !== undefined)
    return { kind: 'unknown', because: `${doubt.until}: ${doubt.because}`, remedy: 'try again in a moment' };
  const top = highestClaim(record);
  if (top === undefined || lastActivated(record) === undefined)
    return refuse({
      because: 'the cluster has never had a primary',
      remedy: 'wait until the cluster is formed: agent status',
    });
  // A claim that can no longer be proved does not go on by itself.
  const isHeld = top.unproved !== undefined || unprovable(input, record).length === 0;
  if (sameHolder(top.holder, input.self) && isHeld)
    return { kind: 'held', epoch: top.epoch, to: selfOf(input) };
  if (voters.kind !== 'agreed')
    return refuse({
      because: `this host is not a voter: ${voters.because}`,
      remedy: 'promote one of the voters',
    });
  return evaluate({ input, record, entry: voters.entry, top }, request);
};

/** Stops the receiver. Draining notes that the agent stopped the receiver, so that it starts it again if the order is dropped. */
const stopReceiving = ({ input, record }: PromotionSnapshot, because: string): RoleDecision | undefined => {
  const { local, durability } = input;
  const epoch = lastActivated(record)?.epoch;
  return epoch === undefined || durability === undefined || local.open || local.receives !== true
    ? undefined
    : { kind: 'drain', step: 'stop', epoch, because };
};

/**
 * Acts on an operator's pending order if there is still no objection in this pass. Otherwise returns undefined, and the code
 * that keeps the order drops it.
 */
export const decideOrdered = (snapshot: PromotionSnapshot): RoleDecision | undefined => {
  const { input, record, entry, top } = snapshot;
  const order = input.promotion;
  if (order?.epoch !== top.epoch) return undefined;
  const plan = evaluate(snapshot, { givesUp: order.givesUp });
  if (plan.kind !== 'plan') return undefined;
  const because = 'an operator promotes this server: the primary is gone';
  const gone = plan.givesUp.map(({ gtids, whose }) => `${gtids}, which ${whose}`);
  const reason = ['promote', ...(gone.length === 0 ? [] : [`gives up ${gone.join('; ')}`])].join(', ');
  return (
    stopReceiving(snapshot, because) ??
    unapplied(input, because) ??
    arbiter.untilAsked(input) ??
    claimOf(input, record, entry, top, { recoveryUid: null, reason, because, givesUp: gone.length > 0 })
  );
};
