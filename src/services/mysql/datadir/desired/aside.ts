/**
 * Moves this server's data aside: because an operator asked for it, the old primary repairs itself, the cluster is rewound,
 * or the server is blank where it needs a copy. It can be interrupted at any point:
 *
 * 1. `.hostkeel-init.json` is set to `aside`, and a directory is made in `lost+found`. Then the server is stopped. If the
 *    agent dies now, the marker is still there, so the next agent goes on using the data.
 * 2. The marker is moved into that directory. From that rename on, the data is given up.
 * 3. The other entries follow, one by one. After an interruption the remaining ones are moved.
 * 4. If nothing is to be kept, that directory is deleted before new data arrives.
 *
 * The data directory is then empty, and is filled like that of any new server.
 */

import { batches } from '../../../../lib/batches.ts';
import type { Facts } from '../../../../model/facts.ts';
import type { NoteWrites } from '../../../../model/note.ts';
import { lastKnown } from '../../../../model/reading.ts';
import type { RebuildOrder } from '../../../../model/rebuild.ts';
import type { Want } from '../../../../model/want.ts';
import { beganWithData, lastActivated } from '../../../../protocol/record/epochs.ts';
import { unattachedNote } from '../../../common/replication/notes.ts';
import { stopUnit } from '../../../common/wants.ts';
import { command, note, refuse, waitFor, write } from '../../desired/steps.ts';
import { dialects } from '../../dialect/index.ts';
import {
  astrayNote,
  errantNote,
  followingNote,
  rebuildNote,
  renewalNote,
  strandedNote,
} from '../../notes.ts';
import { type DatadirState, markerOf, type Observed } from '../../observed.ts';
import type { Input } from '../../options.ts';
import { wasSaved } from '../../rejoin/repair.ts';
import { encodeMarker, type InitRecord, keptFolder, keptName, names } from '../marker.ts';
import { decideRebuild } from '../rebuild.ts';
import { hadPrimary } from './adoption.ts';
import { foreignEntries } from './foreign.ts';
import { inside } from './inside.ts';
import { removalWants } from './removal.ts';
import { makePrivate, newUuid, readBack } from './scratch.ts';

type Go = Extract<RebuildOrder, { readonly kind: 'go' }>;

/** A command line has a size limit, and a server may have very many databases and logs. */
const entriesAtOnce = 500;

/** An existing entry with the same name is kept, as a numbered backup. */
const moveInto = (
  { service, options }: Input,
  subject: string,
  kept: string,
  from: readonly string[],
): Want => {
  const argv = ['/bin/mv', '--backup=numbered', '--target-directory=.', '--', ...from];
  return command(
    service,
    subject,
    inside(options.datadir, `${keptFolder}/${kept}`, argv),
    "the old data is moved aside for the cluster's data",
  );
};

/** Stops the server, because files must not be moved while it runs. Undefined once it is down. */
const stopWants = (stage: string, observed: Observed, because: string): readonly Want[] | undefined => {
  const { unit, server } = observed;
  const { unit: name } = dialects[observed.dialect];
  if (unit.kind === 'unknown')
    return [waitFor('local', `whether ${name} runs is known`, [name], unit.because)];
  if (unit.value.active === 'deactivating') return [waitFor('local', `${name} is stopped`, [name], because)];
  if (!['inactive', 'failed'].includes(unit.value.active))
    return [stopUnit(stage, name, because), waitFor('local', `${name} has stopped`, [name], because)];
  return server.kind === 'unknown'
    ? undefined
    : [refuse(`a server is running on this data outside of ${name}`, 'stop it')];
};

const asked = "this server is being rebuilt from the cluster's data";

