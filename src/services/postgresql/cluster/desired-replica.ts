/** The wants of a standby: it follows the primary, drains, or fetches from another replica. Pure. */

import { historyName } from '../../../lib/postgresql-wal.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Voter } from '../../../model/roles.ts';
import type { DoWant, Want } from '../../../model/want.ts';
import type { WitnessNote } from '../../../protocol/durability/testimony.ts';
import { isCurrent } from '../../../protocol/durability/testimony.ts';
import { activationOf, activeEpoch } from '../../../protocol/record/epochs.ts';
import { isReader } from '../../../protocol/record/readers.ts';
import { delayOf } from '../../common/replication/delay.ts';
import type { Decided } from '../../common/replication/driver.ts';
import { untilInSync } from '../../common/replication/in-sync.ts';
import { inIncarnation, isUnattached, unattachedNote, witnessNote } from '../../common/replication/notes.ts';
import { evenFull, evenPaused, refuse, stopUnit, waitFor } from '../../common/wants.ts';
import { placesOf } from '../places.ts';
import { delayWants, trimWants } from './desired-delay.ts';
import { orderWants } from './desired-fill.ts';
import { readerSetting } from './places.ts';
import { positions, showPosition, tipOf } from './position.ts';
import type { Context } from './present.ts';
import type { Obstacle } from './rejoin.ts';
import { deadEndOf, isFresh, needsPosition, obstacleOf } from './rejoin.ts';
import type { HolderReport } from './reports.ts';
import { holderReport, memberOf, otherWitnesses, reportBy, witnessNoteOf } from './reports.ts';
import { returnedOf, returnedWants } from './returned.ts';
import { draining, receivingFrom, settingSteps } from './role-settings.ts';
import type { Pass } from './steps.ts';
import { noteStep, removeStep, sqlStep, untilServer } from './steps.ts';
import { hasCaughtUp } from './testimony.ts';

/** A former primary abstains only until it is given a source. */
export const attachSteps = (pass: Pass, address: string, because: string, more = {}): readonly DoWant[] => [
  ...(isUnattached(pass.facts, pass.input.service)
    ? [noteStep(pass, unattachedNote(pass.input.service).clear(), 'it replicates again')]
    : []),
  ...settingSteps(
    pass,
    {
      ...receivingFrom(pass, address),
      ...(isReader(pass.input.config, pass.facts) && { [readerSetting]: 'on' }),
      ...more,
    },
    because,
  ),
];

export const drainWants = (context: Context, because: string): readonly Want[] => {
  const resuming = context.server.isReplayPaused
    ? [sqlStep(context, 'resume', ['SELECT pg_wal_replay_resume()'], because)]
    : [];
  return [
    ...[...settingSteps(context, draining, because), ...resuming].map(evenPaused).map(evenFull),
    untilServer(context, 'all received WAL is replayed', because),
  ];
};

/** The primary's position from its own answer, if that is on the timeline that its agent has reported. */
const confirmedPosition = ({ observed }: Context, { executed }: HolderReport): string | undefined => {
  const answer = observed.cluster?.primary;
  const tip = tipOf(executed);
  return answer?.kind === 'known' && answer.value.timeline === tip?.timeline
    ? showPosition([{ ...tip, end: answer.value.flushed }])
    : undefined;
};

/** Data that has caught up before is a witness of a new epoch at once. New data must first have all that the primary has now. */
const nextNote = (context: Context, primary: HolderReport): WitnessNote | undefined => {
  const { input, facts, member, server } = context;
  const note = witnessNoteOf(input, facts);
  const marks = [member.server];
  const { epoch, voters, baseGtid } = primary.entry;
  const current = isCurrent(note, epoch, marks) ? note : undefined;
  if (
    current === undefined &&
    !needsPosition(primary) &&
    hasCaughtUp({ server: member.server, position: server.executed, note })
  )
    return { epoch, voters, marks, needs: baseGtid };
  const needs = confirmedPosition(context, primary);
  return needs !== undefined && (current?.voters ?? -1) < primary.waitsForList
    ? { epoch, voters: primary.waitsForList, marks, needs }
    : undefined;
};

