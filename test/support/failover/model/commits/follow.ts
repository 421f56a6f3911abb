/** What the agent of a replica does while the primary stays: as src/services/mysql/replication/desired/{acknowledging,replica}.ts. */

import { isRunning, successorOf, unsettled } from '../../../../../src/protocol/arbiter/recoveries.ts';
import { rulesOutTakeovers } from '../../../../../src/protocol/arbiter/right.ts';
import { isCurrent, unionOf } from '../../../../../src/protocol/durability/testimony.ts';
import { highestClaim } from '../../../../../src/protocol/record/epochs.ts';
import { isProved, successionOf } from '../../../../../src/protocol/record/handovers.ts';
import { freshServer } from '../../../../../src/protocol/terms/server-report.ts';
import type { RoleDecision } from '../../../../../src/protocol/terms/types.ts';
import { isGone } from '../../../../../src/protocol/terms/voters.ts';
import { type Member, repoint, startApplier, startReplication, stopReceiver } from './database.ts';
import { isMuted } from './in-sync.ts';
import type { Pass } from './look.ts';
import type { CommitWorld } from './world.ts';

export interface Following extends Pass {
  readonly world: CommitWorld;
  readonly member: Member;
  readonly decision: Extract<RoleDecision, { kind: 'follow' }>;
}

const astrayMs = { open: 8_000, otherwise: 30_000 };

const isLossless = ({ record }: Pass): boolean =>
  record !== undefined && highestClaim(record)?.lossless !== undefined;

const isHere = ({ input, decision }: Following): boolean => input.local.source === decision.address;

const votesIn = ({ input }: Pass): number | undefined =>
  input.voters.kind === 'agreed' && !isGone(input, input.self.instance)
    ? input.voters.entry.number
    : undefined;

export const wasCutOff = ({ input, db }: Pass): boolean =>
  input.local.receives !== true && !db.applies && db.failed;

/** Whether it changed the setting. */
const acknowledge = (follow: Following): boolean => {
  const { world, member, input, db } = follow;
  const wanted = input.durability?.report.wanted;
  const votes = votesIn(follow) !== undefined || !world.commitRules.onlyVotersAcknowledge;
  const on = isLossless(follow) || wanted === 'lossless' ? votes && !isMuted(input) : wanted === 'semi-sync';
  const isWritable = freshServer(input, follow.decision.writer.instance).readOnly === false;
  const restartsAlone = isWritable && (isMuted(input) || (on && isLossless(follow)));
  const isMute =
    on && isHere(follow) && db.connection?.acknowledges === false && (db.applies || restartsAlone);
  if (db.acknowledges === on && !isMute) return false;
  member.db.acknowledges = on;

  if (input.local.receives === true && !db.applies && restartsAlone) {
    stopReceiver(member);
    member.db.commands += 1;
    if (db.dialect === 'mariadb') member.server.received = [];
    member.server.replicates = true;
  } else if (input.local.receives === true && db.applies) {
    stopReceiver(member);
    member.db.commands += 1;
    if (member.db.applies) member.server.replicates = true;
    else startReplication(member);
  }
  return true;
};

const noteWitness = (follow: Following): void => {
  const { member, decision, marks, primaryHas } = follow;
  const voters = votesIn(follow);
  const { notes } = member.db;
  const { epoch } = decision;
  if (!isLossless(follow) || voters === undefined) return;
  if (!isHere(follow)) notes.witness = undefined;
  else if (primaryHas !== undefined) notes.witness = { epoch, voters, needs: primaryHas, marks };
  else if (isCurrent(notes.witness, epoch, marks)) notes.witness = { ...notes.witness, marks };
};

/** Its transactions that the primary lacks; undefined while the primary's agent does not tell. */
export const errantOf = ({
  input,
  decision,
}: Pick<Following, 'input' | 'decision'>): readonly string[] | undefined =>
  decision.executed === undefined ? undefined : input.gtid.lacks(decision.executed, input.local.executed);

/** An old primary, or a replica of it, cuts off what was never acknowledged, if the record proves that (src/services/mysql/rejoin). */
export const repairsItself = (
  member: Member,
  { record, input }: Pass,
  errant: readonly string[],
): boolean => {
  const followed = record?.writers.find(({ epoch }) => epoch === member.db.notes.following)?.holder;
  const author = input.local.source === undefined ? input.self : followed;
  const succession = record && author && successionOf(record, author);
  if (record === undefined || succession === undefined || !isProved(record, succession)) return false;
  return errant.every((row) => row.startsWith(`${author?.instance}:`));
};

