/** The primary's next change of the in-sync set (the in-sync rule in docs/internals/protocol.md). Pure. */

import { isDeepStrictEqual } from 'node:util';
import { lastKnown } from '../../../model/reading.ts';
import type { Voter } from '../../../model/roles.ts';
import { lastActivated, sameHolder } from '../../record/epochs.ts';
import { newestVoters } from '../../record/voters/listed.ts';
import { everyVoter, type InSyncSet } from '../../terms/in-sync-set.ts';
import type { RoleInput } from '../../terms/types.ts';
import { isTerminated, peerOf } from '../../terms/voters.ts';
import { isPreparing } from '../announcement.ts';
import {
  type Context,
  canHelp,
  cannotAcknowledge,
  hasConfirmed,
  inSyncPatienceMs,
  isFit,
  isHandedOver,
  isOnMajority,
  isPassive,
  type PrimaryState,
  patienceFor,
} from './evidence.ts';
import { afterTransition, instancesOf, listsOf, type SetVoter, type Transition, votersIn } from './voters.ts';

/** By instance: since when it has not been fit, ms since boot. */
export type UnfitSince = { readonly [instance: string]: number };

export interface InSyncDecision {
  /** Absent if the set stays. */
  readonly next?: InSyncSet;
  readonly unfitSince: UnfitSince;
  /** The voters that the server has to keep out by now. */
  readonly toLock: readonly Voter[];
  /** The voters that are about to leave or to join. */
  readonly pending: readonly string[];
  /** When a patience ends, ms since boot. */
  readonly due?: number;
}

/** By instance, for the unfit voters that may still acknowledge: since when they are so, and when they are to be muted. */
type Unfit = ReadonlyMap<string, { readonly since: number; readonly due: number }>;

const unfitVoters = (context: Context, before: UnfitSince): Unfit => {
  const now = context.input.at.mono;
  return new Map(
    context.voters.flatMap(({ instance, state, isUnconfirmed }) => {
      const mayAcknowledge = state === 'in-sync' || isUnconfirmed;
      const patienceMs = patienceFor(context, instance);
      if (!mayAcknowledge || isFit(context, instance) || patienceMs === undefined) return [];
      const since = before[instance] ?? (instance === context.replaced ? now - inSyncPatienceMs.lost : now);
      return [[instance, { since, due: since + patienceMs }] as const];
    }),
  );
};

/** Commits must go on without the muted voters, so w others have to be fit. */
const mayShrink = (context: Context): boolean => {
  const { input, voters, acks } = context;
  const staying = voters.filter(({ instance, state }) => state === 'in-sync' && isFit(context, instance));
  return (input.local.open || isPreparing(input)) && staying.length >= acks;
};

/** In which direction the voters are to move. */
interface Aims {
  /** These are `in-sync`, and should not be. */
  readonly toMute: readonly string[];
  /** These are not `in-sync`, and should be. */
  readonly toReturn: readonly string[];
  /** Too few voters are fit, and these can acknowledge. */
  readonly helpers: readonly string[];
}

const aimsOf = (context: Context, unfit: Unfit): Aims => {
  const { input, voters, acks, replaced } = context;
  const isOverdue = (instance: string): boolean => (unfit.get(instance)?.due ?? Infinity) <= input.at.mono;
  // The lost primary is locked out while the replicas attach.
  const isEarly = (instance: string): boolean => instance === replaced && isPreparing(input);
  const toMute = voters.filter(
    ({ instance, state }) =>
      state === 'in-sync' && isOverdue(instance) && (mayShrink(context) || isEarly(instance)),
  );
  const usable = voters.filter(
    ({ instance, state }) =>
      isFit(context, instance) ||
      (state === 'in-sync' && !isOverdue(instance) && !isPassive(context, instance)),
  );
  const helpers = usable.length < acks ? instancesOf(voters).filter((one) => canHelp(context, one)) : [];
  const toReturn = voters.filter(
    ({ instance, state }) => state !== 'in-sync' && (isFit(context, instance) || helpers.includes(instance)),
  );
  return { toMute: instancesOf(toMute), toReturn: instancesOf(toReturn), helpers };
};

/** The set has one position, `needs`. So voters leave in rounds, and a round begins when the one before is over. */
const isRoundOpen = ({ voters }: Context, { toReturn }: Aims): boolean =>
  voters.some(({ instance, state }) => state === 'leaving' && !toReturn.includes(instance));

/** At most one for each version of the set, because the evidence is about the version before. */
const transitionOf = (context: Context, aims: Aims, voter: SetVoter): Transition | undefined => {
  const returns = aims.toReturn.includes(voter.instance);
  switch (voter.state) {
    case 'in-sync':
      return aims.toMute.includes(voter.instance) ? 'mute' : undefined;
    case 'muted':
      if (returns) return isOnMajority(context) ? 'admit' : undefined;
      return cannotAcknowledge(context, voter) && !isRoundOpen(context, aims) ? 'leave' : undefined;
    case 'leaving':
      if (returns) return 'recall';
      return isHandedOver(context) ? 'exclude' : undefined;
    case 'out':
      return returns ? 'recall' : undefined;
  }
};

