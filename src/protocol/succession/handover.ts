/**
 * Proves that this server has every commit that the old primary acknowledged (the successor rule in docs/internals/protocol.md).
 * That is checked before the claim, and again before the activation: only then can the reports no longer change. Pure.
 */

import type { ClaimEntry, Handover, HandoverPremises, RoleRecord, Voter } from '../../model/roles.ts';
import { premisesAtHandover } from '../durability/premises.ts';
import { unionOf } from '../durability/testimony.ts';
import {
  abstainersOf,
  isRelayed,
  receivedIn,
  type VoterReport,
  type VoterReports,
  voterReportsIn,
} from '../durability/voter-reports.ts';
import { witnessesOf } from '../durability/witnesses.ts';
import { nameOfVoter, quorumOf } from '../record/digest.ts';
import { lastActivated, sameHolder } from '../record/epochs.ts';
import { addressOf } from '../terms/address.ts';
import { type RoleDecision, type RoleInput, wait } from '../terms/types.ts';
import { recordStatusOf } from '../terms/voters.ts';
import { isElecting } from './election/move.ts';

export interface Evidence {
  readonly opened: ClaimEntry;
  /** The replicas are compared: commits may have waited for them, or the agents elect. */
  readonly relayed: boolean;
  readonly complete: Extract<Handover, { kind: 'complete' }>['by'] | undefined;
  /** The old primary, if it is read-only and can write no more. */
  readonly primary: VoterReport | undefined;
  /** All that the old primary has, if that is known and can no longer change. */
  readonly primaryHas: string | undefined;
  /** The old primary is read-only, and its agent is about to report that it stays read-only. */
  readonly isClosing: boolean;
  readonly replicas: readonly VoterReport[];
  /** The replicas that answer, and may still receive. */
  readonly receiving: readonly VoterReport[];
  /** The proof rests on no in-sync set, or on one that can no longer change. */
  readonly isSetFinal: boolean;
  /** What other replicas received and this server lacks. */
  readonly missing: string;
  /** The replicas that received some of that, and lost it with their relay log. No server that answers can supply it. */
  readonly dropped: readonly VoterReport[];
  /** The replicas whose missing reports prevent the proof. Empty if the witnesses are enough, or none are needed. */
  readonly absent: readonly VoterReport[];
}

/** Whether a server has executed the set, or may yet: a relay log lasts only while its replica is not repointed. */
const isKept = (
  input: RoleInput,
  { epoch, holder }: ClaimEntry,
  { primary, replicas }: VoterReports,
  set: string,
): boolean =>
  [primary, ...replicas].some((server) => {
    const applies =
      server?.received !== 'applied' && server?.replicatesFrom === addressOf(input, holder.instance);
    const relayed = server && applies ? receivedIn(server, epoch)?.gtids : '';
    return input.gtid.contains(unionOf(server?.executed, relayed), set);
  });

/**
 * Collects the other servers' reports. `claimed`: this server's epoch, once it has one. A report counts for it only if its agent
 * has acknowledged that epoch.
 */
export const evidenceOf = (input: RoleInput, record: RoleRecord, claimed?: number): Evidence | undefined => {
  const { local, gtid, self } = input;
  const opened = lastActivated(record);
  if (opened === undefined) return undefined;
  const { epoch } = opened;
  const reports = voterReportsIn(input, record, opened);
  const { replicas } = reports;
  const knowsClaim = ({ instance }: Voter): boolean =>
    claimed === undefined ||
    instance === self.instance ||
    recordStatusOf(input, instance)?.acknowledged === claimed;
  const isFinal = (replica: VoterReport): boolean =>
    receivedIn(replica, epoch)?.final === true && (replica.isLost === true || knowsClaim(replica.voter));
  const abstainers = abstainersOf(gtid, replicas, epoch);
  const isOver =
    claimed === undefined || recordStatusOf(input, opened.holder.instance)?.closedEpochs.includes(epoch);
  const primary = reports.primary?.readOnly === true && isOver === true ? reports.primary : undefined;
  // A transaction that a filter has skipped is applied, but not among those executed.
  const has = unionOf(local.executed, local.received === 'applied' ? local.retrieved : '');
  const final = replicas.filter(isFinal);
  const setOf = (replica: VoterReport): string => receivedIn(replica, epoch)?.gtids ?? '';
  const ahead = final.filter((replica) => !gtid.contains(has, setOf(replica)));
  const missing = unionOf(...ahead.map(setOf));
  const out = replicas.filter(({ isOut }) => isOut).map(({ voter }) => voter);
  // Until it has acknowledged the claim, a voter can still help the old primary to widen the set.
  const isSetFinal =
    out.length === 0 || reports.keepers.filter(knowsClaim).length >= quorumOf(replicas.length + 1);
  const witnesses = witnessesOf(
    record,
    opened,
    (v) => final.find((r) => r.voter.instance === v.instance)?.durability?.witness,
    [...out, ...abstainers.filter(knowsClaim)],
  );
  const primaryHas = primary?.executed ?? reports.unwritten;
  const hasPrimarys = primaryHas !== undefined && gtid.contains(has, primaryHas);
  const byReplicas = witnesses.enough && isSetFinal && missing === '' ? 'replicas' : undefined;
  const doubted = opened.lossless === undefined ? [] : witnesses.doubted;
  return {
    opened,
    relayed: isRelayed(opened, reports) || isElecting(input, record),
    complete: sameHolder(opened.holder, self) || hasPrimarys ? 'primary' : byReplicas,
    primary,
    primaryHas,
    isClosing: primary === undefined && reports.primary?.readOnly === true,
    replicas,
    receiving: replicas.filter((r) => {
      if (r.isOut) return !isSetFinal && !knowsClaim(r.voter);
      return abstainers.includes(r.voter)
        ? !knowsClaim(r.voter)
        : receivedIn(r, epoch) !== undefined && !isFinal(r);
    }),
    missing,
    isSetFinal,
    dropped: ahead.filter((replica) => !replica.isOut && !isKept(input, opened, reports, setOf(replica))),
    absent: replicas.filter((r) => doubted.some((v) => v.instance === r.voter.instance)),
  };
};

