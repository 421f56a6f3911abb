/** The port for reading and writing this host's files. */
import type { Entry, FileState, NewFile } from '../../model/files.ts';
import type { Text } from '../../model/secret.ts';

export interface Space {
  readonly freeBytes: number;
  readonly totalBytes: number;
  /** The same for two paths on one file system, until the next boot. */
  readonly device: number;
}

/**
 * Files below the root that the adapter was made for (`--root`). Paths are absolute below that root. All but `exists`,
 * `changedAt`, `createdAt` and `space` reject with `UntrustedLink` if root would have to follow another user's link.
 */
export interface Files {
  /** Reads a path's metadata and hash. Never throws for an absent path, and does not follow a final link. */
  inspect(path: string, want?: { readonly text: boolean }): Promise<FileState>;
  /** Whether the path exists, without reading its content. Rejects like `inspect`. */
  exists(path: string): Promise<boolean>;
  /** The mtime in ms since 1970, without reading the content; undefined when absent. That of a link, unless it is followed. */
  changedAt(path: string, link?: { readonly follow: true }): Promise<number | undefined>;
  /** When the file was made, which a package's mtime does not tell. Undefined when absent; 0 if the file system does not know. */
  createdAt(path: string): Promise<number | undefined>;
  /** Hex sha256 of the text with its secrets revealed. Nothing is written. */
  fingerprint(content: Text): string;
  /**
   * Saves the current version (or the fact that there is none) for `restore`, replacing the one saved before. It is separate
   * from `write`, so that the caller can record its intent between the two.
   */
  keep(path: string): Promise<void>;
  /** Text of the kept previous version; undefined when none is kept, or when there was no file. */
  kept(path: string): Promise<string | undefined>;
  /**
   * Atomic: a temporary file with the final mode and owner, fsync, rename, fsync of the directory. Does nothing if content,
   * mode and owner already match. Returns whether it wrote.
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
  /**
   * Whole content, undefined when absent; a link at the end is refused. For the agent's own small files. `anyParent`: also
   * through another user's link, for a file that this user could replace anyway.
   */
  read(path: string, links?: { readonly anyParent: true }): Promise<string | undefined>;
  /** Text of a regular file up to 4 MiB; undefined if absent or binary. Faster than `inspect`, which hashes. */
  text(path: string): Promise<string | undefined>;
  /** Whole content of a file of an installed program, also through a link. Rejects when it is absent. */
  bytes(path: string): Promise<Buffer>;
  /** The content of a file of any size, in pieces of 64 KiB. Rejects when it is absent. */
  pieces(path: string): AsyncIterable<Buffer>;
  /** The size of a file, and up to that many of its last bytes. Rejects when it is absent. */
  end(path: string, bytes: number): Promise<{ readonly size: number; readonly bytes: Buffer }>;
  list(path: string): Promise<readonly string[]>;
  /** Like `list`, with the type of each entry. The entries themselves are not read. */
  entries(path: string): Promise<readonly Entry[]>;
  /** Space on the file system that holds the path, or its nearest existing parent. */
  space(path: string): Promise<Space>;
}
