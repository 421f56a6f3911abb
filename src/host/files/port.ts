import type { Entry, FileState, NewFile } from '../../model/files.ts';
import type { Text } from '../../model/secret.ts';

export interface Space {
  readonly freeBytes: number;
  readonly totalBytes: number;
  /** The same for two paths on one file system, until the next boot. */
  readonly device: number;
}

/** Files below the root that the adapter was made for (`--root`). Paths are absolute below that root. */
export interface Files {
  /** Never throws for an absent path; does not follow a link at the end. */
  inspect(path: string, want?: { readonly text: boolean }): Promise<FileState>;
  /** Whether anything is there, without a look at its content. Rejects like `inspect`. */
  exists(path: string): Promise<boolean>;
  /** When its content was written last, ms since 1970, without a look at it; undefined when absent. */
  changedAt(path: string): Promise<number | undefined>;
  /** Hex sha256 of what the text would be when opened, without writing it. */
  fingerprint(content: Text): string;
  /**
   * Keeps the present version (or that there is none) beside the state, for `restore`, instead of what was
   * kept before. Apart from `write`, so that the intent can be recorded between the two.
   */
  keep(path: string): Promise<void>;
  /** Text of the kept previous version; undefined when none is kept, or when there was no file. */
  kept(path: string): Promise<string | undefined>;
  /**
   * Atomic: temporary file with the final mode and owner before any byte, fsync, rename, fsync of the
   * directory. Untouched when content, mode and owner are equal. Answers whether it wrote.
   */
  write(file: NewFile): Promise<{ readonly wrote: boolean }>;
  /** Puts the kept previous version back (or removes the file when there was none before). */
  restore(path: string): Promise<{ readonly restored: boolean }>;
  remove(path: string): Promise<{ readonly removed: boolean }>;
  ensureDirectory(request: {
    path: string;
    mode: number;
    owner: string;
    group: string;
  }): Promise<{ readonly changed: boolean }>;
  /** Whole content, undefined when absent; a link at the end is refused. For the agent's own small files. */
  read(path: string): Promise<string | undefined>;
  /** Of a regular file of up to 4 MiB; undefined when it is absent or no text. Quicker than `inspect`, which hashes every file. */
  text(path: string): Promise<string | undefined>;
  list(path: string): Promise<readonly string[]>;
  /** The same with the type of each, without a look at it. */
  entries(path: string): Promise<readonly Entry[]>;
  /** Of the file system that holds the path (or its nearest existing parent). */
  space(path: string): Promise<Space>;
}
