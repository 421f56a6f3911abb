/**
 * Chooses the delayed replica among the read replicas. Each decides for itself, by what the others publish. Two at once do no
 * harm, and the later one gives way. Pure.
 */

import type { BaseFacts, ProfileInput } from '../../../engine/profile/profile.ts';
import type { Member } from '../../../model/membership.ts';
import { peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Holder } from '../../../model/roles.ts';
import type { Want } from '../../../model/want.ts';
import { countedMembers } from '../../../protocol/record/digest.ts';
import { isReader } from '../../../protocol/record/readers.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { configuredDelay, delayedSince, delayNote, delayOf } from './delay.ts';
import { note } from './steps.ts';

/** A replica that follows the primary. */
export interface Follower {
  readonly stage: string;
  readonly input: Pick<ProfileInput<unknown>, 'service' | 'config'>;
  readonly facts: BaseFacts;
  readonly self: Holder;
  /** The delay that its server has, s. */
  readonly inForce: number | undefined;
  readonly isCaughtUp: boolean;
}

/** How long `/replica` fails before the delay begins, so that no router or load balancer still sends clients, ms. */
export const withdrawalMs = 30_000;

export const isDelayed = ({ input, facts, inForce }: Follower): boolean =>
  delayOf(input, facts, inForce) !== undefined;

const membersOf = ({ facts }: Follower): readonly Member[] => {
  const list = lastKnown(facts.members)?.value;
  return list === undefined ? [] : countedMembers(list);
};

const readersOf = (follow: Follower): readonly Member[] =>
  membersOf(follow).filter(({ id }) => isReader(follow.input.config, follow.facts, id));

const reportOf = ({ input, facts }: Follower, { id }: Member) =>
  serverReport.anyAge(peerStatus(facts, id), input.service);

/** A group that has shrunk to the number of voters needs this host as one. */
const mayBeDelayed = (follow: Follower): boolean => {
  const { input, facts } = follow;
  const size = Math.max(
    lastKnown(facts.members)?.value.desired ?? Number.POSITIVE_INFINITY,
    membersOf(follow).length,
  );
  return (
    configuredDelay(input) > 0 &&
    isReader(input.config, facts) &&
    size > Number(input.config.cluster.expected)
  );
};

const staysDelayed = (follow: Follower, since: number): boolean => {
  const { input, facts } = follow;
  const isEarlier = (other: Member): boolean => {
    const theirs = reportOf(follow, other).delayedSince;
    return theirs !== undefined && (theirs < since || (theirs === since && other.id > follow.self.instance));
  };
  const isSameData = delayNote(input.service).read(facts.state).server === follow.self.server;
  return isSameData && mayBeDelayed(follow) && !readersOf(follow).some(isEarlier);
};

/** The read replica with the highest id does, once no voter is missing and it has heard that no other is delayed. */
const becomesDelayed = (follow: Follower): boolean => {
  const { input, facts } = follow;
  if (!mayBeDelayed(follow)) return false;
  // The agent has lost its notes.
  if (follow.inForce !== undefined) return true;
  const readers = readersOf(follow);
  const voters = Number(input.config.cluster.expected);
  const last = readers.at(-1);
  const others = readers.slice(0, -1).map((other) => reportOf(follow, other));
  return (
    last?.id === follow.self.instance &&
    last.lifecycle === 'active' &&
    // In an instance refresh the group has more members than it wants.
    (lastKnown(facts.members)?.value.desired ?? 0) > voters &&
    membersOf(follow).length - readers.length >= voters &&
    others.every(({ dialect, delaySeconds }) => dialect !== undefined && delaySeconds === undefined) &&
    follow.isCaughtUp
  );
};

/** The delay that replication is to have now, s. Undefined: the agent leaves it as it is. */
export const wantedDelay = (follow: Follower): number | undefined => {
  const { input, facts } = follow;
  if (!isDelayed(follow)) return undefined;
  const since = delayedSince(input, facts);
  if (since === undefined) return becomesDelayed(follow) ? configuredDelay(input) : 0;
  const isWithdrawing = follow.inForce === undefined && Math.abs(facts.at.wall - since) < withdrawalMs;
  return staysDelayed(follow, since) && !isWithdrawing ? configuredDelay(input) : 0;
};

/** Notes that this server becomes the delayed replica, or no longer is. These wants never wait. */
export const choiceWants = (follow: Follower): readonly Want[] => {
  const { stage, input, facts } = follow;
  const delay = delayNote(input.service);
  const since = delayedSince(input, facts);
  if (since === undefined) {
    const notes = delay.write({ server: follow.self.server, since: facts.at.wall });
    return becomesDelayed(follow)
      ? [note(stage, 'delayed', { notes }, 'this server becomes the delayed replica')]
      : [];
  }
  return staysDelayed(follow, since) || follow.inForce !== undefined
    ? []
    : [note(stage, 'undelayed', { notes: delay.clear() }, 'this server is no longer the delayed replica')];
};
