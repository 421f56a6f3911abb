/**
 * Chooses the delayed replica among the read replicas. Each decides for itself, by what the others publish. Two at once do no
 * harm, and the later one gives way. Pure.
 */
import { countedMembers } from '../../../cluster/members/digest.ts';
import { isReader } from '../../../cluster/readers.ts';
import { serverReport } from '../../../failover/role/server-report.ts';
import type { Member } from '../../../model/membership.ts';
import { peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Want } from '../../../model/want.ts';
import { note } from '../desired/steps.ts';
import { delayNote } from '../notes.ts';
import { isCaughtUp } from '../replication/desired/broken.ts';
import type { ReplicaContext } from '../replication/desired/context.ts';
import { configuredDelay, delayedSince, delayOf } from './delay.ts';

/** How long `/replica` fails before the delay begins, so that no router or load balancer still sends clients, ms. */
export const withdrawalMs = 30_000;

export const isDelayed = ({ input, facts, present }: ReplicaContext): boolean =>
  delayOf(input, facts, present.server) !== undefined;

const membersOf = ({ facts }: ReplicaContext): readonly Member[] => {
  const list = lastKnown(facts.members)?.value;
  return list === undefined ? [] : countedMembers(list);
};

const readersOf = (follow: ReplicaContext): readonly Member[] =>
  membersOf(follow).filter(({ id }) => isReader(follow.input.config, follow.facts, id));

const reportOf = ({ input, facts }: ReplicaContext, { id }: Member) =>
  serverReport.anyAge(peerStatus(facts, id), input.service);

/** A group that has shrunk to the number of voters needs this host as one. */
const mayBeDelayed = (follow: ReplicaContext): boolean => {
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

const staysDelayed = (follow: ReplicaContext, since: number): boolean => {
  const { input, facts, present } = follow;
  const isEarlier = (other: Member): boolean => {
    const theirs = reportOf(follow, other).delayedSince;
    return (
      theirs !== undefined && (theirs < since || (theirs === since && other.id > present.role.self.instance))
    );
  };
  const isSameData = delayNote(input.service).read(facts.state).server === present.marker.server;
  return isSameData && mayBeDelayed(follow) && !readersOf(follow).some(isEarlier);
};

/** The read replica with the highest id does, once no voter is missing and it has heard that no other is delayed. */
const becomesDelayed = (follow: ReplicaContext): boolean => {
  const { input, facts, present } = follow;
  if (!mayBeDelayed(follow)) return false;
  // The agent has lost its notes.
  if (present.server.replication?.delaySeconds !== undefined) return true;
  const [readers, voters] = [readersOf(follow), Number(input.config.cluster.expected)];
  const last = readers.at(-1);
  const others = readers.slice(0, -1).map((other) => reportOf(follow, other));
  return (
    last?.id === present.role.self.instance &&
    last.lifecycle === 'active' &&
    // In an instance refresh the group has more members than it wants.
    (lastKnown(facts.members)?.value.desired ?? 0) > voters &&
    membersOf(follow).length - readers.length >= voters &&
    others.every(({ dialect, delaySeconds }) => dialect !== undefined && delaySeconds === undefined) &&
    isCaughtUp(follow)
  );
};

/** The delay that replication is to have now, s. Undefined: the agent leaves it as it is. */
export const wantedDelay = (follow: ReplicaContext): number | undefined => {
  const { input, facts, present } = follow;
  if (!isDelayed(follow)) return undefined;
  const since = delayedSince(input, facts);
  if (since === undefined) return becomesDelayed(follow) ? configuredDelay(input) : 0;
  const { replication } = present.server;
  const isWithdrawing =
    replication?.delaySeconds === undefined && Math.abs(facts.at.wall - since) < withdrawalMs;
  return staysDelayed(follow, since) && !isWithdrawing ? configuredDelay(input) : 0;
};

/** Notes that this server becomes the delayed replica, or no longer is. These wants never wait. */
export const choiceWants = (follow: ReplicaContext): readonly Want[] => {
  const { stage, input, facts, present } = follow;
  const [delay, since] = [delayNote(input.service), delayedSince(input, facts)];
  if (since === undefined) {
    const notes = delay.write({ server: present.marker.server, since: facts.at.wall });
    return becomesDelayed(follow)
      ? [note(stage, 'delayed', { notes }, 'this server becomes the delayed replica')]
      : [];
  }
  return staysDelayed(follow, since) || present.server.replication?.delaySeconds !== undefined
    ? []
    : [note(stage, 'undelayed', { notes: delay.clear() }, 'this server is no longer the delayed replica')];
};
