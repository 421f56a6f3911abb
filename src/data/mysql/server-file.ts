/** Files that a server started on a copy has to read. It runs as whoever owns the copy, which root's umask would keep out. */
import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { replaceFile } from '../../host/files/atomic.ts';

/** Gives the file to the owner of its directory. */
export const writeForServer = async (path: string, text: string): Promise<void> => {
  const { uid, gid } = await stat(dirname(path));
  await replaceFile(path, text, { mode: 0o640, uid, gid });
};