/**
 * Where the record has the new primary's position, a drained standby within that history need not ask the primary. So a primary that is
 * lost around its promotion has witnesses.
 */
const noteFromRecord = ({ input, facts, member, server }: Context): WitnessNote | undefined => {
  const record = lastKnown(facts.roles)?.value;
  const claim = activeEpoch(facts);
  const note = witnessNoteOf(input, facts);
  const needs = record && claim && activationOf(record, claim.epoch)?.position;
  if (claim === undefined || needs === undefined || note === undefined || note.epoch >= claim.epoch)
    return undefined;
  const mayFollow =
    server.isDrained &&
    server.later.length === 0 &&
    !isUnattached(facts, input.service) &&
    positions.contains(needs, server.executed);
  return mayFollow && hasCaughtUp({ server: member.server, position: server.executed, note })
    ? { epoch: claim.epoch, voters: claim.voters, marks: [member.server], needs }
    : undefined;
};

const witnessSteps = (context: Context, note: WitnessNote | undefined): readonly DoWant[] =>
  note === undefined
    ? []
    : [
        evenPaused(
          noteStep(
            context,
            witnessNote(context.input.service).write(inIncarnation(context.facts, note)),
            'it vouches for the commits that it acknowledges',
          ),
        ),
      ];

const untilStreaming = (context: Context, primary: Voter): Want => {
  const answer = context.observed.cluster?.primary;
  const until = `it streams from ${primary.address}`;
  return answer?.kind === 'unknown'
    ? { ...waitFor('barrier', until, [primary.instance], answer.because), idle: true }
    : untilServer(context, until, 'it connects');
};

const repairWants = (context: Context, { kind, because }: Obstacle): readonly Want[] => {
  const { stage, input, facts, member, server } = context;
  const { unit, data } = placesOf(input);
  if (kind === 'errant')
    return [
      ...returnedWants(context, false),
      ...settingSteps(context, {}, because),
      refuse(
        `this server cannot replicate: ${because}`,
        'read what you need from it (agent sql), then run agent rebuild',
      ),
    ];
  if (kind === 'dead-end')
    return [
      stopUnit(stage, unit, because),
      ...server.later
        .toReversed()
        .map(({ timeline }) => removeStep(context, `${data}/pg_wal/${historyName(timeline)}`, because)),
      untilServer(context, 'it has restarted', because),
    ];
  // Without another witness, this may be the only data besides the primary's.
  const keeps = kind === 'copy' && member.phase !== 'blank' && otherWitnesses(input, facts).length === 0;
  const { saves } = returnedOf(input, facts, context.observed) ?? {};
  return [
    ...returnedWants(context, true),
    ...orderWants(context, { method: kind, keeps, ...(saves && { saves }) }, because),
  ];
};

export const fetchWants = (context: Context, { from, because }: Decided<'fetch'>): readonly Want[] => {
  const { input, facts, server } = context;
  const deadEnd = server.isDrained && deadEndOf(server, reportBy(input, facts, from.instance).executed ?? '');
  return deadEnd
    ? repairWants(context, deadEnd)
    : [
        ...attachSteps(context, from.address, because, draining),
        untilServer(context, `it has caught up from ${from.instance}`, because),
      ];
};

