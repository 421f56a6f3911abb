/**
 * Initialises an empty data directory, or says why it cannot. It can be interrupted at any point:
 *
 * 1. `.hostkeel-init.json` says `making`: system tables are created in the agent's scratch directory. After an interruption
 *    only that directory is removed and made again. Or it says `copying`: a unit fills the scratch directory with another
 *    server's data (copy.ts).
 * 2. It says `moving`: the scratch directory is complete and on disk. Its entries are renamed into the data directory one by
 *    one, never over an existing one. After an interruption the remaining ones are moved.
 * 3. When none is left, the marker is written and `.hostkeel-init.json` is removed. No server starts without the marker.
 *
 * The scratch directory is inside the data directory, which may be a mount point. No data outside it is ever removed.
 */

import { showSize } from '../../../../lib/quantity.ts';
import { docPage } from '../../../../model/remedies.ts';
import type { Want } from '../../../../model/want.ts';
import { command, refuse, write } from '../../desired/steps.ts';
import { encodeMarker, type InitRecord, keptFolder, type Marker, names } from '../marker.ts';
import { hadPrimary } from './adoption.ts';
import { copyWants } from './copy.ts';
import { foreignEntries } from './foreign.ts';
import { inside } from './inside.ts';
import {
  type DatadirInput,
  identityOf,
  makeScratch,
  newUuid,
  readBack,
  removeInterrupted,
  removeScratch,
  writeInit,
} from './scratch.ts';

const markerOf = (
  input: DatadirInput,
  server: string,
  { adopted, restored, unpreceded }: Pick<Marker, 'adopted' | 'unpreceded'> & Pick<InitRecord, 'restored'>,
): Marker => ({
  v: 1,
  cluster: input.cluster,
  incarnation: input.incarnation,
  dialect: input.dialect.name,
  server,
  // Data restored from a backup also predates the cluster.
  adopted: adopted || restored !== undefined,
  ...(restored === undefined ? {} : { restored }),
  ...(unpreceded === undefined ? {} : { unpreceded }),
  // Data that joins a running cluster stays on the network: its server may be running and have clients.
  decided: adopted && hadPrimary(input.facts) === true,
});

const writeMarker = (input: DatadirInput, marker: Marker, because: string): readonly Want[] => [
  write(input.stage, `${input.datadir}/${names.marker}`, 'root', encodeMarker(marker), because),
  readBack('the marker is found'),
];

/**
 * The system tables, redo and undo logs of a new server take half of this. The space is checked first, because the server's
 * programs do not fail on a full disk: they wait for space for ever.
 */
const newServerBytes = 256 * 1024 * 1024;

const tooSmall = ({ datadir, state }: DatadirInput): Want => ({
  kind: 'refuse',
  exit: 'unavailable',
  because: `the file system of ${datadir} has ${showSize(state.freeBytes)} free, and a new server needs ${showSize(newServerBytes)}`,
  remedy: `free space on the file system of ${datadir} (df ${datadir}), or mount a larger one there`,
});

const sync = (stage: string, subject: string, path: string): Want =>
  command(stage, subject, ['/bin/sync', '-f', path], 'the data must be on disk before it is marked complete');

const writeOwnFiles = ({ stage, dialect, datadir }: DatadirInput, server: string): readonly Want[] =>
  dialect
    .ownFiles(server)
    .map((file) =>
      write(stage, `${datadir}/${file.name}`, 'mysql', file.content, 'it holds the server_uuid'),
    );

const make = (input: DatadirInput): readonly Want[] => {
  const { stage, dialect, datadir, state } = input;
  // An interrupted attempt takes up space, so it is removed before the free space is checked.
  if (state.scratch !== undefined) return removeInterrupted(input);
  if (state.freeBytes < newServerBytes) return [tooSmall(input)];
  const scratch = `${datadir}/${names.scratch}`;
  const begun = state.init.kind === 'ok' && state.init.value.unpreceded ? { unpreceded: true as const } : {};
  const record = { v: 1, server: identityOf(input), ...begun } as const;
  const sqlFile = `${scratch}/init.sql`;
  const why = `${datadir} is empty`;
  return [
    writeInit(
      input,
      { ...record, phase: 'making' },
      `${why}: this file lets an interrupted initialisation resume`,
    ),
    makeScratch(input, why),
    write(stage, sqlFile, 'mysql', dialect.initialSql, why),
    command(stage, 'initialise', dialect.initialise(`${scratch}/data`, sqlFile), why, 'mysql'),
    sync(stage, 'sync-scratch', scratch),
    writeInit(input, { ...record, phase: 'moving' }, 'the system tables are complete'),
    readBack('the new system tables are found'),
  ];
};

