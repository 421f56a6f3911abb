/**
 * A successor among five or more voters takes no write until its own loss would be survived, and a majority has heard it say so (the
 * announcement rule in docs/internals/protocol.md). So the voters can prove that one that was lost earlier took none. Pure.
 */

import type { Announcement } from '../../model/election.ts';
import type { ClaimEntry, RoleRecord, Voter, VotersEntry } from '../../model/roles.ts';
import { nameOfVoter, quorumOf } from '../record/digest.ts';
import { activationOf, highestClaim, sameHolder } from '../record/epochs.ts';
import { newestVoters } from '../record/voters/listed.ts';
import type { ElectionInput } from '../terms/election-input.ts';
import { freshServer, serverReport } from '../terms/server-report.ts';
import { type RoleInput, type WaitDecision, wait } from '../terms/types.ts';
import { epochsUnder, peerOf, recordStatusOf } from '../terms/voters.ts';
import { witnessesOf } from './witnesses.ts';

/** How long a successor waits for its replicas before it announces all the same, ms. */
export const preparingMs = 3_000;

/** Whether this host's claim after `top` needs an announcement: that holder is silent, and a majority would be left without both. */
export const mustAnnounce = (input: RoleInput, { members }: VotersEntry, top: ClaimEntry): boolean =>
  input.election?.announcement !== undefined &&
  input.durability?.servesReplicasEarly === true &&
  top.holder.instance !== input.self.instance &&
  peerOf(input, top.holder.instance)?.status === undefined &&
  members.length - 2 >= quorumOf(members.length);

/** Whether waiting gains nothing: a successor of this host could be proved, or could not be elected anyway. */
const isPrepared = (input: ElectionInput, record: RoleRecord, top: ClaimEntry): boolean => {
  const voters = newestVoters(record)?.members ?? [];
  const answering = voters.filter(({ instance }) => peerOf(input, instance)?.status !== undefined);
  const set = serverReport.decode(input.own).inSync?.set;
  const out = voters.filter(({ instance }) => set?.epoch === top.epoch && set.out.includes(instance));
  const witnessOf = ({ instance }: Voter) => freshServer(input, instance).durability?.witness;
  return answering.length < quorumOf(voters.length) || witnessesOf(record, top, witnessOf, out).enough;
};

/** Updates it from one pass. An agent that starts has forgotten what it heard, so it counts every epoch that it knows as announced. */
export const trackAnnouncement = (
  before: Announcement | undefined,
  input: ElectionInput,
  record: RoleRecord,
  top: ClaimEntry,
): Announcement => {
  const { epoch, holder } = top;
  if (before === undefined) return { heard: Math.max(epoch, input.acknowledged?.epoch ?? 0) };
  if (before.heard >= epoch || top.announces !== true) return { heard: before.heard };
  if (holder.instance !== input.self) {
    const status = input.peers.find(({ instance }) => instance === holder.instance)?.status;
    const isHeard = status !== undefined && (status.ballot?.announced ?? epoch) >= epoch;
    return { heard: isHeard ? epoch : before.heard };
  }
  if (activationOf(record, epoch) === undefined) return { heard: before.heard };
  const due = before.due ?? input.at.mono + preparingMs;
  const isWritable = serverReport.decode(input.own).readOnly === false;
  return isWritable || input.at.mono >= due || isPrepared(input, record, top)
    ? { heard: epoch }
    : { heard: before.heard, due };
};

/** The holder waits for its replicas. */
export const isPreparing = ({ election }: RoleInput): boolean => election?.announcement?.due !== undefined;

/** Undefined for an agent that does not answer or keeps no count. */
const heardBy = (input: RoleInput, { instance }: Voter): number | undefined =>
  instance === input.self.instance
    ? input.election?.announcement?.heard
    : recordStatusOf(input, instance)?.ballot?.announced;

/** The holder's wait before its first write; undefined once no majority could deny the announcement. */
export const untilAnnounced = (
  input: RoleInput,
  entry: VotersEntry,
  { epoch, announces }: ClaimEntry,
): WaitDecision | undefined => {
  if (announces !== true || input.opening?.epoch === epoch) return undefined;
  const because = `this server holds epoch ${epoch}`;
  const due = input.election?.announcement?.due;
  if (due !== undefined)
    return { ...wait('the loss of this host would be survived', ['the replicas'], because), due };
  const epochOf = epochsUnder(input, entry);
  const others = entry.members.filter(
    (voter) => epochOf(voter) !== epoch || (heardBy(input, voter) ?? epoch) < epoch,
  );
  return entry.members.length - others.length >= quorumOf(entry.members.length)
    ? undefined
    : wait('a majority knows that it is about to take writes', others.map(nameOfVoter), because);
};

/**
 * Whether a majority of the voters has not heard that claim's announcement, so that its holder has taken no write. Once this host has
 * claimed, only voters that have acknowledged that count: the others may yet hear it.
 */
export const isUnannounced = (input: RoleInput, record: RoleRecord, claim: ClaimEntry): boolean => {
  const list = newestVoters(record);
  const top = highestClaim(record);
  if (claim.announces !== true || list?.number !== claim.voters || top === undefined) return false;
  const epochOf = epochsUnder(input, list);
  const isFinal = (voter: Voter): boolean =>
    !sameHolder(top.holder, input.self) || epochOf(voter) === top.epoch;
  const unaware = list.members.filter(
    (voter) => isFinal(voter) && (heardBy(input, voter) ?? claim.epoch) < claim.epoch,
  );
  return unaware.length >= quorumOf(list.members.length);
};
