/** Decides whether the cluster can spare a database host that is leaving (docs/internals/protocol.md, members and voters). Pure. */

import type { HookCondition } from '../../cluster/lifecycle/hook-wait.ts';
import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Voter } from '../../model/roles.ts';
import { pauseInForce } from '../../model/state.ts';
import { nameOfVoter } from '../../protocol/record/digest.ts';
import { activationOf, highestClaim, lastActivated } from '../../protocol/record/epochs.ts';
import { clusterPause } from '../../protocol/record/pause.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';

/** The group's desired size is 0, so no host will need the data. */
const isGivenUp = ({ members }: Pick<Facts, 'members'>): boolean => lastKnown(members)?.value.desired === 0;

/** A warning for a group that was scaled in. No replacement comes, so too few hosts may be left to remove this vote. */
const smallerGroup = ({ members }: Pick<Facts, 'members'>, voters: readonly Voter[]): string => {
  const desired = lastKnown(members)?.value.desired ?? voters.length;
  if (desired >= voters.length) return '';
  return (
    `; the group wants ${desired} and has ${voters.length} voters: if this persists, restore its former size ` +
    'before the lifecycle hook times out and this voter is terminated, which may cost the majority'
  );
};

/** This host's server has transactions, or data that was adopted or restored from a backup. */
const hasData = ({ published }: Pick<Facts, 'published'>): boolean =>
  serverReport.ofEach(published).some(({ blank, adopted }) => blank === false || adopted);

/** No vote is removed before there is a primary. A host without data is not needed for the first one, so it may go. */
const beforeFirst = (
  facts: Pick<Facts, 'published'>,
  others: readonly string[],
): HookCondition | undefined =>
  hasData(facts)
    ? {
        until: 'another host takes the writes',
        for: others,
        because: 'the cluster has no primary yet, and this host has data that no other may have',
      }
    : undefined;

/**
 * What must happen before this host may be terminated. The raft leader's agent removes votes one host at a time, and a host
 * goes only once the record has a list without it. So hosts that leave together cannot count on each other.
 */
export const terminationCondition = (
  facts: Pick<Facts, 'members' | 'roles' | 'published'>,
  { instance }: { readonly instance: string },
): HookCondition | undefined => {
  if (isGivenUp(facts)) return undefined;
  const record = lastKnown(facts.roles)?.value;
  const isBegun = record !== undefined && lastActivated(record) !== undefined;
  if (record === undefined || (!isBegun && facts.roles.kind === 'unknown'))
    return {
      until: 'the role store is read',
      for: ['the role store'],
      because: 'the list of voters is not known',
    };
  const voters = newestVoters(record)?.members ?? [];
  if (!voters.some((voter) => voter.instance === instance)) return undefined;
  const others = voters.filter((voter) => voter.instance !== instance).map(nameOfVoter);
  if (highestClaim(record)?.holder.instance === instance)
    return {
      until: 'another host takes the writes',
      for: others,
      because:
        'this host is the primary and will switch over by itself; agent switchover shows what blocks that',
    };
  if (!isBegun) return beforeFirst(facts, others);
  return {
    until: 'this host has no vote any more',
    for: others,
    because: `the coordinating agent removes the vote once enough other hosts have the data${smallerGroup(facts, voters)}`,
  };
};

type Seen = Pick<Facts, 'at' | 'identity' | 'members' | 'roles' | 'state'>;

/** The active epoch of this host, if its agent may switch over unasked. It may not during a pause. */
export const movableEpoch = (facts: Seen): number | undefined => {
  const { at, identity, roles, state } = facts;
  if (roles.kind === 'unknown' || isGivenUp(facts)) return undefined;
  const top = highestClaim(roles.value);
  if (top === undefined || top.holder.instance !== lastKnown(identity)?.value.instance) return undefined;
  const isPaused = pauseInForce(state.pause, at) !== undefined || clusterPause(roles, at) !== undefined;
  return isPaused || activationOf(roles.value, top.epoch) === undefined ? undefined : top.epoch;
};

/**
 * Why this primary should switch over now; undefined if it should not, or during a pause. A load balancer sends no new
 * clients to a leaving primary, so the switchover does not wait until its connections have drained.
 */
export const whyPrimaryLeaves = (facts: Seen): string | undefined => {
  const { identity, members } = facts;
  if (members.kind === 'unknown' || movableEpoch(facts) === undefined) return undefined;
  const member = members.value.members.find(({ id }) => id === lastKnown(identity)?.value.instance);
  return member?.held || member?.draining || member?.retained
    ? `this host leaves the group (${member.because}) and is the primary`
    : undefined;
};