const move = (input: DatadirInput, { server, ...origin }: InitRecord): readonly Want[] => {
  const { stage, dialect, datadir, state } = input;
  const own = dialect.ownFiles(server);
  const left = (state.scratch ?? []).filter((entry) => !own.some((file) => file.name === entry));
  const twice = left.filter((entry) => state.entries.includes(entry));
  if (twice.length > 0) {
    return [
      refuse(
        `${datadir} got ${twice.join(', ')} from another process while it was being initialised`,
        `move ${twice.join(', ')} away; what the agent made is in ${datadir}/${names.scratch}/data`,
      ),
    ];
  }
  if (left.length > 0) {
    const argv = ['/bin/mv', '--no-clobber', `--target-directory=${datadir}`, '--', ...left];
    return [
      command(
        stage,
        'move-up',
        inside(datadir, `${names.scratch}/data`, argv),
        'the system tables are complete',
      ),
      readBack('all entries are moved'),
    ];
  }
  return [
    ...writeOwnFiles(input, server),
    ...(state.scratch === undefined
      ? []
      : [removeScratch(input, 'the scratch directory is no longer needed')]),
    sync(stage, 'sync-datadir', datadir),
    ...writeMarker(
      input,
      markerOf(input, server, { ...origin, adopted: false }),
      'the data directory is complete',
    ),
  ];
};

const adopt = (input: DatadirInput): readonly Want[] => {
  const { state } = input;
  const server = state.autoUuid ?? newUuid(input.facts);
  return [
    ...(state.autoUuid === undefined ? writeOwnFiles(input, server) : []),
    ...writeMarker(
      input,
      markerOf(input, server, { adopted: true }),
      'adopt: true, and there is data without a marker',
    ),
  ];
};

const withoutMarker = (input: DatadirInput): readonly Want[] => {
  const { datadir, state } = input;
  if (state.init.kind === 'broken') {
    return [refuse(`${datadir}/${names.init} cannot be parsed: ${state.init.because}`, unreadable)];
  }
  if (state.init.kind === 'ok' && state.init.value.phase === 'moving') {
    return move(input, state.init.value);
  }
  const foreign = foreignEntries(state);
  if (foreign.length === 0) return copyWants(input) ?? make(input);
  if (input.adopt) return adopt(input);
  const some = foreign.slice(0, 5).join(', ');
  return [
    refuse(
      `${datadir} holds data without a marker of this agent (${some}${foreign.length > 5 ? ', …' : ''})`,
      `move it out of ${datadir}; or let a new cluster begin with it: adopt: true in the options of the service (${docPage('mysql/adopting')})`,
    ),
  ];
};

const unreadable = 'upgrade the agent to the version that wrote it, or move the data directory away';

/** Why data with a marker is not this cluster's; undefined when it is. */
const foreignDataRefusal = (input: DatadirInput, marker: Marker): Want | undefined => {
  const { datadir, dialect, state } = input;
  const own = `${input.cluster}/${input.incarnation}`;
  if (marker.cluster !== input.cluster || marker.incarnation !== input.incarnation) {
    return refuse(
      `${datadir} belongs to cluster ${marker.cluster}/${marker.incarnation}, this host to ${own}`,
      `move the data away, or set cluster.incarnation to ${marker.incarnation} on all hosts when the data moved with them`,
    );
  }
  if (marker.dialect !== dialect.name) {
    return refuse(
      `${datadir} was made by ${marker.dialect}, but this host runs ${dialect.name}`,
      'set option dialect',
    );
  }
  const isOwn = [undefined, marker.server, marker.former].includes(state.autoUuid);
  if (dialect.ownFiles('').length > 0 && !isOwn) {
    return refuse(
      `${datadir}/auto.cnf says server ${state.autoUuid}, the marker says ${marker.server}`,
      'a copy of data must not keep its identity: restore auto.cnf, or move the data away',
    );
  }
  return undefined;
};

/** Removes the empty directory that was made for a rebuild which was then called off. */
const emptyKept = ({ stage, datadir, state }: DatadirInput): readonly Want[] => {
  const kept = state.init.kind === 'ok' ? state.init.value.kept : undefined;
  if (kept === undefined || !state.kept?.includes(kept)) return [];
  const argv = ['/bin/rmdir', '--ignore-fail-on-non-empty', kept];
  return [command(stage, 'rm-kept', inside(datadir, keptFolder, argv), 'nothing was put aside')];
};

/** The wants that set up the data directory; empty when it has this cluster's marker. */
export const datadirWants = (input: DatadirInput): readonly Want[] => {
  const { datadir, state, stage } = input;
  const { marker } = state;
  if (marker.kind === 'broken') {
    return [refuse(`${datadir}/${names.marker} cannot be parsed: ${marker.because}`, unreadable)];
  }
  if (marker.kind === 'absent') return withoutMarker(input);
  const refusal = foreignDataRefusal(input, marker.value);
  if (refusal !== undefined) return [refusal];
  // A rollback writes the new identity to the marker first.
  const { server, former } = marker.value;
  if (former !== undefined && state.autoUuid === former) return writeOwnFiles(input, server);
  const path = `${datadir}/${names.init}`;
  // This also clears the init record of a rebuild that was called off.
  const because = 'the data directory has its marker';
  return state.init.kind === 'absent'
    ? []
    : [
        ...emptyKept(input),
        {
          kind: 'do',
          step: { id: `${stage}/file.remove/${path}`, kind: 'file.remove', path, lasting: true, because },
        },
      ];
};
