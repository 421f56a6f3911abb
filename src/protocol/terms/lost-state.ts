/**
 * When an agent that has lost its state may vote again (the lost-state rule in docs/internals/protocol.md). What it had promised, it had
 * promised together with other voters, so it asks those. Pure.
 */

import type { RoleRecord, Voter, VotersEntry } from '../../model/roles.ts';
import { nameOfVoter, quorumOf } from '../record/digest.ts';
import { clusterStatuses, highestClaim } from '../record/epochs.ts';
import { newestVoters } from '../record/voters/listed.ts';
import { type RoleInput, type WaitDecision, wait } from './types.ts';
import { isGone, isOff } from './voters.ts';

export type LostStateInput = Pick<
  RoleInput,
  'cluster' | 'incarnation' | 'peers' | 'members' | 'roleStore' | 'hasNoState'
> & { readonly self: Pick<RoleInput['self'], 'instance'> };

/** What another voter can tell: it has its state, has lost it too, or does not answer. */
export type Memory = 'remembers' | 'forgot' | 'silent';

/**
 * The silent voters that this one has to wait for. There are none once every majority with this voter has another member that
 * remembers, or once all have answered, because nobody can then know more.
 */
export const awaitedVoters = (
  { members }: VotersEntry,
  self: string,
  memoryOf: (instance: string) => Memory,
): readonly Voter[] => {
  const others = members.filter(({ instance }) => instance !== self);
  const unheard = others.filter(({ instance }) => memoryOf(instance) !== 'remembers');
  const couldBeMajority = unheard.length + 1 >= quorumOf(members.length);
  return couldBeMajority ? unheard.filter(({ instance }) => memoryOf(instance) === 'silent') : [];
};

/** A new member acknowledges before it is listed, and the first voters read the record before it has a claim. */
export const hasLostState = ({ hasNoState, self }: LostStateInput, record: RoleRecord): boolean =>
  hasNoState === true &&
  highestClaim(record) !== undefined &&
  (newestVoters(record)?.members ?? []).some(({ instance }) => instance === self.instance);

/** Undefined if the agent may vote. SSM may not show an epoch that it had acknowledged; any other store does. */
export const untilVotersAnswer = (input: LostStateInput, record: RoleRecord): WaitDecision | undefined => {
  const list = newestVoters(record);
  if (input.roleStore !== 'ssm' || list === undefined || !hasLostState(input, record)) return undefined;
  const statuses = clusterStatuses(input.peers, input.cluster, input.incarnation);
  const awaited = awaitedVoters(list, input.self.instance, (instance) => {
    // No answer will come, and its server takes no writes.
    if (isOff(input, instance, 0) || isGone(input, instance)) return 'remembers';
    const status = statuses.find((one) => one.instance === instance);
    if (status === undefined) return 'silent';
    return status.voters > 0 ? 'remembers' : 'forgot';
  });
  return awaited.length === 0
    ? undefined
    : wait(
        'the other voters have answered, or their instances are stopped or terminated',
        awaited.map(nameOfVoter),
        'this agent has lost its state, and they may know a newer epoch that it had acknowledged',
      );
};
