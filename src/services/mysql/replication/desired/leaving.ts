/** The wants of the old primary and its replicas while the primary moves (the successor rule in docs/internals/protocol.md). Pure. */

import { lastKnown } from '../../../../model/reading.ts';
import type { Want } from '../../../../model/want.ts';
import { sessionsNote } from '../../../../operations/switchover/sessions.ts';
import { knownClaim } from '../../../../protocol/record/epochs.ts';
import type { Decided } from '../../../common/replication/driver.ts';
import { inIncarnation, openingNote, resigningNote } from '../../../common/replication/notes.ts';
import { closeSessions } from '../../../common/replication/sessions.ts';
import { evenPaused, note, refuse, sql, waitFor } from '../../desired/steps.ts';
import { stopReceiver } from '../../dialect/semi-sync.ts';
import { drainNote, fencedNote } from '../../notes.ts';
import { sourceTls } from '../../tls/replication.ts';
import { fencedWith, notesOf } from '../durability.ts';
import { attachWants } from './acknowledging.ts';
import { applyWants } from './apply-received.ts';
import { needsData } from './broken.ts';
import type { RoleContext } from './context.ts';
import { disconnectWant, fenceWant, sessionsOf } from './fence.ts';
import { wasCutOff } from './stranded.ts';
import { freeApplierWants } from './unblock.ts';
import { stopWaitingWants } from './waiting.ts';

/**
 * Makes the primary read-only. The notes come first: they limit this to one attempt, and mark read_only as the agent's own doing, so
 * that the server becomes writable again at once if the switchover fails. The first fencing step gives up after a second, and
 * disconnects no client.
 */
const readOnlyWants = (context: RoleContext, { order, because }: Decided<'resign'>): readonly Want[] => {
  const { stage, input, dialect, present } = context;
  const notes = {
    ...resigningNote(input.service).write({ id: order.id }),
    ...openingNote(input.service).write({ epoch: order.epoch, start: present.start, phase: 'closed' }),
  };
  const statements = (dialect.closing[0] ?? []).map((statement) => [statement]);
  return [
    note(stage, 'resigning', { notes }, because),
    order.force
      ? fenceWant(context, because)
      : sql(stage, 'read-only', input.options.socket, statements, because),
  ];
};

/**
 * The primary's part in a switchover. The first pass only notes the order, so that the steps come in a role pass. No other pass runs
 * beside that one, which would take a primary that has noted its attempt and is still writable for one that has failed.
 */
export const resignWants = (context: RoleContext, decision: Decided<'resign'>): readonly Want[] => {
  const { stage, input, facts, present } = context;
  const { order, because } = decision;
  const readOnly = readOnlyWants(context, decision);
  // A standby's clients only read, and the lock would wait for its applier.
  if (present.server.standby !== undefined) return readOnly;
  const enter = (phase: 'holding' | 'closing' | 'closed'): Want =>
    note(stage, `sessions-${phase}`, { notes: sessionsNote().write({ id: order.id, phase }) }, because);
  const { id, phase } = sessionsNote().read(facts.state);
  if (id !== order.id) return [enter('holding')];
  if (phase === 'holding')
    return [
      enter('closing'),
      closeSessions(stage, sessionsOf(input, present.server), because),
      enter('closed'),
      ...readOnly,
      ...(order.force ? [] : disconnectWants(context, { epoch: order.epoch, because })),
    ];
  if (phase === 'closed' || order.force) return readOnly;
  const tried = resigningNote(input.service).write({ id: order.id });
  return [note(stage, 'declined', { notes: tried }, "its clients' sessions could not be closed")];
};

export const disconnectWants = (
  context: RoleContext,
  { epoch, because }: Omit<Decided<'disconnect'>, 'kind'>,
): readonly Want[] => {
  const notes = fencedNote(context.input.service).write(inIncarnation(context.facts, { epoch }));
  const top = knownClaim(context.facts);
  // Until another server has claimed, Orchestrator may undo its takeover and make this one writable again.
  const mayStay = top?.epoch === epoch && top.lossless !== undefined;
  return [
    disconnectWant(context, because, mayStay),
    evenPaused(note(context.stage, 'fenced', { notes }, because)),
  ];
};

