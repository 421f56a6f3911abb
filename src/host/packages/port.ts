/** The port for querying and installing packages. */
import type { CallContext } from '../../model/call.ts';
import type { Inventory } from '../../model/image.ts';

export interface PackageChange {
  readonly path: string;
  readonly what: 'changed' | 'missing';
  /** The package marks this file as configuration, which people may edit. */
  readonly config: boolean;
}

/** The package manager (apt or dnf), run in transient units. */
export interface Packages {
  /** Installed versions by name; absent names are not installed. */
  installed(names: readonly string[], ctx: CallContext): Promise<ReadonlyMap<string, string>>;
  /** Which of the names the host's repositories offer. */
  available(names: readonly string[], ctx: CallContext): Promise<readonly string[]>;
  /** Reads the repositories' lists again. */
  refresh(ctx: CallContext): Promise<void>;
  /**
   * Each is a name, `name=version` (a trailing `*` is a wildcard), or the absolute path of a package file. `replace`: also over a
   * newer version or a half-installed one. `download`: only resolves and fetches what that needs.
   */
  install(names: readonly string[], ctx: CallContext, mode?: 'replace' | 'download'): Promise<void>;
  /** Everything that is installed. */
  inventory(ctx: CallContext): Promise<Inventory>;
  /** Package files that have changed or are missing. */
  changes(ctx: CallContext): Promise<readonly PackageChange[]>;
  /** The paths of the programs and data that packages installed. Configuration files may be among them. */
  contents(ctx: CallContext): Promise<ReadonlySet<string>>;
}
