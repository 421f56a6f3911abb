/** Makes a replica acknowledge the primary's commits, and notes when it is a witness of them (docs/durability.md). Pure. */

import { staleAfterMs } from '../../../../model/report.ts';
import type { Want } from '../../../../model/want.ts';
import { isCurrent } from '../../../../protocol/durability/testimony.ts';
import { knownClaim } from '../../../../protocol/record/epochs.ts';
import { isGone } from '../../../../protocol/terms/voters.ts';
import { isMuted, isStandIn } from '../../../common/replication/in-sync.ts';
import {
  inIncarnation,
  isUnattached,
  unattachedNote,
  witnessNote,
} from '../../../common/replication/notes.ts';
import { evenPaused, notAfter, note, sql, waitFor } from '../../desired/steps.ts';
import { acknowledge, reconnect } from '../../dialect/semi-sync.ts';
import type { Observed } from '../../observed.ts';
import { notesOf, wantedOf } from '../durability.ts';
import type { ReplicaContext, RoleContext } from './context.ts';
import { isPrimaryWritable } from './stranded.ts';

export const isLossless = ({ facts }: Pick<ReplicaContext, 'facts'>): boolean =>
  knownClaim(facts)?.lossless !== undefined;

/** The number of the newest list of voters, if this host is on it. A host that has left the group is about to lose its vote. */
const votesIn = ({ present: { role } }: ReplicaContext): number | undefined =>
  role.voters.kind === 'agreed' && !isGone(role, role.self.instance) ? role.voters.entry.number : undefined;

/** Only voters are asked before a failover, so a lossless primary must get acknowledgements only from voters. */
const shouldAcknowledge = (follow: ReplicaContext): boolean => {
  const { input, facts, present } = follow;
  if (isMuted(input, facts)) return false;
  if (present.role.local.passive !== undefined && !isStandIn(facts, input.service)) return false;
  const wanted = wantedOf(input.options, facts);
  return isLossless(follow) || wanted === 'lossless' ? votesIn(follow) !== undefined : wanted === 'semi-sync';
};

/**
 * Turns this replica's acknowledgements on or off. The setting takes effect when the receiver connects. It is restarted only
 * beside a running applier, which keeps the relay log, or to leave or join the in-sync set.
 */
export const acknowledgeWants = (follow: ReplicaContext): readonly Want[] => {
  const { stage, input, dialect, present, decision } = follow;
  const { semiSync, replication } = present.server;
  if (semiSync === undefined) return [];
  const on = shouldAcknowledge(follow);
  const streams = replication?.io === 'running' && replication.host === decision.address;
  // A writable primary sends again what a restart without the applier drops.
  const mayRestart =
    replication?.sql === 'running' ||
    (isPrimaryWritable(follow) && (isMuted(input, follow.facts) || (on && isLossless(follow))));
  const restarts = replication !== undefined && replication.io !== 'stopped' && mayRestart;
  // A receiver keeps the setting with which it started, also while a primary that has locked it out refuses its login.
  const hasOldSetting = on ? streams && !semiSync.acknowledges : semiSync.acknowledges;
  if (semiSync.replica === on && !(hasOldSetting && restarts && isLossless(follow))) return [];
  const { name } = dialect;
  const statements = restarts
    ? reconnect(name, acknowledge(name, on), replication.sql !== 'running')
    : acknowledge(name, on);
  const because = on ? 'the primary may wait for this replica' : 'the primary must not count on this replica';
  const step = sql(stage, 'acknowledge', input.options.socket, statements, because);
  // A later pass may have confirmed that this server is mute.
  const switched = on ? notAfter(step, follow.facts.at.mono + staleAfterMs) : step;
  return [
    // A paused host whose server has restarted may be the only replica left.
    isLossless(follow) ? evenPaused(switched) : switched,
    waitFor('local', "the receiver's state is read again", [dialect.unit], because),
  ];
};

/** Ends the abstention of a former primary. It comes before replication is set up, and as soon as somebody else has done that. */
export const attachWants = ({ stage, input, facts }: RoleContext): readonly Want[] => {
  const notes = unattachedNote(input.service).clear();
  return isUnattached(facts, input.service)
    ? [evenPaused(note(stage, 'attached', { notes }, 'it may acknowledge commits from now on'))]
    : [];
};

/** Keeps the witness's note. These wants never wait, so they come before any that may. */
export const witnessWants = (
  follow: ReplicaContext,
  { primaryHas }: Pick<Observed, 'primaryHas'>,
): readonly Want[] => {
  const { stage, input, facts, present, decision } = follow;
  const voters = votesIn(follow);
  const marks = present.server.semiSync?.relayMarks;
  const isHere = present.server.replication?.host === decision.address;
  if (!isLossless(follow) || voters === undefined || marks === undefined) return [];
  const { epoch } = decision;
  const { witness } = notesOf(facts, input.service);
  const noted = witnessNote(input.service);
  // MySQL's mark would return with the source, although the relay log is gone.
  if (!isHere)
    return witness === undefined
      ? []
      : [evenPaused(note(stage, 'no-witness', { notes: noted.clear() }, 'it was repointed'))];
  const kept =
    isCurrent(witness, epoch, marks) && witness.marks.join() !== marks.join() ? witness : undefined;
  const next = primaryHas?.kind === 'known' ? { epoch, voters, needs: primaryHas.value } : kept;
  if (next === undefined) return [];
  const notes = noted.write(inIncarnation(facts, { ...next, marks }));
  return [
    evenPaused(note(stage, 'witness', { notes }, 'its relay log holds all that it acknowledges from now on')),
  ];
};

/**
 * The note that follows a new set-up of replication from the same primary. A witness that has applied its whole relay log loses
 * nothing with it, and so need not ask a primary that may be dead by then. Undefined for any other replica.
 */
export const stillWitness = ({
  stage,
  input,
  facts,
  present,
  decision,
}: ReplicaContext): Want | undefined => {
  const { replication, semiSync } = present.server;
  const { witness } = notesOf(facts, input.service);
  const isApplied =
    replication?.host === decision.address &&
    replication.io === 'stopped' &&
    replication.received === 'applied' &&
    !replication.relayDamaged;
  if (!isApplied || semiSync?.marksAfterSetUp === undefined) return undefined;
  if (!isCurrent(witness, decision.epoch, semiSync.relayMarks)) return undefined;
  const notes = witnessNote(input.service).write(
    inIncarnation(facts, { ...witness, marks: semiSync.marksAfterSetUp }),
  );
  return evenPaused(note(stage, 'still-witness', { notes }, 'it had applied all that it acknowledged'));
};

/** A voter has not converged until a failover could rely on it. */
export const untilWitness = (
  follow: ReplicaContext,
  { primaryHas }: Pick<Observed, 'primaryHas'>,
): readonly Want[] => {
  const { present, decision } = follow;
  const isWitness = present.role.durability?.report.witness !== undefined;
  if (!isLossless(follow) || votesIn(follow) === undefined || isWitness) return [];
  const because =
    present.server.semiSync === undefined
      ? 'the server has started without the plugins of semi-synchronous replication, so it acknowledges nothing'
      : primaryHas?.kind === 'unknown'
        ? `the primary could not be asked: ${primaryHas.because}`
        : 'until then, no successor can be proved to have every commit';
  return [
    waitFor(
      'barrier',
      'this replica has received all that the primary had',
      [decision.writer.instance],
      because,
    ),
  ];
};