/** Notes what the former primary has, in the pass after its clients were disconnected. */
export const fencedWants = ({ stage, input, facts, present }: RoleContext): readonly Want[] => {
  const epoch = present.role.durability?.report.fenced;
  if (epoch === undefined || fencedWith(facts, input.service) !== undefined) return [];
  const notes = fencedNote(input.service).write(
    inIncarnation(facts, { epoch, gtids: present.server.executed }),
  );
  return [evenPaused(note(stage, 'fenced-with', { notes }, 'the successor must have all of these GTIDs'))];
};

/**
 * Stops the receiver, or notes what it has received. The note comes first, so that the agent's stop is never mistaken for an
 * operator's.
 */
export const drainWants = (
  context: RoleContext,
  { step, epoch, because }: Decided<'drain'>,
): readonly Want[] => {
  const { stage, input, facts, dialect, present } = context;
  const { drain } = notesOf(facts, input.service);
  const before = drain?.epoch === epoch ? drain : undefined;
  const { replication } = present.server;
  const resumes =
    before?.resumes === true || step === 'stop' || (replication !== undefined && wasCutOff(replication));
  const { received, witness } = present.role.durability?.report ?? {};
  const saved =
    step === 'note' ? { gtids: received?.gtids ?? '', ...(witness === undefined ? {} : { witness }) } : {};
  const notes = drainNote(input.service).write(inIncarnation(facts, { ...before, epoch, resumes, ...saved }));
  const noted = evenPaused(note(stage, `drain-${step}`, { notes }, because));
  if (step === 'note') return [noted];
  const stop = sql(stage, 'stop-receiver', input.options.socket, [stopReceiver(dialect.name)], because);
  // MariaDB's receiver connects once more to tell its source, and would wait a second for a lost host.
  const lost = facts.peers.find(({ address, unreachable }) => unreachable && address === replication?.host);
  const lostServer = lost &&
    dialect.name === 'mariadb' && { lostServer: { address: lost.address, port: input.options.port } };
  return [noted, evenPaused({ ...stop, step: { ...stop.step, ...lostServer } })];
};

/** Fetches missing transactions from another replica. The server's own relay log is applied by now. */
export const fetchWants = (context: RoleContext, { from, because }: Decided<'fetch'>): readonly Want[] => {
  const { stage, input, facts, dialect, present } = context;
  const { replication, version } = present.server;
  const credential = lastKnown(facts.secrets)?.value.credentials['replication'];
  if (credential === undefined) return [waitFor('barrier', 'the secret is read', ['the secret'], because)];
  const isThere = replication?.host === from.address;
  const reason = isThere && replication.error !== '' ? `${because}: ${replication.error}` : because;
  const waiting = waitFor('local', `it has caught up from ${from.instance}`, [from.instance], reason);
  if (isThere && replication.io !== 'stopped')
    return replication.sql === 'stopped'
      ? applyWants(context, because)
      : [...freeApplierWants(context), waiting];
  if (isThere && needsData(replication) !== undefined)
    return [
      refuse(reason, `promote the server that has them: run agent promote --writer-gone on ${from.instance}`),
    ];
  const source = {
    address: from.address,
    port: input.options.port,
    credential,
    tls: sourceTls(context, from.address),
  };
  const statements = [
    ...(replication === undefined ? [] : dialect.stopReplication),
    ...(replication === undefined && present.marker.former !== undefined ? dialect.resumeAfterLog : []),
    ...dialect.replicateFrom(source, true, version),
  ];
  return [
    ...stopWaitingWants(context),
    ...(replication === undefined ? attachWants(context) : []),
    sql(stage, 'fetch', input.options.socket, statements, because),
    waiting,
  ];
};
