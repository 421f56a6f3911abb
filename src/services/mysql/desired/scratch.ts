/** What every way from an empty directory to ours is made of. Pure. */
import { createHash } from 'node:crypto';
import type { Facts } from '../../../model/facts.ts';
import type { JsonObject } from '../../../model/json.ts';
import { lastKnown, type Reading } from '../../../model/reading.ts';
import type { Want } from '../../../model/want.ts';
import type { CopyPlace } from '../copies.ts';
import type { Dialect } from '../dialect/dialect.ts';
import { encodeMarker, type InitRecord, names } from '../marker.ts';
import type { CopyState, DatadirState, LogReach } from '../observed.ts';
import type { Seed } from './seed.ts';
import { command, waitFor, write } from './steps.ts';

export interface DatadirInput {
  readonly stage: string;
  readonly dialect: Dialect;
  readonly datadir: string;
  readonly adopt: boolean;
  readonly cluster: string;
  readonly incarnation: string;
  readonly facts: Facts;
  readonly state: DatadirState;
  /** What an empty directory is filled with. */
  readonly seed: Seed;
  /** Where the cluster begins with a backup and has no data yet. */
  readonly beginning?: Beginning;
  /** The copy that was begun for it. */
  readonly copy?: Reading<CopyState>;
  /** While that is a backup of this cluster. */
  readonly reach?: Reading<LogReach>;
  /** Where a copy is asked for. */
  readonly place: CopyPlace;
}

/** What is known of copies for the present data directory: {} where none came to nothing. */
export const copyNoteKey = (service: string): string => `${service}.copy`;

export const copyNoteOf = ({ state }: Facts, service: string): JsonObject =>
  state.notes[copyNoteKey(service)] ?? {};

/** Differs for each data directory that is ever made; made of facts, because pure code has no dice. */
export const newUuid = (facts: Facts): string => {
  const instance = lastKnown(facts.identity)?.value.instance ?? '';
  const { machineId, bootId } = facts.host;
  const hex = createHash('sha256')
    .update(JSON.stringify([instance, machineId, bootId, facts.at.wall, facts.at.mono]))
    .digest('hex');
  // Version 8 (of our own making), variant 1.
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(13, 16)}-a${hex.slice(17, 20)}-${hex.slice(20, 32)}`;
};

export const writeInit = (input: DatadirInput, record: InitRecord, because: string): Want =>
  write(input.stage, `${input.datadir}/${names.init}`, 'root', encodeMarker(record), because);

export const removeScratch = ({ stage, datadir }: DatadirInput, because: string): Want =>
  command(stage, 'rm-scratch', ['/bin/rm', '-rf', '--', `${datadir}/${names.scratch}`], because);

export const readBack = (until: string): Want =>
  waitFor('local', until, ['the data directory'], 'it is read again');

/** Our own directory inside of the data directory; the server's user fills it. */
export const makeScratch = ({ stage, datadir }: DatadirInput, because: string): Want => {
  const path = `${datadir}/${names.scratch}`;
  const id = `${stage}/directory.ensure/${path}`;
  const step = {
    id,
    kind: 'directory.ensure',
    path,
    mode: 0o700,
    owner: 'mysql',
    group: 'mysql',
    because,
  } as const;
  return { kind: 'do', step };
};

/** The same for whatever fills the directory: an interrupted attempt does not change it. */
export const identityOf = ({ state, facts }: DatadirInput): string =>
  state.init.kind === 'ok' ? state.init.value.server : newUuid(facts);

/** `wants`: what is to be done, or waited for, before this host's data directory is filled. */
export type Beginning =
  | { readonly kind: 'restore'; readonly which: string; readonly because: string }
  | { readonly kind: 'wait'; readonly wants: readonly Want[] };