/** Does what needs disk space before the server is stopped, so that on a full disk the server keeps running. */
const prepare = (
  { service, options }: Input,
  facts: Facts,
  discards: boolean,
  { kept = keptName(facts.at.wall), server = newUuid(facts) }: Partial<InitRecord> = {},
  because = asked,
): readonly Want[] => {
  const folder = `${options.datadir}/${keptFolder}`;
  const record: InitRecord = { v: 1, phase: 'aside', server, kept, ...(discards ? { discards } : {}) };
  return [
    write(service, `${options.datadir}/${names.init}`, 'root', encodeMarker(record), because),
    makePrivate(service, folder, 'root', because),
    makePrivate(service, `${folder}/${kept}`, 'root', because),
    readBack('the directory for the old data exists'),
  ];
};

/** Clears the notes about the old server, which do not apply to the new one, and notes the rebuild. */
const notesOver = (
  { service }: Input,
  facts: Facts,
  { server: of, repairs, copy }: Pick<Go, 'server' | 'repairs' | 'copy'>,
): NoteWrites => {
  // Somebody else may have made it replicate without the agent seeing that.
  const doubted = wasSaved(service, facts, of) ? [] : [unattachedNote];
  const over = [followingNote, astrayNote, errantNote, strandedNote, renewalNote, ...doubted];
  return Object.assign(
    {},
    ...over.map((one) => one(service).clear()),
    rebuildNote(service).write({ of, at: facts.at.wall, repairs: repairs || undefined, copy }),
  );
};

const giveUp = (input: Input, kept: string): readonly Want[] => {
  const { service, options } = input;
  const { datadir } = options;
  const marker = `${datadir}/${names.marker}`;
  return [
    moveInto(input, 'give-up', kept, [marker]),
    command(
      service,
      'sync-given-up',
      ['/bin/sync', '-f', datadir],
      "the marker's move must reach the disk first",
    ),
    readBack('the marker is gone'),
  ];
};

const placeIn = ({ init }: DatadirState): InitRecord | undefined =>
  init.kind === 'ok' && init.value.phase === 'aside' ? init.value : undefined;

/** Steps 1 and 2. `last`: the wants that come right before the marker is moved. */
const untilGivenUp = (
  input: Input,
  facts: Facts,
  observed: Observed,
  state: DatadirState,
  { discards, last }: { readonly discards: boolean; readonly last: readonly Want[] },
): readonly Want[] => {
  const place = placeIn(state);
  const isReady = place?.kept !== undefined && state.kept?.includes(place.kept) === true;
  if (!isReady || (place.discards ?? false) !== discards) return prepare(input, facts, discards, place);
  return stopWants(input.service, observed, asked) ?? [...last, ...giveUp(input, place.kept)];
};

/** Gives up the data for a rebuild. Undefined when none was ordered, or when there is an objection. */
export const giveUpWants = (
  input: Input,
  facts: Facts,
  observed: Observed,
  state: DatadirState,
): readonly Want[] | undefined => {
  const { rebuild: order, peersAsked = 0 } = facts;
  if (order?.kind !== 'go' || markerOf(observed)?.server !== order.server) return undefined;
  if (!['plan', 'well'].includes(decideRebuild(input, facts, observed).kind)) return undefined;
  if (order.toldSince === undefined || peersAsked <= order.toldSince)
    return [
      waitFor('local', "the other agents can read this host's new status", ['the other agents'], asked),
    ];
  const { step } = note(input.service, 'rebuild', { notes: notesOver(input, facts, order) }, asked);
  const event = `${input.service} is rebuilt: its data is ${order.discards ? 'deleted' : 'moved aside'}, and fetched anew`;
  const last: readonly Want[] = [{ kind: 'do', step: { ...step, event } }];
  return untilGivenUp(input, facts, observed, state, { discards: order.discards, last });
};

/**
 * Drops a server that the agent created before the cluster began with adopted data. It has no transaction and never listened
 * on the network. Undefined for any other server.
 */
export const dropBlankWants = (
  input: Input,
  facts: Facts,
  observed: Observed,
  state: DatadirState,
): readonly Want[] | undefined => {
  const marker = markerOf(observed);
  const record = lastKnown(facts.roles)?.value;
  if (marker === undefined || marker.decided || marker.adopted || !beganWithData(record)) return undefined;
  const primary = record && lastActivated(record)?.holder.instance;
  // If the primary's own data is gone, this blank server stays: its new identity tells the others so.
  if (primary === undefined || primary === lastKnown(facts.identity)?.value.instance) return undefined;
  const { server } = observed;
  const isBlank = server.kind === 'known' ? server.value.blank : placeIn(state)?.discards === true;
  return isBlank ? untilGivenUp(input, facts, observed, state, { discards: true, last: [] }) : undefined;
};