/** It still has the number of the present version. */
const nextSet = (context: Context, aims: Aims): InSyncSet => {
  const { set, list, primary, acks } = context;
  let voters: readonly SetVoter[] = context.voters.map((voter) => ({
    ...voter,
    isUnconfirmed: voter.isUnconfirmed && !hasConfirmed(context, voter.instance),
  }));
  for (const voter of context.voters) {
    const transition = transitionOf(context, aims, voter);
    if (transition !== undefined) voters = afterTransition(voters, voter.instance, transition, acks);
  }
  const standsIn = ({ instance, state, isStandIn }: SetVoter): boolean =>
    (aims.helpers.includes(instance) && isPassive(context, instance)) || (isStandIn && state !== 'out');
  const lists = listsOf(voters.map((voter) => ({ ...voter, isStandIn: standsIn(voter) })));
  const needs = isRoundOpen(context, aims) ? set.needs : primary.position;
  return { ...set, ...lists, voters: list.number, needs: lists.leaving.length === 0 ? '' : needs };
};

/** When the primary locks an unconfirmed voter out, ms since boot. Undefined for one that is fit again. */
const lockDueOf = ({ input, primary }: Context, unfit: Unfit, voter: SetVoter): number | undefined => {
  const { instance, state } = voter;
  const muteDue = unfit.get(instance)?.due;
  const confirmingMs = peerOf(input, instance)?.status === undefined ? 0 : inSyncPatienceMs.confirming;
  const staysLocked = state === 'leaving' || state === 'out' || primary.shutOut.includes(instance);
  if (staysLocked && !isTerminated(input, instance)) return input.at.mono;
  return muteDue === undefined ? undefined : muteDue + confirmingMs;
};

const decide = (context: Context, before: UnfitSince): InSyncDecision => {
  const { input, set, voters, list } = context;
  const now = input.at.mono;
  const unfit = unfitVoters(context, before);
  const aims = aimsOf(context, unfit);
  const next = nextSet(context, aims);
  // Without an exception, the list of voters does not matter.
  const stays = isDeepStrictEqual(next, set.muted.length === 0 ? { ...set, voters: list.number } : set);

  const lockDues = new Map(
    voters.filter((one) => one.isUnconfirmed).map((one) => [one.instance, lockDueOf(context, unfit, one)]),
  );
  const toLock = list.members.filter(
    ({ instance }) => (lockDues.get(instance) ?? Infinity) <= now && !isTerminated(input, instance),
  );

  const inSync = instancesOf(voters.filter(({ state }) => state === 'in-sync'));
  const inDoubt = inSync.filter((instance) => unfit.has(instance));
  // Otherwise the primary is moving, and each note would delay that.
  const isTimed = input.local.open || isPreparing(input) || set.muted.length > 0;
  const muteDues =
    mayShrink(context) || set.muted.length > 0 ? inDoubt.map((one) => unfit.get(one)?.due) : [];
  const dues = [...muteDues, ...lockDues.values()]
    .filter((due) => due !== undefined)
    .filter((due) => due > now);
  const onTheWay = instancesOf(voters.filter(({ state }) => state === 'muted' || state === 'leaving'));
  return {
    ...(!stays && { next: { ...next, number: set.number + 1 } }),
    unfitSince: isTimed
      ? Object.fromEntries([...unfit].map(([instance, { since }]) => [instance, since]))
      : before,
    toLock,
    pending: [...new Set([...(dues.length > 0 ? inDoubt : []), ...onTheWay, ...aims.toReturn])],
    ...(dues.length > 0 && { due: Math.min(...dues) }),
  };
};

/** Undefined unless this server holds a lossless epoch, and its agent has acknowledged no later one. */
export const decideInSync = (
  input: RoleInput,
  primary: PrimaryState,
  unfitSince: UnfitSince,
): InSyncDecision | undefined => {
  const record = lastKnown(input.roles)?.value;
  const opened = record && lastActivated(record);
  const list = record && newestVoters(record);
  if (opened?.lossless === undefined || list === undefined || !sameHolder(opened.holder, input.self))
    return undefined;
  const noted = input.durability?.inSync?.set;
  if (input.acknowledged?.epoch !== opened.epoch || (noted?.epoch ?? 0) > opened.epoch) return undefined;
  const set = noted?.epoch === opened.epoch ? noted : everyVoter(opened.epoch, list.number);
  const replicas = list.members.map(({ instance }) => instance).filter((one) => one !== input.self.instance);
  const before = record?.writers.find(({ epoch }) => epoch === opened.epoch - 1);
  const isFailover = opened.lostAt !== undefined || opened.recoveryUid !== null;
  const replaced = isFailover && set.number === 0 ? before?.holder.instance : undefined;
  const voters = votersIn(set, replicas);
  return decide({ input, primary, list, set, voters, acks: opened.lossless.acks, replaced }, unfitSince);
};
