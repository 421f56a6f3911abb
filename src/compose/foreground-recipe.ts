/**
 * What the engine made of a file of plain commands, kept in the home. It is a cache: one that is missing, damaged or made of
 * anything else is ignored.
 */
import { existsSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Broker } from '../config/up/predecessor.ts';
import type { Snapshot } from '../config/up/snapshot.ts';
import type { Wish } from '../config/up/wish.ts';
import type { UpService } from '../model/foreground.ts';
import { programPath, unitNameOf } from '../model/program.ts';
import type { LoadedRecord } from '../model/state.ts';

export interface Recipe {
  /** What `agent up` says before it starts anything. */
  readonly remarks: readonly string[];
  readonly broker?: Broker | undefined;
  /** Of all services, in the order of the file. */
  readonly rows: readonly (readonly [service: string, row: UpService])[];
  /** In waves. Each comes in a later one than those that it depends on. */
  readonly starts: readonly (readonly { readonly service: string; readonly loaded: LoadedRecord }[])[];
}

export interface Kept {
  /** Who asked for what. */
  readonly key: string;
  readonly snapshot: Snapshot;
  /** What the engine left in the home. */
  readonly traces: string;
  readonly recipe: Recipe;
}

const pathIn = (home: string): string => join(home, 'recipe.json');

/** `version` is that of this program: another one may make something else of the same files. */
export const keyOf = (wish: Wish, version: string): string =>
  JSON.stringify([version, process.geteuid?.(), process.getegid?.(), resolve(wish.file), wish]);

/** With the state, because the engine refuses one that is damaged. It should do that before any program runs. */
const tracesOf = (home: string, { starts }: Recipe): string => {
  const state = join(home, 'state', 'state.json');
  const programs = starts
    .flat()
    .map(({ service }) => [
      readFileSync(programPath(home, unitNameOf(service)), 'utf8'),
      existsSync(join(home, 'data', service)),
    ]);
  return JSON.stringify([existsSync(state) ? readFileSync(state, 'utf8') : null, programs]);
};

/** Only this user may read it, since it holds the text of the configuration. */
export const keepRecipe = (home: string, kept: Omit<Kept, 'traces'>): void => {
  try {
    const text = JSON.stringify({ ...kept, traces: tracesOf(home, kept.recipe) });
    writeFileSync(`${pathIn(home)}.new`, text, { mode: 0o600 });
    renameSync(`${pathIn(home)}.new`, pathIn(home));
  } catch {
    // The next start takes the engine.
  }
};

const namesIn = (directory: string): readonly string[] =>
  existsSync(directory) ? readdirSync(directory) : [];

const isOnDisk = ({ files, directories }: Snapshot): boolean =>
  files.every(([path, text]) => statSync(path).isFile() && readFileSync(path, 'utf8') === text) &&
  directories.every(([path, names]) => namesIn(path).toSorted().join('/') === names.toSorted().join('/'));

export const hasRecipe = (home: string): boolean => existsSync(pathIn(home));

/** The caller holds the lock of the home. Undefined unless this user wrote it, and all that it was made of is as it was. */
export const findRecipe = (home: string, key: string): Kept | undefined => {
  try {
    if (statSync(pathIn(home)).uid !== process.geteuid?.()) return undefined;
    const kept = JSON.parse(readFileSync(pathIn(home), 'utf8')) as Kept;
    return kept.key === key && isOnDisk(kept.snapshot) && kept.traces === tracesOf(home, kept.recipe)
      ? kept
      : undefined;
  } catch {
    return undefined;
  }
};
