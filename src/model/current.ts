/** The current state of the host's files, units, packages and users, which `plan` compares with the wants. */
import type { FileState } from './files.ts';
import type { UnitState } from './units.ts';

export interface Current {
  /** False when the root is not `/`. Units are then only enabled or disabled. */
  readonly online: boolean;
  readonly files: ReadonlyMap<string, FileState>;
  /** Hex sha256 of each wanted file's content, by path. Secrets are revealed only where the hash is computed. */
  readonly wanted: ReadonlyMap<string, string>;
  readonly units: ReadonlyMap<string, UnitState>;
  /** Installed versions; a name that is absent is not installed. */
  readonly installed: ReadonlyMap<string, string>;
  /** Packages that the repositories offered when last read. Checked only for those that are not installed. */
  readonly available: ReadonlySet<string>;
  readonly users: ReadonlySet<string>;
}