const streamingWants = (context: Context, { writer, epoch }: Decided<'follow'>): readonly Want[] => {
  const { input, facts, member, server, role } = context;
  const primary = holderReport(input, facts);
  const because = `${writer.instance} holds epoch ${epoch}`;
  const untilWritable = [waitFor('barrier', 'the primary is writable', [writer.instance], because)];
  if (primary === undefined) return server.streams ? [] : untilWritable;
  // A standby that is attached before the promotion acknowledges the first commit sooner.
  const isReady =
    primary.admitsReplicas ||
    (member.phase === 'member' &&
      server.later.length === 0 &&
      !isUnattached(facts, input.service) &&
      positions.contains(primary.executed, server.executed));
  if (!isReady) return untilWritable;
  // WAL that still comes from another server may lead out of the primary's history.
  if (server.source !== primary.address && !server.isDrained) return drainWants(context, because);
  const obstacle = primary.admitsReplicas ? obstacleOf(input, facts, context, primary) : undefined;
  if (obstacle !== undefined)
    return confirmedPosition(context, primary) === undefined
      ? [untilStreaming(context, primary)]
      : repairWants(context, obstacle);
  const note = noteFromRecord(context) === undefined ? nextNote(context, primary) : undefined;
  const attaching = attachSteps(context, primary.address, because);
  // A pause does not hold a drain back, and so not its end: commits may wait for this replica.
  const endsDrain =
    server.isDrained &&
    !isUnattached(facts, input.service) &&
    !server.overridden.includes('primary_conninfo');
  const steps = [
    ...returnedWants(context, false),
    ...witnessSteps(context, note),
    ...(endsDrain ? attaching.map(evenPaused) : attaching),
  ];
  if (steps.length > 0 || !server.streams) return [...steps, untilStreaming(context, primary)];
  const catchingUp = {
    ...waitFor('barrier', 'it has caught up with the primary', [primary.instance], because),
    due: facts.at.mono + 300,
  };
  return role.durability?.report.witness === undefined
    ? [catchingUp]
    : untilInSync(input, facts, primary.instance);
};

/** The delayed replica is not drained. Undefined for any other, and if its data has to be replaced. */
const delayedWants = (context: Context): readonly Want[] | undefined => {
  const { input, facts, server } = context;
  if (server.delaySeconds === undefined || delayOf(input, facts, server.delaySeconds) === undefined)
    return undefined;
  const primary = holderReport(input, facts);
  if (primary?.admitsReplicas !== true) return [];
  const attaching = attachSteps(context, primary.address, `${primary.instance} is the primary`);
  if (server.isReplayPaused)
    return [
      ...attaching,
      waitFor(
        'barrier',
        'its replay is resumed',
        ['an operator'],
        'an operator has paused the delayed replica',
      ),
    ];
  if (obstacleOf(input, facts, context, primary) !== undefined) return undefined;
  // Its note has to name the epoch whose WAL it still replays, or no rewind could be proved safe.
  if (server.timeline !== tipOf(primary.executed)?.timeline && server.holdsBack)
    return [...attaching, ...trimWants(context, primary)];
  return [
    ...attaching,
    ...witnessSteps(context, nextNote(context, primary)),
    ...(server.streams || server.holdsBack ? [] : [untilStreaming(context, primary)]),
  ];
};

export const followWants = (context: Context, decision: Decided<'follow'>): readonly Want[] => [
  ...witnessSteps(context, noteFromRecord(context)),
  ...delayWants(context),
  ...(delayedWants(context) ?? streamingWants(context, decision)),
];

/** New data takes no connections until it has streamed enough WAL to be consistent. */
export const freshWants = (pass: Pass): readonly Want[] => {
  const { input, facts, observed } = pass;
  const member = memberOf(observed);
  const primary = holderReport(input, facts);
  const unit = lastKnown(observed.unit)?.value;
  if (member === undefined || primary?.admitsReplicas !== true || !isFresh(input, facts, member)) return [];
  if (member.fill?.method === 'rewind' && (unit?.restarts ?? 0) >= 5)
    return orderWants(pass, { method: 'copy', keeps: false }, 'the server does not start after pg_rewind');
  const isStarted = unit?.active === 'active' && lastKnown(observed.disk)?.value.server !== undefined;
  return isStarted ? attachSteps(pass, primary.address, 'the new data needs the WAL since its copy') : [];
};
