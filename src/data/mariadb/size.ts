/** How much a copy of a data directory takes at most. */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** Logs stay with their server: files beside the databases, which may have any name. */
const isLog = /^(binlog|mysql-bin|[\w-]*relay|ib_buffer_pool|ibtmp)[^/]*$/;

/** `path` in the data directory. What begins with a dot is the agent's, and data that was given up lies in lost+found. */
const stays = (path: string): boolean => /^(\.|lost\+found\/)/.test(path) || isLog.test(path);

/** Of the redo log only the end is sent; the server that opens the copy makes all of it anew. */
const isRedo = (name: string): boolean => name.startsWith('ib_logfile');

export interface DataSize {
  readonly sent: number;
  /** On the disk that it comes to. */
  readonly needed: number;
}

export const sizeOfData = async (directory: string): Promise<DataSize> => {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  let [sent, needed] = [0, 0];
  for (const entry of entries) {
    const path = join(entry.parentPath, entry.name);
    if (!entry.isFile() || stays(path.slice(directory.length + 1))) continue;
    // Dropped since the directory was read.
    const { size = 0 } = (await stat(path).catch(() => undefined)) ?? {};
    needed += size;
    if (!isRedo(entry.name)) sent += size;
  }
  return { sent, needed };
};
