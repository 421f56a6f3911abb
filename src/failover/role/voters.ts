/**
 * Evaluates the voters' reports: who has acknowledged an epoch, and whether they prove that no higher one exists (the claim
 * and lease rules). Pure.
 */

import { nameOfVoter, quorumOf } from '../../cluster/members/digest.ts';
import { acknowledgedUnder, clusterStatuses, knownUnder } from '../../cluster/record/epochs.ts';
import { showDuration } from '../../lib/quantity.ts';
import type { JsonObject } from '../../model/json.ts';
import type { Member } from '../../model/membership.ts';
import type { PeerAnswer, PeerStatus } from '../../model/peer.ts';
import type { ClaimEntry, Voter, VotersEntry } from '../../model/roles.ts';
import { defaultTerms } from '../lease/terms.ts';
import { durabilityIn } from '../lossless/report.ts';
import { type RoleInput, type WaitDecision, wait } from './types.ts';

/** What a peer publishes for this service. It is JSON from another host, so every field's type is checked. */
export const publishedIn = (fields: JsonObject | undefined) => {
  const text = (name: string): string | undefined => {
    const value = fields?.[name];
    return typeof value === 'string' ? value : undefined;
  };
  const flag = (name: string): boolean | undefined => {
    const value = fields?.[name];
    return typeof value === 'boolean' ? value : undefined;
  };
  const names = (name: string): readonly string[] => {
    const value = fields?.[name];
    return Array.isArray(value) ? value.map(String) : [];
  };
  const { lagSeconds, delaySeconds, dataBytes, elects, port } = fields ?? {};
  return {
    dialect: text('dialect'),
    version: text('version'),
    replicatesFrom: text('replicatesFrom'),
    /** Absent where replication does not run. */
    lagSeconds: typeof lagSeconds === 'number' ? lagSeconds : undefined,
    /** The size of a copy of its data; absent until that is measured. */
    dataBytes: typeof dataBytes === 'number' ? dataBytes : undefined,
    blank: flag('blank'),
    adopted: flag('adopted') === true,
    /** The host has no server yet and an empty data directory, which is filled once there is a primary. */
    awaitsData: flag('awaitsData') === true,
    readOnly: flag('readOnly'),
    server: text('server'),
    executed: text('executed'),
    received: text('received'),
    durability: durabilityIn(fields),
    /** Absent: this agent takes no part in elections. */
    elects: (['first', 'backstop'] as const).find((one) => one === elects),
    port: typeof port === 'number' ? port : undefined,
    /** The server's unit does not run. */
    down: flag('down') === true,
    /** It is down, and has been started again. */
    starts: flag('starts') === true,
    /** The server has no connection left for its agent. */
    full: flag('full') === true,
    /** Its receiver is connected. */
    streams: flag('streams') === true,
    /** It is read-only, and an operator wants that. */
    held: flag('held') === true,
    /** It is read-only, and has the lease on which it would become writable. */
    leased: flag('leased') === true,
    /** Why it acknowledges no commit, and is promoted only by an operator. */
    passive: text('passive'),
    /** What the data or the primary has, and this server cannot offer. It is promoted only if no other can be. */
    lacks: names('lacks'),
    /** The settings whose effective values are not the primary's. */
    differs: names('differs'),
    /** How far it stays behind the primary on purpose. */
    delaySeconds: typeof delaySeconds === 'number' ? delaySeconds : undefined,
    /** It is an old primary that repairs itself. */
    rejoins: flag('rejoins') === true,
    /** The id of the switchover that this host has given up. */
    declined: text('declined'),
  };
};

export const publishedBy = (peer: PeerAnswer | undefined, service: string) =>
  publishedIn(peer?.status?.services[service]);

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
  const { server, readOnly, executed } = publishedBy(peer, service);
  const isOpen = server === holder.server && readOnly === false;
  return isOpen && peer?.status?.acknowledged === epoch ? executed : undefined;
};

/** Finds the service that has a primary: the one that publishes a server identity. */
export const serviceOf = ({ services }: Pick<PeerStatus, 'services'>): string | undefined =>
  Object.keys(services).find((name) => typeof services[name]?.['server'] === 'string');

/** What a host publishes about the server of that service. */
export const serverIn = (services: PeerStatus['services'] = {}) =>
  publishedIn(services[serviceOf({ services }) ?? '']);

export const isPassive = (input: RoleInput, instance: string): boolean =>
  (instance === input.self.instance ? input.local : publishedBy(peerOf(input, instance), input.service))
    .passive !== undefined;

export const isUnequipped = (input: RoleInput, instance: string): boolean =>
  instance === input.self.instance
    ? input.local.unequipped === true
    : publishedBy(peerOf(input, instance), input.service).lacks.length > 0;

/** The replication lag of a host's server, s. Infinite if its replication does not run. */
export const lagOf = (services: PeerStatus['services']): number => {
  const lag = services[serviceOf({ services }) ?? '']?.['lagSeconds'];
  return typeof lag === 'number' ? lag : Number.POSITIVE_INFINITY;
};

/** The most that a successor may lag, s. Clients wait while it catches up, so a larger lag is waited out beforehand. */
export const successorLagSeconds = 10;

/**
 * The age at which an agent's report about its server is ignored: L + W + F + M, ms (the lease rule). Had the agent been dead
 * that long, its server would be fenced by now. A hung agent's report counts as no answer.
 */
export const staleAfterMs =
  defaultTerms.leaseMs + defaultTerms.noticeMs + defaultTerms.closeMs + defaultTerms.marginMs;

const answerOf = (input: Pick<RoleInput, 'peers'>, instance: string): PeerAnswer | undefined =>
  input.peers.find((p) => p.instance === instance);

/** A peer's answer about its server. A stale answer, from an agent that hangs or is busy, counts as no answer. */
export const peerOf = (input: Pick<RoleInput, 'peers'>, instance: string): PeerAnswer | undefined => {
  const answer = answerOf(input, instance);
  const ageMs = answer?.status?.ageMs ?? 0;
  if (answer === undefined || ageMs <= staleAfterMs) return answer;
  const because = `its status is ${showDuration(ageMs)} old: its agent hangs, or is busy`;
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
 * itself. With SSM the voters must, because an entry may be missing from its answers for a long time (the record rule).
 */
export const provedSince = (input: RoleInput, entry: VotersEntry, epoch: number): number | undefined =>
  input.roles.kind === 'known' && input.roleStore !== 'ssm'
    ? input.roles.at.mono
    : provedByVoters(input, entry, epoch);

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