/** An old primary whose successor is lost too gets its copy from a witness (src/services/mysql/rejoin/stand-in.ts). */
export const repairFromWitness = (member: Member, pass: Pass): void => {
  const { input, record, db } = pass;
  const top = record && highestClaim(record);
  const { outage } = input.election ?? {};
  const isLost = outage?.epoch === top?.epoch && outage?.votedAt !== undefined && outage.cause !== 'closed';
  if (top === undefined || !isLost || db.notes.unattached !== true) return;
  for (const { instance, status } of input.peers) {
    const { durability, executed } = freshServer(input, instance);
    const agrees = status?.ballot?.lost === top.epoch && durability?.witness?.epoch === top.epoch;
    if (!agrees || executed === undefined || !input.gtid.contains(executed, top.baseGtid)) continue;
    const errant = input.gtid.lacks(executed, input.local.executed) ?? [];
    if (repairsItself(member, pass, errant))
      member.server.executed = new Set([...member.server.executed].filter((row) => !errant.includes(row)));
  }
};

const setUp = (follow: Following): void => {
  const { world, member, decision } = follow;
  const errant = errantOf(follow);
  const primary = world.members.find(({ id }) => id === decision.writer.instance);
  if (errant === undefined || primary === undefined) return;
  if (errant.length > 0 && !isHere(follow)) {
    if (!repairsItself(member, follow, errant)) return;
    member.server.executed = new Set([...member.server.executed].filter((row) => !errant.includes(row)));
  }
  Object.assign(member.db.notes, {
    witness: undefined,
    drain: undefined,
    astraySince: undefined,
    unattached: false,
  });
  repoint(member, primary.index);
};

/** The relay log is applied first. */
const renew = (follow: Following): void => {
  const { member, input } = follow;
  if (input.local.received === 'applied') setUp(follow);
  else startApplier(member);
};

const recoveriesOf = ({ input: { arbiter }, record }: Following) =>
  arbiter?.kind === 'known' && record !== undefined ? unsettled(record, arbiter.value) : undefined;

const isMoving = (follow: Following): boolean =>
  follow.input.arbiter !== undefined &&
  (recoveriesOf(follow)?.some((recovery) => {
    const other = (successorOf(recovery)?.host ?? follow.decision.address) !== follow.decision.address;
    return isRunning(recovery) || (other && !recovery.acknowledged && recovery.kind !== 'intermediate');
  }) ??
    true);

const ledAstray = (follow: Following): void => {
  const { world, member, input, db } = follow;
  const { notes } = member.db;
  const standsStill = (input.local.receives !== true || !db.applies) && !(db.failed && db.applies);
  if (input.local.source !== undefined && standsStill && notes.drain?.resumes !== true) return;
  const told = freshServer(input, follow.decision.writer.instance);
  const isOpen = input.election !== undefined && told.readOnly === false;
  if (isOpen && follow.record !== undefined && rulesOutTakeovers(input, follow.record)) {
    // Under load it is ahead of the primary's last report, but the primary's own transactions are never errant.
    const { decision } = follow;
    const own = input.local.executed
      .split(',')
      .filter((row) => row.startsWith(`${decision.writer.instance}:`));
    setUp({ ...follow, decision: { ...decision, executed: unionOf(decision.executed, ...own) } });
    return;
  }
  const isHeld = isOpen && input.arbiter?.kind === 'unknown' ? false : isMoving(follow);
  notes.astraySince = isHeld ? undefined : (notes.astraySince ?? world.now);
  if (world.now - (notes.astraySince ?? world.now) >= astrayMs[isOpen ? 'open' : 'otherwise']) setUp(follow);
};

const settled = (follow: Following): void => {
  const { member, input, decision, db } = follow;
  const { notes } = member.db;
  const { epoch, writer } = decision;
  const isStopped = input.local.receives !== true;
  const isOpen = freshServer(input, writer.instance).readOnly === false;
  const [newest] = isMoving(follow) ? [] : (recoveriesOf(follow) ?? []);
  const isHalfStopped = isStopped && db.applies && newest?.endedAt === undefined;
  if (
    isOpen &&
    (wasCutOff(follow) || isHalfStopped) &&
    newest !== undefined &&
    successorOf(newest) === undefined
  )
    notes.drain = { ...notes.drain, epoch, resumes: true };
  if (input.local.streams === true && db.applies)
    Object.assign(notes, { following: epoch, drain: undefined, astraySince: undefined });
  else if (isStopped && isOpen && notes.drain?.epoch === epoch && notes.drain.resumes) renew(follow);
  else if (isStopped && !db.applies && notes.following !== epoch) startReplication(member);
};

export const followPrimary = (follow: Following): void => {
  const { member, input, decision, db } = follow;
  const { notes } = member.db;
  if (acknowledge(follow)) return;
  noteWitness(follow);
  const isNew = notes.following !== decision.epoch;
  const isLeft = input.local.receives !== true && ((db.applies && !db.failed) || notes.drain !== undefined);
  if (isNew && (!isHere(follow) || isLeft)) setUp(follow);
  else if (isHere(follow)) settled(follow);
  else ledAstray(follow);
};
