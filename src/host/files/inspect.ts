/** Reads a file's metadata and content. A symbolic link as the last part of the path is not followed. */

import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import { constants, type Dirent, type Stats } from 'node:fs';
import { stat as followed, lstat, open, readFile } from 'node:fs/promises';
import { sha256 } from '../../lib/sha256.ts';
import type { FileState } from '../../model/files.ts';
import { ignoreMissing } from './errors.ts';
import type { Owners } from './owners.ts';

/** In bytes. A larger file is hashed as a stream, and its text is not returned. */
const MAX_WHOLE = 4 * 1024 * 1024;

/** Non-blocking, in case somebody replaced the file with a named pipe. */
export const readFlags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;

export const typeOf = (stat: Stats | Dirent): Exclude<FileState['type'], 'absent'> => {
  if (stat.isFile()) return 'file';
  if (stat.isDirectory()) return 'directory';
  return stat.isSymbolicLink() ? 'link' : 'other';
};

const hashStream = async (real: string): Promise<string> => {
  const hash = createHash('sha256');
  const handle = await open(real, readFlags);
  for await (const chunk of handle.createReadStream()) hash.update(chunk);
  return hash.digest('hex');
};

/** Undefined for binary content. */
const shown = (whole: Buffer): string | undefined =>
  isUtf8(whole) && !whole.includes(0) ? whole.toString('utf8') : undefined;

/** The first bytes, enough to recognize a program or an archive without reading all of it. */
const BEGINNING = 4096;

export const textAt = async (real: string): Promise<string | undefined> => {
  await using handle = await open(real, readFlags).catch(ignoreMissing);
  if (handle === undefined) return undefined;
  const { size } = await handle.stat();
  if (size > MAX_WHOLE) return undefined;
  const { buffer } = await handle.read(Buffer.alloc(Math.min(size, BEGINNING), ' '), { position: 0 });
  return buffer.includes(0) ? undefined : shown(await handle.readFile());
};

/** Reads by path: for a small file Node needs one trip to its thread pool, against five through a handle. */
export const bytesAt = (real: string): Promise<Buffer> => readFile(real, { flag: readFlags });

const contentOf = async (
  real: string,
  size: number,
  text: boolean,
): Promise<{ sha256: string; text?: string }> => {
  if (size > MAX_WHOLE) return { sha256: await hashStream(real) };
  const whole = await bytesAt(real);
  const content = text ? shown(whole) : undefined;
  return { sha256: sha256(whole), ...(content === undefined ? {} : { text: content }) };
};

export const statOf = (real: string, follow = false): Promise<Stats | undefined> =>
  (follow ? followed : lstat)(real).catch(ignoreMissing);

export const isThere = async (real: string): Promise<boolean> => (await statOf(real)) !== undefined;

export const changedAt = async (real: string, follow = false): Promise<number | undefined> =>
  (await statOf(real, follow))?.mtimeMs;

/** `path` is the name to report, `real` the place on disk. */
export const inspectPath = async (
  path: string,
  real: string,
  owners: Owners,
  text: boolean,
): Promise<FileState> => {
  const stat = await statOf(real);
  if (stat === undefined) return { path, type: 'absent' };
  const type = typeOf(stat);
  const base = {
    path,
    type,
    mode: stat.mode & 0o7777,
    ...(await owners.names(stat.uid, stat.gid)),
    size: stat.size,
    changedAt: stat.mtimeMs,
  };
  return type === 'file' ? { ...base, ...(await contentOf(real, stat.size, text)) } : base;
};