/**
 * Moves aside data that a package's installation created and nobody used. It has no marker, so this continues at step 3. The
 * data is kept, because its files do not show changes that bypassed the binary log. Undefined for any other data, and for
 * data offered for adoption.
 */
export const untouchedWants = (
  input: Input,
  facts: Facts,
  observed: Observed,
): readonly Want[] | undefined =>
  observed.untouched && (!input.options.adopt || hadPrimary(facts) === true)
    ? prepare(input, facts, false, {}, 'the package created this data, and it was never used')
    : undefined;

/**
 * Puts aside whatever the data directory holds, and keeps it. `first`: the wants that come before the server is stopped. Undefined
 * once the directory is empty.
 */
export const allAsideWants = (
  input: Input,
  facts: Facts,
  observed: Observed,
  first: readonly Want[],
  because = 'the cluster is rewound',
): readonly Want[] | undefined => {
  const { datadir } = observed;
  if (datadir.kind === 'unknown')
    return [waitFor('local', 'the data directory is read', [input.options.datadir], datadir.because)];
  const state = datadir.value;
  const place = placeIn(state);
  if (state.marker.kind === 'absent') {
    // A copy that was under way leaves its record, and perhaps a part of the data.
    const isUsed = state.init.kind !== 'absent' || foreignEntries(state).length > 0;
    return place === undefined && isUsed
      ? prepare(input, facts, false, {}, because)
      : asideWants(input, observed, state);
  }
  if (place?.kept === undefined || place.discards || state.kept?.includes(place.kept) !== true)
    return prepare(input, facts, false, place, because);
  const stopping = stopWants(input.service, observed, because);
  return stopping === undefined ? giveUp(input, place.kept) : [...first, ...stopping];
};

/** Puts an upgraded server's data aside, as for a rebuild. Undefined once the directory is empty. */
export const rollbackAsideWants = (
  input: Input,
  facts: Facts,
  observed: Observed,
): readonly Want[] | undefined => {
  const because = 'the upgrade is rolled back';
  const marker = markerOf(observed);
  const wants = allAsideWants(input, facts, observed, [], because);
  if (marker === undefined || rebuildNote(input.service).read(facts.state).of === marker.server) return wants;
  return [
    note(input.service, 'rebuild', { notes: notesOver(input, facts, marker) }, because),
    ...(wants ?? []),
  ];
};

/** Steps 3 and 4, once the marker is gone. Undefined when no old data is in the way any more. */
export const asideWants = (
  input: Input,
  observed: Observed,
  state: DatadirState,
): readonly Want[] | undefined => {
  const { service, options } = input;
  if (state.marker.kind !== 'absent' || state.init.kind !== 'ok') return undefined;
  const { phase, kept, discards } = state.init.value;
  if (phase !== 'aside' || kept === undefined) return undefined;
  const left = foreignEntries(state);
  if (left.length === 0)
    return discards && state.kept?.includes(kept) ? removalWants(input, observed, [kept]) : undefined;
  const stopping = stopWants(service, observed, 'its data is being moved aside');
  if (stopping !== undefined) return stopping;
  const folder = `${options.datadir}/${keptFolder}`;
  const to = `${folder}/${kept}`;
  const because = "the old data is moved aside for the cluster's data";
  const paths = left.map((entry) => `${options.datadir}/${entry}`);
  return [
    // fsck may have recreated lost+found without its contents.
    makePrivate(service, folder, 'root', because),
    makePrivate(service, to, 'root', because),
    ...batches(paths, entriesAtOnce).map((part, i) => moveInto(input, `put-aside-${i}`, kept, part)),
    readBack('nothing is left of the old data'),
  ];
};
