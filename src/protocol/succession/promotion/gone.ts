/** Checks, for a manual promotion, that every server that may have taken writes is gone (docs/failover.md). Pure. */

import type { MemberList } from '../../../model/membership.ts';
import { lastKnown } from '../../../model/reading.ts';
import { docPage } from '../../../model/remedies.ts';
import type { ClaimEntry, RoleRecord, VotersEntry } from '../../../model/roles.ts';
import type { Objection } from '../../../model/switchover.ts';
import { sameHolder } from '../../record/epochs.ts';
import { addressOf, nameAt } from '../../terms/address.ts';
import { freshServer, serverReport } from '../../terms/server-report.ts';
import type { RoleInput } from '../../terms/types.ts';
import { isGivenUp, isOff, isTerminated, peerOf } from '../../terms/voters.ts';
import { mayBeWritable } from '../fence-wait.ts';

const quoted = (word: string): string =>
  /^[\w.:/=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;

/**
 * The command that stops an instance without losing it: a group terminates any instance that it finds stopped. The tag names the
 * group where several form one cluster.
 */
const stopCommand = (instance: string, list: MemberList | undefined): string => {
  const member = list?.members.find(({ id }) => id === instance);
  const group = (member?.formerTags ?? member?.tags)?.['aws:autoscaling:groupName'] ?? list?.group ?? 'GROUP';
  const suspend = `aws autoscaling suspend-processes --auto-scaling-group-name ${quoted(group)} --scaling-processes HealthCheck ReplaceUnhealthy`;
  return `${suspend} && aws ec2 stop-instances --instance-ids ${instance}`;
};

export interface PromotionSnapshot {
  readonly input: RoleInput;
  readonly record: RoleRecord;
  readonly entry: VotersEntry;
  readonly top: ClaimEntry;
}

/** A reading of any age counts for a stopped machine, because EC2 is asked again after the claim (the lease rule). */
const ever = Number.NEGATIVE_INFINITY;

export const nameOfHolder = (input: RoleInput, { holder }: ClaimEntry): string =>
  nameAt(input, addressOf(input, holder.instance) ?? holder.instance);

/** The newest epoch of each other server that may be writable, now or later. */
export const rivalsOf = ({ input, record, top }: PromotionSnapshot): readonly ClaimEntry[] =>
  mayBeWritable(record, top.epoch + 1).filter(
    ({ holder, epoch }, _, all) =>
      !sameHolder(holder, input.self) &&
      all.every((other) => other.epoch <= epoch || !sameHolder(other.holder, holder)),
  );

/** The holder's instance now has other data, and its only server is read-only. */
const isReplaced = (input: RoleInput, { holder }: ClaimEntry): boolean => {
  if (holder.instance === input.self.instance) return !input.local.open;
  const { server, readOnly } = freshServer(input, holder.instance);
  return server !== undefined && server !== holder.server && readOnly === true;
};

/** The proof that this holder takes no more writes; undefined if only the operator says so. */
export const proofOf = (input: RoleInput, rival: ClaimEntry): string | undefined => {
  const { instance } = rival.holder;
  if (isTerminated(input, instance)) return 'is terminated';
  if (isOff(input, instance, ever)) return 'is stopped; EC2 is asked again after the claim';
  // For a static member, replaced data is no proof. The fence does not accept it either.
  return input.unproved !== true && isReplaced(input, rival)
    ? 'has other data now, and is read-only'
    : undefined;
};

const cloudState = (input: RoleInput, instance: string): string => {
  if (input.members.kind === 'unknown') return `it could not be asked: ${input.members.because}`;
  const member = input.members.value.members.find(({ id }) => id === instance);
  return member === undefined ? 'it does not list the instance' : `it says "${member.because}"`;
};

/** How to stop the old primary and keep its data. The host may have the only copy of its last commits. */
const howToStop = ({ members }: RoleInput, instance: string): string => {
  const list = lastKnown(members)?.value;
  const member = list?.members.find(({ id }) => id === instance);
  const first =
    member?.held || member?.draining
      ? 'take a snapshot of its volumes, because the group is terminating it; then '
      : '';
  return `${first}${stopCommand(instance, list)} # afterwards, see Stopping an instance in ${docPage('failover')}`;
};

const answering = (input: RoleInput, rival: ClaimEntry, name: string): Objection | undefined => {
  const peer = peerOf(input, rival.holder.instance);
  const how = input.unproved === true ? '' : `: ${howToStop(input, rival.holder.instance)}`;
  const remedy = `if it is healthy, use agent switchover; otherwise stop that host first${how}`;
  if (peer?.status !== undefined && !isReplaced(input, rival)) {
    const open = serverReport.fresh(peer.status, input.service).readOnly === false;
    return {
      because: `${name} is not gone: its agent answers${open ? ', and its server is writable' : ''}`,
      remedy,
    };
  }
  const address = addressOf(input, rival.holder.instance);
  const servers = input.arbiter?.kind === 'known' ? input.arbiter.value.servers : [];
  return servers.some((s) => s.address.host === address && s.alive && !s.readOnly)
    ? { because: `${name} is not gone: Orchestrator sees its server alive and writable`, remedy }
    : undefined;
};

const objection = (input: RoleInput, rival: ClaimEntry): readonly Objection[] => {
  const { instance } = rival.holder;
  if (isTerminated(input, instance) || instance === input.self.instance) return [];
  const name = nameOfHolder(input, rival);
  const there = answering(input, rival, name);
  if (there !== undefined) return [there];
  // A host that EC2 does not know cannot be stopped either. The operator is trusted, and the host's lease is waited for.
  if (proofOf(input, rival) !== undefined || input.unproved === true || isGivenUp(input, instance)) return [];
  return [
    {
      because: `EC2 does not say that ${name}, which holds epoch ${rival.epoch}, is stopped or terminated: ${cloudState(input, instance)}`,
      remedy: `stop it, and keep its data: ${howToStop(input, instance)}`,
    },
  ];
};

export const notGone = (snapshot: PromotionSnapshot): readonly Objection[] =>
  rivalsOf(snapshot).flatMap((rival) => objection(snapshot.input, rival));
