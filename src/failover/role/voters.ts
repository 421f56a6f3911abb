/**
 * What the voters' agents say: who acknowledged an epoch, and the proof that none knows a higher one (the claim and lease
 * rules). Pure.
 */
import { showDuration } from '../../lib/quantity.ts';
import { nameOfVoter, quorumOf } from '../../membership/digest.ts';
import type { Member } from '../../model/membership.ts';
import type { PeerAnswer, PeerStatus } from '../../model/peer.ts';
import type { Voter, VotersEntry, WriterEntry } from '../../model/roles.ts';
import { defaultTerms } from '../lease/terms.ts';
import { acknowledgedUnder, kinOf, knownUnder } from '../record/epochs.ts';
import { type RoleInput, type WaitDecision, wait } from './types.ts';

/** What the other profile of the same name publishes (JSON from another host: nothing is taken for granted). */
export const publishedBy = (peer: PeerAnswer | undefined, service: string) => {
  const fields = peer?.status?.services[service];
  const text = (name: string): string | undefined => {
    const value = fields?.[name];
    return typeof value === 'string' ? value : undefined;
  };
  const flag = (name: string): boolean | undefined => {
    const value = fields?.[name];
    return typeof value === 'boolean' ? value : undefined;
  };
  const { lagSeconds, dataBytes } = fields ?? {};
  return {
    dialect: text('dialect'),
    version: text('version'),
    replicatesFrom: text('replicatesFrom'),
    /** Absent where replication does not run. */
    lagSeconds: typeof lagSeconds === 'number' ? lagSeconds : undefined,
    /** What a copy of it takes; absent until that is measured. */
    dataBytes: typeof dataBytes === 'number' ? dataBytes : undefined,
    blank: flag('blank'),
    adopted: flag('adopted') === true,
    /** It has no server yet, and an empty data directory: that is filled once there is a writer. */
    awaitsData: flag('awaitsData') === true,
    readOnly: flag('readOnly'),
    server: text('server'),
    executed: text('executed'),
    received: text('received'),
  };
};

/**
 * What the writer executed, as its agent told it of the server that is open in this epoch: from then on it gets nothing any
 * more that others made. So it does not matter whether a replica told before or after it, what that has of others and this
 * has not is errant (the rejoin rule in docs/roles.md). Undefined where the agent does not tell of such a server.
 */
export const executedOpen = (
  peer: PeerAnswer | undefined,
  service: string,
  { epoch, holder }: WriterEntry,
): string | undefined => {
  const { server, readOnly, executed } = publishedBy(peer, service);
  const isOpen = server === holder.server && readOnly === false;
  return isOpen && peer?.status?.acknowledged === epoch ? executed : undefined;
};

/** A service with a writer tells its server's identity. */
export const serviceOf = ({ services }: Pick<PeerStatus, 'services'>): string | undefined =>
  Object.keys(services).find((name) => typeof services[name]?.['server'] === 'string');

/** How far a host's server is behind the one that it follows, s; infinite where its replication does not run. */
export const lagOf = (services: PeerStatus['services']): number => {
  const lag = services[serviceOf({ services }) ?? '']?.['lagSeconds'];
  return typeof lag === 'number' ? lag : Number.POSITIVE_INFINITY;
};

/** What a successor is behind is what clients wait for: more is waited for before, not in between; s. */
export const successorLagSeconds = 10;

/**
 * L + W + F + M, ms (the lease rule): had its agent been dead for so long and not hung, its server would be closed by now. What a
 * hung agent tells of its server is worth no more than that silence.
 */
export const staleAfterMs =
  defaultTerms.leaseMs + defaultTerms.noticeMs + defaultTerms.closeMs + defaultTerms.marginMs;

const answerOf = (input: RoleInput, instance: string): PeerAnswer | undefined =>
  input.peers.find((p) => p.instance === instance);

/** What an agent tells of its server: silence where its loop does not come round any more. */
export const peerOf = (input: RoleInput, instance: string): PeerAnswer | undefined => {
  const answer = answerOf(input, instance);
  const ageMs = answer?.status?.ageMs ?? 0;
  if (answer === undefined || ageMs <= staleAfterMs) return answer;
  const because = `what it tells is ${showDuration(ageMs)} old: its agent hangs, or is busy`;
  return { instance, address: answer.address, because };
};

/**
 * What an agent of this cluster in this incarnation answered that has read the record; the others know nothing. At any
 * age: what it acknowledged or closed for good is on its disk, and a hung agent acknowledges nothing else.
 */
export const wordOf = (input: RoleInput, instance: string): PeerStatus | undefined =>
  kinOf(input.peers, input.cluster, input.incarnation).find(
    (status) => status.instance === instance && status.record === 'read',
  );

/** Which epoch a voter acknowledged under that list, this host included. */
export const epochsUnder = (
  { peers, cluster, incarnation, self, acknowledged }: RoleInput,
  entry: VotersEntry,
): ((voter: Voter) => number | undefined) =>
  acknowledgedUnder(entry, kinOf(peers, cluster, incarnation), { instance: self.instance, acknowledged });

/** Undefined when a majority of the voters persisted the epoch. */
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
    `${acks} have`,
  );
};

/**
 * When a majority of the voters, this host's agent included, was asked and none knew an epoch above this one: the
 * instant before the question. They have persisted every valid claim.
 */
export const provedByVoters = (input: RoleInput, entry: VotersEntry, epoch: number): number | undefined => {
  const { peers, cluster, incarnation, self, acknowledged } = input;
  const own = { instance: self.instance, acknowledged };
  const told = entry.members.map(knownUnder(entry, kinOf(peers, cluster, incarnation), own));
  const enough = told.filter((known) => known !== undefined).length >= quorumOf(entry.members.length);
  return enough && told.every((known) => known === undefined || known <= epoch)
    ? input.peersAsked
    : undefined;
};

/**
 * Since when it is proved that no epoch is above this one, which the record has as its highest: by the record where its
 * store answers with all that was created before, else by the voters. What SSM lacks may stand there for long (the record rule).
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

/** The group takes it away. */
export const isLeaving = (input: Pick<RoleInput, 'members'>, instance: string): boolean =>
  memberOf(input, instance)?.lifecycle === 'leaving';

/** Nobody waits for it: it is terminated, or the cloud has not known it for long. The latter may run on, and be open. */
export const isGivenUp = (input: Pick<RoleInput, 'members'>, instance: string): boolean =>
  memberOf(input, instance)?.machine === 'terminated';

/**
 * Its machine is terminated by the cloud's own word. Absence from the list is no such word, nor is that the cloud does not
 * know it: a detached instance runs on and may still be open.
 */
export const isTerminated = (input: Pick<RoleInput, 'members'>, instance: string): boolean =>
  isGivenUp(input, instance) && memberOf(input, instance)?.forgottenSince === undefined;

/** The same of every machine that was there: a replacement may have the address of the one before. */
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
 * Its machine does not run: terminated, or stopped by a reading that was asked for after `since`, monotonic ms. Started
 * again its server boots closed, and finds out about every epoch that a majority had acknowledged by then.
 */
export const isOff = (input: Pick<RoleInput, 'members'>, instance: string, since: number): boolean =>
  isTerminated(input, instance) ||
  (input.members.kind === 'known' &&
    input.members.at.mono >= since &&
    memberOf(input, instance)?.machine === 'stopped');
