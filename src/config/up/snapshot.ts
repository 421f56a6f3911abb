/** Everything that a load of the configuration read, so that it can be loaded again after the files have changed. */
import { type ConfigSource, diskSource } from '../source.ts';

export interface Snapshot {
  readonly files: readonly (readonly [path: string, text: string])[];
  /** One that is missing has no names. */
  readonly directories: readonly (readonly [path: string, names: readonly string[]])[];
}

/** Answers from `earlier` where that has the path, and else from the disk. */
export const snapshotSource = (earlier?: Snapshot): ConfigSource & { snapshot(): Snapshot } => {
  const [files, directories] = [new Map(earlier?.files), new Map(earlier?.directories)];
  return {
    async read(path) {
      const text = files.get(path) ?? (await diskSource.read(path));
      files.set(path, text);
      return text;
    },
    async list(path) {
      if (!directories.has(path)) {
        directories.set(path, []);
        directories.set(path, await diskSource.list(path));
      }
      return directories.get(path) ?? [];
    },
    snapshot: () => ({ files: [...files], directories: [...directories] }),
  };
};
