/**
 * Evaluates the voters' reports: who has acknowledged an epoch, and whether they prove that no higher one exists (the claim
 * and lease rules). Pure.
 */

import { showDuration } from '../../lib/quantity.ts';
import type { Member } from '../../model/membership.ts';
import type { PeerAnswer, PeerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import { isFreshStatus, type Reporter } from '../../model/report.ts';
import type { ClaimEntry, Voter, VotersEntry } from '../../model/roles.ts';
import { isOutdatedAgent } from '../record/change-over.ts';
import { nameOfVoter, quorumOf } from '../record/digest.ts';
import { acknowledgedUnder, clusterStatuses, knownUnder } from '../record/epochs.ts';
import { freshServer, serverReport } from './server-report.ts';
import { type RoleInput, type WaitDecision, wait } from './types.ts';

/**
 * The primary's executed GTID set, as its agent reported it while the server was writable in this epoch. From then on the
 * primary receives no transactions from other servers. So any that a replica has beyond this set are errant, whichever agent
 * reported first (the rejoin rule in docs/internals/protocol.md). Undefined without such a report.
 */
export const executedWhileWritable = (
  peer: PeerAnswer | undefined,
  service: string,
  { epoch, holder }: ClaimEntry,
): string | undefined => {
  const { server, readOnly, executed } = serverReport.anyAge(peer?.status, service);
  const isOpen = server === holder.server && readOnly === false;
  return isOpen && peer?.status?.acknowledged === epoch ? executed : undefined;
};

/** The same for a repair, which may also rely on a primary that stays read-only to give a copy. That one receives nothing either. */
export const executedForRepair = (
  peer: PeerAnswer | undefined,
  service: string,
  top: ClaimEntry,
): string | undefined => {
  const { server, awaitsReplica, executed } = serverReport.anyAge(peer?.status, service);
  const isDonor = awaitsReplica && server === top.holder.server && peer?.status?.acknowledged === top.epoch;
  return isDonor ? executed : executedWhileWritable(peer, service, top);
};

export const isPassive = (input: RoleInput, instance: string): boolean =>
  (instance === input.self.instance ? input.local : freshServer(input, instance)).passive !== undefined;

export const hasOutdatedAgent = (input: RoleInput, instance: string): boolean =>
  isOutdatedAgent(lastKnown(input.roles)?.value, answerOf(input, instance)?.status);

/** What a voter's agent has published, however old. */
export const reportsOf = (input: RoleInput, instance: string): Reporter =>
  instance === input.self.instance
    ? { services: input.local.published ?? {} }
    : answerOf(input, instance)?.status;

export const isUnequipped = (input: RoleInput, instance: string): boolean =>
  instance === input.self.instance
    ? input.local.unequipped === true
    : freshServer(input, instance).lacks.length > 0;

/** The most that a successor may lag, s. Clients wait while it catches up, so a larger lag is waited out beforehand. */
export const successorLagSeconds = 10;

const answerOf = (input: Pick<RoleInput, 'peers'>, instance: string): PeerAnswer | undefined =>
  input.peers.find((p) => p.instance === instance);

/** A peer's answer about its server. A stale answer, from an agent that hangs or is busy, counts as no answer. */
export const peerOf = (input: Pick<RoleInput, 'peers'>, instance: string): PeerAnswer | undefined => {
  const answer = answerOf(input, instance);
  if (answer === undefined || isFreshStatus(answer.status)) return answer;
  const because = `its status is ${showDuration(answer.status?.ageMs ?? 0)} old: its agent hangs, or is busy`;
  return { instance, address: answer.address, because };
};

/**
 * The status of an agent of this cluster and incarnation that has read the record. It is valid at any age: what the agent
 * acknowledged or released for good is on its disk, and a hung agent acknowledges nothing new.
 */
export const recordStatusOf = (input: RoleInput, instance: string): PeerStatus | undefined =>
  clusterStatuses(input.peers, input.cluster, input.incarnation).find(
    (status) => status.instance === instance && status.record === 'read',
  );

/** Which epoch a voter acknowledged under that list, this host included. */
export const epochsUnder = (
  { peers, cluster, incarnation, self, acknowledged }: RoleInput,
  entry: VotersEntry,
): ((voter: Voter) => number | undefined) =>
  acknowledgedUnder(entry, clusterStatuses(peers, cluster, incarnation), {
    instance: self.instance,
    acknowledged,
  });

/** The wait for a majority of the voters to persist the epoch; undefined once it has. */
export const unacknowledged = (
  input: RoleInput,
  entry: VotersEntry,
  epoch: number,
): WaitDecision | undefined => {
  const epochOf = epochsUnder(input, entry);
  const silent = entry.members.filter((voter) => epochOf(voter) !== epoch);
  const acks = entry.members.length - silent.length;
  const needed = quorumOf(entry.members.length);
  if (acks >= needed) return undefined;
  return wait(
    `${needed} of ${entry.members.length} voters acknowledged writer/${epoch}`,
    silent.map(nameOfVoter),
    `${acks} have so far`,
  );
};

/**
 * If a majority of the voters, this agent included, answered and none knew a higher epoch: the instant before they were
 * asked. That is a proof, because a majority has persisted every valid claim.
 */
export const provedByVoters = (input: RoleInput, entry: VotersEntry, epoch: number): number | undefined => {
  const { peers, cluster, incarnation, self, acknowledged } = input;
  const own = { instance: self.instance, acknowledged };
  const reported = entry.members.map(knownUnder(entry, clusterStatuses(peers, cluster, incarnation), own));
  const enough = reported.filter((known) => known !== undefined).length >= quorumOf(entry.members.length);
  return enough && reported.every((known) => known === undefined || known <= epoch)
    ? input.peersAsked
    : undefined;
};

/**
 * The time of the proof that no epoch is above this one, the record's highest. A store with consistent reads proves that
 * itself. With SSM the voters must, because an entry may be missing from its answers for a long time (the record rule). Answers that
 * were kept from earlier requests never count.
 */
export const provedSince = (input: RoleInput, entry: VotersEntry, epoch: number): number | undefined => {
  const { roles, roleStore, confirmation } = input;
  if (roles.kind === 'known' && roleStore !== 'ssm') return roles.at.mono;
  const own = confirmation && { peers: confirmation.peers, peersAsked: confirmation.asked };
  return provedByVoters({ ...input, ...own }, entry, epoch);
};

export const isGone = (input: Pick<RoleInput, 'members'>, instance: string): boolean =>
  input.members.kind === 'known' &&
  input.members.value.members.some((m) => m.id === instance && m.lifecycle === 'gone');

const memberOf = (input: Pick<RoleInput, 'members'>, instance: string): Member | undefined =>
  input.members.kind === 'known' ? input.members.value.members.find((m) => m.id === instance) : undefined;

/** The Auto Scaling group is removing the instance. */
export const isLeaving = (input: Pick<RoleInput, 'members'>, instance: string): boolean =>
  memberOf(input, instance)?.lifecycle === 'leaving';

/**
 * No host waits for this instance: it is terminated, or the cloud has not known it for a long time. In the second case it may
 * still be running, and writable.
 */
export const isGivenUp = (input: Pick<RoleInput, 'members'>, instance: string): boolean =>
  memberOf(input, instance)?.machine === 'terminated';

/**
 * The cloud itself reports the instance terminated. Being absent from the group or unknown to the cloud is not enough: a
 * detached instance keeps running and may still be writable.
 */
export const isTerminated = (input: Pick<RoleInput, 'members'>, instance: string): boolean =>
  isGivenUp(input, instance) && memberOf(input, instance)?.forgottenSince === undefined;

/** Applies the test to every member with this address, because a replacement may have its predecessor's address. */
const everyAt =
  (is: typeof isTerminated) =>
  (input: Pick<RoleInput, 'members'>, address: string): boolean => {
    const members = input.members.kind === 'known' ? input.members.value.members : [];
    const there = members.filter((member) => member.address === address);
    return there.length > 0 && there.every((member) => is(input, member.id));
  };

export const isTerminatedAt = everyAt(isTerminated);
export const isGivenUpAt = everyAt(isGivenUp);

/**
 * The machine is terminated, or stopped according to a reading requested after `since` (monotonic ms). If it is started
 * again, its server boots read-only and its agent learns of every epoch that a majority had acknowledged by then.
 */
export const isOff = (input: Pick<RoleInput, 'members'>, instance: string, since: number): boolean =>
  isTerminated(input, instance) ||
  (input.members.kind === 'known' &&
    input.members.at.mono >= since &&
    memberOf(input, instance)?.machine === 'stopped');
