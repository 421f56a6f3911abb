/**
 * Reads and removes files that another user may have created or may still be changing. Sizes are limited, and symbolic links
 * are not followed.
 */
import { constants } from 'node:fs';
import { type FileHandle, open, rename, unlink } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';

const readUpTo = async (handle: FileHandle, length: number): Promise<string> => {
  const bytes = Buffer.alloc(length);
  let filled = 0;
  while (filled < length) {
    const { bytesRead } = await handle.read(bytes, filled, length - filled, filled);
    if (bytesRead === 0) break;
    filled += bytesRead;
  }
  return bytes.toString('utf8', 0, filled);
};

export interface Bounds {
  readonly maxBytes: number;
  /** The user ids that may own the file. */
  readonly owners: readonly number[];
}

/** Rejects a link, anything but a regular file, a file of another owner, and one that is too large. */
export const readUntrusted = async (path: string, { maxBytes, owners }: Bounds): Promise<string> => {
  const handle = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const stat = await handle.stat();
    if (!stat.isFile()) throw new Error('it is not a regular file');
    if (!owners.includes(stat.uid)) throw new Error(`it belongs to the user ${stat.uid}`);
    // A hard link may be somebody else's file under another name.
    if (stat.nlink > 1) throw new Error('it has other names (hard links)');
    if (stat.size > maxBytes) throw new Error(`it has ${stat.size} bytes, more than ${maxBytes}`);
    return await readUpTo(handle, stat.size);
  } finally {
    await handle.close();
  }
};

/** Unlinks one name. A directory is renamed instead, to a name that readers ignore: its contents are not ours to delete. */
export const removeUntrusted = async (path: string): Promise<void> => {
  try {
    await unlink(path);
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : '';
    if (code === 'ENOENT') return;
    if (code !== 'EISDIR' && code !== 'EPERM') throw error;
    await rename(path, join(dirname(path), `.refused-${basename(path)}`));
  }
};
