/** Stores backups in a directory on this host, such as a second disk or a network mount. */

import { randomBytes } from 'node:crypto';
import { type FileHandle, readdir } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { Readable } from 'node:stream';
import { removeIfThere, syncDirectory } from '../../host/files/atomic.ts';
import { codeOf, explained } from '../../host/files/errors.ts';
import { link, mkdir, open, readFile, rename, rm, stat } from '../../host/files/guarded.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Store, StoredFile } from './port.ts';
import { freeBytes } from './room.ts';

/** The prefix of unfinished files. No key's file name starts with it. */
const draftMark = '.draft-';
/** Bytes written between two syncs and free-space checks. Other programs need the disk's time, too. */
const stride = 64 * 1024 ** 2;
/** Bytes left free, because the database may be on the same disk. */
const reserve = 512 * 1024 ** 2;
/**
 * Files this small skip the free-space check. Hosts use them to agree on who makes a backup, which first removes leftovers.
 */
const small = 4_096;

const checkRoom = async (path: string, space: typeof freeBytes): Promise<void> => {
  const free = await space(path);
  if (free >= reserve) return;
  throw new OperatorError(
    'unavailable',
    `${path}: the disk is nearly full (${Math.floor(free / 1024 ** 2)} MiB free); aborted so that the disk does not fill up`,
    'free space there, or name another target',
  );
};

export const fill = async (
  file: FileHandle,
  path: string,
  body: AsyncIterable<Buffer>,
  signal: AbortSignal,
  space = freeBytes,
): Promise<void> => {
  let since = stride - small;
  // The next stride is written while the disk takes the one before.
  let syncing = Promise.resolve();
  for await (const chunk of body) {
    signal.throwIfAborted();
    if (since + chunk.length > stride) {
      await syncing;
      syncing = file.datasync();
      syncing.catch(() => undefined);
      await checkRoom(dirname(path), space);
      since = 0;
    }
    // A write may be partial.
    for (let at = 0; at < chunk.length;) at += (await file.write(chunk, at)).bytesWritten;
    since += chunk.length;
  }
  await syncing;
  await file.sync();
};

/** Writes a draft next to `path`, and has `place` give it its final name. The draft itself is always removed. */
const draw = async <T>(
  path: string,
  body: AsyncIterable<Buffer>,
  signal: AbortSignal,
  place: (draft: string) => Promise<T>,
): Promise<T> => {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  const draft = join(dirname(path), `${draftMark}${randomBytes(6).toString('hex')}`);
  const file = await open(draft, 'wx', 0o600);
  try {
    await fill(file, path, body, signal).finally(() => file.close());
    signal.throwIfAborted();
    const placed = await place(draft);
    await syncDirectory(dirname(path));
    return placed;
  } finally {
    await removeIfThere(draft).catch(() => false);
  }
};

const isDraft = (key: string): boolean => (key.split('/').at(-1) ?? '').startsWith(draftMark);

/** A missing directory is not created: its disk may be unmounted, and backups would then land on the system disk. */
const needTop = async (top: string): Promise<void> => {
  if ((await stat(top).catch(() => undefined))?.isDirectory()) return;
  throw new OperatorError('unavailable', `there is no directory ${top}`, `mount or create ${top}`);
};

/** Includes drafts. */
const filesBelow = async (top: string, folder: string): Promise<readonly StoredFile[]> => {
  await needTop(top);
  const found = await readdir(join(top, folder), { recursive: true, withFileTypes: true }).catch((error) => {
    if (codeOf(error) === 'ENOENT') return [];
    throw error;
  });
  const files = found.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  const entries = files.map(async (path): Promise<readonly StoredFile[]> => {
    // Another process may remove the file between the listing and the stat.
    const info = await stat(path).catch(() => undefined);
    return info === undefined ? [] : [{ key: relative(top, path), bytes: info.size, at: info.mtimeMs }];
  });
  return (await Promise.all(entries)).flat().toSorted((a, b) => (a.key < b.key ? -1 : 1));
};

export const directoryStore = (top: string): Store => {
  const at = (key: string): string => join(top, key);
  const explaining = <T>(verb: string, key: string, run: () => Promise<T>) => explained(verb, at(key), run);

  return {
    where: top,
    put: (key, body, signal) =>
      explaining('write', key, async () => {
        await needTop(top);
        await draw(at(key), body, signal, (draft) => rename(draft, at(key)));
      }),
    async *get(key) {
      const file = await explaining('read', key, () => open(at(key), 'r')).catch((error: unknown) => {
        if (codeOf(error) !== 'ENOENT') throw error;
        throw new OperatorError(
          'failed',
          `${at(key)} is missing`,
          'agent backup list shows which backups are complete',
        );
      });
      // The stream's errors do not name the file.
      yield* file.createReadStream({ highWaterMark: 256 * 1024 }) as AsyncIterable<Buffer>;
    },
    list: async (folder) =>
      (await explaining('list', folder, () => filesBelow(top, folder))).filter(({ key }) => !isDraft(key)),
    read: (key) =>
      explaining('read', key, async () => {
        await needTop(top);
        return readFile(at(key), 'utf8').catch((error) => {
          if (codeOf(error) === 'ENOENT') return undefined;
          throw error;
        });
      }),
    create: (key, text, signal) =>
      explaining('write', key, async () => {
        await needTop(top);
        const body = Readable.from([Buffer.from(text)]);
        return draw(at(key), body, signal, (draft) =>
          link(draft, at(key)).then(
            () => true,
            (error: unknown) => {
              if (codeOf(error) === 'EEXIST') return false;
              throw error;
            },
          ),
        );
      }),
    remove: (key) => explaining('remove', key, async () => void (await removeIfThere(at(key)))),
    drafts: async (folder) =>
      (await explaining('list', folder, () => filesBelow(top, folder))).filter(({ key }) => isDraft(key)),
    discard: (folder) => explaining('remove', folder, () => rm(at(folder), { recursive: true, force: true })),
  };
};
