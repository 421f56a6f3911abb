/** Whether the cluster can do without a host of its servers that the group takes away (docs/roles.md, members and voters). Pure. */
import { nameOfVoter } from '../../membership/digest.ts';
import type { Open } from '../../membership/hook-wait.ts';
import { newestVoters } from '../../membership/listed.ts';
import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Voter } from '../../model/roles.ts';
import { pauseInForce } from '../../model/state.ts';
import { highestWriter, lastOpened, openedOf } from '../record/epochs.ts';
import { clusterPause } from '../recovery/pause.ts';

/** Nobody will need the data: the group wants no members any more. */
const isGivenUp = ({ members }: Pick<Facts, 'members'>): boolean => lastKnown(members)?.value.desired === 0;

/** Nobody comes to a group that was made smaller, so too few may be left for that. */
const smallerGroup = ({ members }: Pick<Facts, 'members'>, voters: readonly Voter[]): string => {
  const desired = lastKnown(members)?.value.desired ?? voters.length;
  if (desired >= voters.length) return '';
  return (
    `; the group wants ${desired} and has ${voters.length} voters: should this last, give it its former size again ` +
    "before the hook's time-out takes this host away with its vote, which may cost the majority"
  );
};

/** Its server has transactions, or data that was there before the agent or came from a backup. */
const hasData = ({ published = {} }: Pick<Facts, 'published'>): boolean =>
  Object.values(published).some(({ blank, adopted }) => blank === false || adopted === true);

/** Nobody takes its vote before there is a writer, and who has nothing is not needed for one. */
const beforeFirst = (facts: Pick<Facts, 'published'>, others: readonly string[]): Open | undefined =>
  hasData(facts)
    ? {
        until: 'another host takes the writes',
        for: others,
        because: 'the cluster has no writer yet, and this host has data that no other may have',
      }
    : undefined;

/**
 * What has to come before it may go. Its vote is taken from it by the agent beside raft's leader, one host at a time, and the
 * list without it stands in the record: of hosts that leave at once none can count on another that goes as well.
 */
export const voteOpen = (
  facts: Pick<Facts, 'members' | 'roles' | 'published'>,
  { instance }: { readonly instance: string },
): Open | undefined => {
  if (isGivenUp(facts)) return undefined;
  const record = lastKnown(facts.roles)?.value;
  const isBegun = record !== undefined && lastOpened(record) !== undefined;
  if (record === undefined || (!isBegun && facts.roles.kind === 'unknown'))
    return {
      until: 'the role store is read',
      for: ['the role store'],
      because: 'it is not known who votes',
    };
  const voters = newestVoters(record)?.members ?? [];
  if (!voters.some((voter) => voter.instance === instance)) return undefined;
  const others = voters.filter((voter) => voter.instance !== instance).map(nameOfVoter);
  if (highestWriter(record)?.holder.instance === instance)
    return {
      until: 'another host takes the writes',
      for: others,
      because: 'this host has them, and moves them by itself; agent switchover says what speaks against it',
    };
  if (!isBegun) return beforeFirst(facts, others);
  return {
    until: 'this host has no vote any more',
    for: others,
    because: `the agent beside raft's leader takes it once enough others have the data${smallerGroup(facts, voters)}`,
  };
};

/**
 * Why this host moves the writes away now; undefined where it does not. What a person has paused stays where it is. A load balancer
 * sends a leaving writer no new clients, so the writes do not wait until it has let go of the last one.
 */
export const leavesWithWrites = (
  facts: Pick<Facts, 'at' | 'identity' | 'members' | 'roles' | 'state'>,
): string | undefined => {
  const { at, identity, members, roles, state } = facts;
  const self = lastKnown(identity)?.value.instance;
  if (members.kind === 'unknown' || roles.kind === 'unknown' || isGivenUp(facts)) return undefined;
  const member = members.value.members.find(({ id }) => id === self);
  const top = highestWriter(roles.value);
  const isLeaving = member?.held === true || member?.draining === true;
  if (!isLeaving || top === undefined || top.holder.instance !== self) return undefined;
  const isPaused = pauseInForce(state.pause, at) !== undefined || clusterPause(roles, at) !== undefined;
  if (isPaused || openedOf(roles.value, top.epoch) === undefined) return undefined;
  return `this host leaves the group (${member.because}) and has the writes`;
};
