/** What stands in a data directory and is somebody's data. Pure. */
import { keptFolder, names } from '../marker.ts';
import type { DatadirState } from '../observed.ts';

/** A file system's own, ours, and the file by which Debian's package remembers its version. */
const isOurs = (entry: string): boolean =>
  entry === keptFolder || /^debian-[\d.]+\.flag$/.test(entry) || Object.values<string>(names).includes(entry);

export const foreignEntries = (state: DatadirState): readonly string[] =>
  state.entries.filter((entry) => !isOurs(entry));
