/** The configuration that a daemon has loaded, and how the files on disk compare with it. */
import type { AgentConfig } from './config.ts';

export type ByName = { readonly [name: string]: string };

/** The names that only one of the two has, or that have different values. */
export const differing = (a: ByName, b: ByName): readonly string[] =>
  Object.keys({ ...a, ...b })
    .filter((name) => a[name] !== b[name])
    .sort();

/** The settings of the listeners, which open only at the start. A host without a cluster has none for peers. */
export const startSettings = ({ api, cluster }: AgentConfig): ByName => ({
  'api.listen': api.listen,
  ...(cluster.provider === 'alone' ? { 'cluster.provider': 'alone' } : { 'api.peer_listen': api.peerListen }),
});

/** A file or a folder that a task reads. */
export interface Tree {
  readonly path: string;
  /** Paths below it. */
  readonly ignore?: readonly string[];
  readonly followsLinks?: boolean;
  /** If given, other files count only by their names. */
  readonly endings?: readonly string[];
}

export type LoadedTree = Tree & { readonly digest: string };

/** The loaded configuration. Only root may read this: a digest would confirm a guessed password in a file. */
export interface InForce {
  /** The absolute path of the main file. */
  readonly file: string;
  /** By absolute path, for every file that was read with it. */
  readonly digests: ByName;
  readonly trees?: readonly LoadedTree[];
  /** The `startSettings` at the daemon's start, and in the loaded files. */
  readonly started: ByName;
  readonly loaded: ByName;
  /** No cycle has ended since a reload that changed something. */
  readonly applying: boolean;
  /** The last reload was refused. */
  readonly refused: boolean;
}

export type OnDisk =
  | { readonly state: 'in-force' | 'applying' }
  | { readonly state: 'changed'; readonly files: readonly string[] }
  | { readonly state: 'needs-restart'; readonly keys: readonly string[] }
  | { readonly state: 'invalid'; readonly error: string };
