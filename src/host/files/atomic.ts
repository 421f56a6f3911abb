/** Replaces a file atomically: a reader, or a restart after a crash, sees either the old file or the new one. */
import { constants } from 'node:fs';
import { type FileHandle, open, rename, unlink } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { codeOf } from './errors.ts';
import { mkdir } from './guarded.ts';
import { atEntry } from './links.ts';

export interface FilePermissions {
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
}

export const ownerOnly = (): FilePermissions => ({
  mode: 0o600,
  uid: process.getuid?.() ?? 0,
  gid: process.getgid?.() ?? 0,
});

/**
 * Each file has one fixed temporary name, so the next write finds what a killed write left behind. MariaDB, systemd and cron
 * do not read files with this suffix.
 */
export const temporaryName = (real: string): string => join(dirname(real), `.${basename(real)}.hostkeel-new`);

/** A rename or unlink is only durable once its directory is. */
export const syncDirectory = async (directory: string): Promise<void> => {
  await using handle = await open(directory, constants.O_RDONLY | constants.O_DIRECTORY);
  await handle.sync();
};

export const removeIfThere = async (real: string): Promise<boolean> => {
  try {
    await atEntry(real, unlink);
    return true;
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return false;
    throw error;
  }
};

/** Sets owner and mode. The owner comes first, because chown clears set-id bits. */
export const setPermissions = async (handle: FileHandle, permissions: FilePermissions): Promise<void> => {
  const now = await handle.stat();
  if (now.uid !== permissions.uid || now.gid !== permissions.gid)
    await handle.chown(permissions.uid, permissions.gid);
  if ((now.mode & 0o7777) !== permissions.mode) await handle.chmod(permissions.mode);
};

const writeNew = async (
  temporary: string,
  content: string | Buffer,
  permissions: FilePermissions,
): Promise<void> => {
  const flags = constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | constants.O_NOFOLLOW;
  await using handle = await open(temporary, flags, 0o600).catch(async (error: unknown) => {
    if (codeOf(error) !== 'EEXIST') throw error;
    await unlink(temporary);
    return open(temporary, flags, 0o600);
  });
  await setPermissions(handle, permissions);
  await handle.writeFile(content);
  await handle.sync();
};

/**
 * Creates a temporary file with the final mode and owner, writes it, fsyncs, renames, and fsyncs the directory. Missing
 * parents are created with 0755. On any error the old file stays and the temporary file is removed.
 */
export const replaceFile = async (
  path: string,
  content: string | Buffer,
  permissions: FilePermissions,
): Promise<void> => {
  await mkdir(dirname(path), { recursive: true });
  await atEntry(path, async (real) => {
    const temporary = temporaryName(real);
    try {
      await writeNew(temporary, content, permissions);
      await rename(temporary, real);
    } catch (error) {
      await removeIfThere(temporary).catch(() => false);
      throw error;
    }
    await syncDirectory(dirname(real));
  });
};
