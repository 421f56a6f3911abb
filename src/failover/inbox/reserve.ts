/** The daemon's part of the inbox's reserve: as much room as two failovers' hooks need, made while there is plenty. */
import { randomBytes } from 'node:crypto';
import { constants } from 'node:fs';
import { lstat, open, rename, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { reserveBytes, reservePrefix } from './store.ts';
import { removeUntrusted } from './untrusted.ts';

const files = 16;
/** Free for everybody before any is made, as a multiple of the whole reserve: it must not be what fills the disk. */
const plenty = 8;

const isWhole = async (path: string, owner: number): Promise<boolean> => {
  const found = await lstat(path).catch(() => undefined);
  return found?.isFile() === true && found.size === reserveBytes && found.uid === owner;
};

/** Not zeros: some file systems keep no blocks for those. */
const make = async (inbox: string, path: string, owner: number): Promise<void> => {
  const temporary = join(inbox, '.reserve.tmp');
  await removeUntrusted(temporary);
  const flags = constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | constants.O_NOFOLLOW;
  const handle = await open(temporary, flags, 0o600);
  try {
    await handle.chown(owner, -1);
    await handle.writeFile(randomBytes(reserveBytes));
    await handle.sync();
  } catch (error) {
    await removeUntrusted(temporary);
    throw error;
  } finally {
    await handle.close();
  }
  await removeUntrusted(path);
  await rename(temporary, path);
};

/** Makes what is missing, for the inbox's owner; nothing where there is no inbox, or little room. */
export const keepReserve = async (inbox: string): Promise<void> => {
  const found = await stat(inbox).catch(() => undefined);
  if (found === undefined) return;
  for (let number = 0; number < files; number += 1) {
    const path = join(inbox, `${reservePrefix}${String(number).padStart(2, '0')}`);
    if (await isWhole(path, found.uid)) continue;
    const { bavail, bsize } = await statfs(inbox);
    if (bavail * bsize < plenty * files * reserveBytes) return;
    await make(inbox, path, found.uid);
  }
};