/** Why a replica does not vouch for its acknowledgements, for people. A manual promotion stores this text in its claim. */
export const whyNoWitness = ({ voter, durability, rejoins }: VoterReport): string => {
  const name = nameOfVoter(voter);
  if (rejoins && (durability === undefined || durability.abstains !== undefined))
    return `${name} was the primary before and repairs itself; the failover goes on once it has its copy`;
  if (durability?.abstains !== undefined) return `${name} was the primary before, and has not followed since`;
  return durability === undefined
    ? `${name} does not tell what it received`
    : `${name} had not caught up since it restarted, was repointed or the voters changed`;
};

const names = (reports: readonly VoterReport[]): readonly string[] =>
  reports.map(({ voter }) => nameOfVoter(voter));

export const unprovable = ({ opened, absent, dropped }: Evidence, whatFor: string): RoleDecision => {
  const { instance } = opened.holder;
  const lost = dropped.map(
    ({ voter, isLost }) =>
      `${nameOfVoter(voter)} ${isLost ? 'had received more, and no longer answers' : 'lost its relay log before it had applied it'}`,
  );
  return {
    kind: 'refuse',
    exit: 'refused',
    because: `${whatFor}, but it may lack commits that ${instance} acknowledged: ${[...absent.map(whyNoWitness), ...lost].join('; ')}`,
    remedy: `bring ${instance} back, or an unreachable replica; or see what would be given up: agent promote --writer-gone --dry-run`,
  };
};

/** The next step towards the proof. Undefined once it holds, and where the old primary promised nothing. */
export const untilProved = (
  input: RoleInput,
  evidence: Evidence | undefined,
  whatFor: string,
): RoleDecision | undefined => {
  if (evidence === undefined || evidence.complete !== undefined || !evidence.relayed) return undefined;
  const { primary, replicas, receiving, missing, absent } = evidence;
  const others = receiving.filter(({ voter }) => voter.instance !== input.self.instance);
  if (others.length > 0 || !evidence.isSetFinal)
    return wait('the other replicas report what they received', names(others), whatFor);
  if (absent.length > 0 && evidence.isClosing)
    return wait(
      'the old primary reports that it has released its epoch',
      [evidence.opened.holder.instance],
      whatFor,
    );
  const needed = absent.length > 0 ? (evidence.primaryHas ?? missing) : missing;
  if (evidence.dropped.length > 0) return unprovable(evidence, whatFor);
  if (needed === '') return absent.length > 0 ? unprovable(evidence, whatFor) : undefined;
  const donor = [...(primary === undefined ? [] : [primary]), ...replicas].find(
    ({ voter, executed }) =>
      voter.instance !== input.self.instance &&
      executed !== undefined &&
      input.gtid.contains(executed, needed),
  );
  const lacks = `${whatFor}, and it lacks ${input.gtid.lacks(input.local.executed, needed)?.join(', ') ?? needed}`;
  return donor === undefined
    ? wait('a replica has applied what it received', names(replicas), lacks)
    : { kind: 'fetch', from: donor.voter, because: lacks };
};

const proofOf = (
  { local, gtid, durability }: RoleInput,
  { opened, complete, primary }: Evidence,
  { unproved }: ClaimEntry,
): Handover => {
  const isCancellable = complete === 'replicas' && durability?.cancellable === true;
  if (complete !== undefined)
    return { kind: 'complete', by: complete, ...(isCancellable && { cancellable: true }) };
  const lacks = primary?.executed && gtid.lacks(local.executed, primary.executed)?.join(', ');
  const why = opened.lossless === undefined ? 'async' : (unproved ?? 'takeover');
  // An entry of the role store has a size limit.
  return { kind: 'unproved', why, ...(lacks ? { lacks: lacks.slice(0, 1_000) } : {}) };
};

/** What `opened/<epoch>` says of the commits before it. */
export const handoverOf = (
  input: RoleInput,
  evidence: Evidence,
  claim: ClaimEntry,
): Handover & HandoverPremises => ({
  ...proofOf(input, evidence, claim),
  ...premisesAtHandover(input, evidence.opened),
});
