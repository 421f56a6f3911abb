/** The `Files` adapter for this machine's disk, below a root directory. */

import { constants, type Dirent } from 'node:fs';
import { lstat, open, readdir, stat, statfs } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { sha256 } from '../../lib/sha256.ts';
import { OperatorError, UntrustedLink } from '../../model/errors.ts';
import { reveal } from '../reveal.ts';
import {
  type FilePermissions,
  removeIfThere,
  replaceFile,
  setPermissions,
  syncDirectory,
  temporaryName,
} from './atomic.ts';
import { codeOf, explained, ignoreMissing } from './errors.ts';
import { mkdir, readBytes, readEnd, readStream } from './guarded.ts';
import { bytesAt, changedAt, inspectPath, isThere, readFlags, statOf, textAt, typeOf } from './inspect.ts';
import { atEntry, inDirectory } from './links.ts';
import { type Owners, ownersOf } from './owners.ts';
import type { Files } from './port.ts';
import { previousVersions } from './previous.ts';
import { type Locate, locator } from './rooted.ts';

/** The most bytes that `read` accepts. The agent's own files are small. */
const MAX_READ = 16 * 1024 * 1024;

const samePermissions = (
  state: { mode?: number; owner?: string; group?: string },
  want: typeof state,
): boolean => state.mode === want.mode && state.owner === want.owner && state.group === want.group;

/** Sets mode and owner of an existing path, without changing its content or its mtime. */
const setPermissionsInPlace = async (
  real: string,
  permissions: FilePermissions,
  extra: number,
): Promise<void> => {
  await using handle = await atEntry(real, (pinned) => open(pinned, readFlags | extra));
  await setPermissions(handle, permissions);
  await handle.sync();
};

/** Parents get 0755 whatever the agent's umask is, so that the owner of a path below them can reach it. */
const makeParents = (real: string): Promise<void> => mkdir(dirname(real), { recursive: true, mode: 0o755 });

const fileWriter =
  (locate: Locate, owners: Owners): Files['write'] =>
  async ({ path, mode, owner, group, content }) =>
    explained('write', path, async () => {
      const real = await locate(path);
      const text = reveal(content);
      const now = await atEntry(real, (pinned) => inspectPath(path, pinned, owners, false));
      const equal = now.type === 'file' && now.sha256 === sha256(text);
      if (equal && samePermissions(now, { mode, owner, group })) return { wrote: false };
      const permissions = { mode, ...(await owners.ids(owner, group, path)) };
      // A file that is meant for others is of no use in a folder that only root can enter.
      if (now.type === 'absent' && (owner !== 'root' || (mode & 0o044) !== 0)) await makeParents(real);
      if (equal) await setPermissionsInPlace(real, permissions, 0);
      else await replaceFile(real, text, permissions);
      return { wrote: true };
    });

const directoryMaker =
  (locate: Locate, owners: Owners): Files['ensureDirectory'] =>
  async ({ path, mode, owner, group }) =>
    explained('make the directory', path, async () => {
      const real = await locate(path);
      const now = await atEntry(real, (pinned) => inspectPath(path, pinned, owners, false));
      if (now.type === 'directory' && samePermissions(now, { mode, owner, group })) return { changed: false };
      const permissions = { mode, ...(await owners.ids(owner, group, path)) };
      if (now.type === 'absent') {
        await makeParents(real);
        // Mode 0700 keeps others out until the directory has its owner. Another stage may have made it meanwhile.
        await mkdir(real, { mode: 0o700, recursive: true });
      }
      await setPermissionsInPlace(real, permissions, constants.O_DIRECTORY);
      await syncDirectory(dirname(real));
      return { changed: true };
    });

/** Reads a whole file; undefined if it is absent. */
export const readWhole = async (path: string, real: string): Promise<string | undefined> => {
  const size = (await statOf(real))?.size;
  if (size === undefined) return undefined;
  if (size > MAX_READ)
    throw new OperatorError('failed', `${path} has ${size} bytes, more than ${MAX_READ}`, `look at ${path}`);
  return (await bytesAt(real).catch(ignoreMissing))?.toString('utf8');
};

const nearestExisting = async (real: string): Promise<string> => {
  const there = await lstat(real).catch(() => undefined);
  return there !== undefined || real === '/' ? real : nearestExisting(dirname(real));
};

const remove = async (real: string): Promise<boolean> => {
  const removed = await removeIfThere(real).catch((error: unknown) => {
    if (codeOf(error) === 'ENOTDIR') return false;
    throw error;
  });
  if (removed) await syncDirectory(dirname(real));
  return removed;
};

const entriesOf = async (real: string): Promise<readonly Dirent[]> => {
  const entries = await inDirectory(real, (pinned) => readdir(pinned, { withFileTypes: true })).catch(
    ignoreMissing,
  );
  return (entries ?? []).sort((a, b) => (a.name < b.name ? -1 : 1));
};

export interface DiskOptions {
  /** `/`, or where another system's root is mounted. */
  readonly root: string;
  /** The state directory, absolute below that root like every path here: previous versions are in `previous/`. */
  readonly state: string;
}

export interface DiskFiles extends Files {
  /** Removes the temporary files of killed writes, and returns their targets. Call it once at startup, under the lock. */
  sweep(): Promise<readonly string[]>;
}

export const diskFiles = (options: DiskOptions): DiskFiles => {
  const locate = locator(options.root);
  const owners = ownersOf(options.root);
  const previous = async () => previousVersions(await locate(join(options.state, 'previous')));
  return {
    inspect: (path, want) =>
      explained('look at', path, async () =>
        atEntry(await locate(path), (pinned) => inspectPath(path, pinned, owners, want?.text ?? false)),
      ),
    exists: (path) => explained('look at', path, async () => isThere(await locate(path))),
    changedAt: (path, link) =>
      explained('look at', path, async () => changedAt(await locate(path), link?.follow)),
    createdAt: (path) =>
      explained('look at', path, async () => (await statOf(await locate(path)))?.birthtimeMs),
    fingerprint: (content) => sha256(reveal(content)),
    keep: (path) =>
      explained('keep the previous version of', path, async () =>
        (await previous()).keep(path, await locate(path)),
      ),
    kept: (path) =>
      explained('read the previous version of', path, async () => (await previous()).text(path)),
    write: fileWriter(locate, owners),
    restore: (path) =>
      explained('restore', path, async () => ({
        restored: await (await previous()).restore(path, await locate(path)),
      })),
    remove: (path) => explained('remove', path, async () => ({ removed: await remove(await locate(path)) })),
    ensureDirectory: directoryMaker(locate, owners),
    read: (path, links) =>
      explained('read', path, async () => {
        const real = await locate(path);
        return links?.anyParent ? readWhole(path, real) : atEntry(real, (pinned) => readWhole(path, pinned));
      }),
    bytes: (path) => explained('read', path, async () => readBytes(await locate(path))),
    async *pieces(path) {
      yield* readStream(await locate(path));
    },
    end: (path, bytes) => explained('read', path, async () => readEnd(await locate(path), bytes)),
    text: (path) => explained('read', path, async () => atEntry(await locate(path), textAt)),
    list: (path) =>
      explained('list', path, async () => (await entriesOf(await locate(path))).map(({ name }) => name)),
    entries: (path) =>
      explained('list', path, async () =>
        (await entriesOf(await locate(path))).map((entry) => ({
          path: join(path, entry.name),
          type: typeOf(entry),
        })),
      ),
    space: (path) =>
      explained('measure', path, async () => {
        const real = await nearestExisting(await locate(path));
        const [{ bavail, blocks, bsize }, { dev }] = await Promise.all([statfs(real), stat(real)]);
        return { freeBytes: bavail * bsize, totalBytes: blocks * bsize, device: dev };
      }),
    async sweep() {
      const swept: string[] = [];
      for (const path of await (await previous()).paths()) {
        const removed = await removeIfThere(temporaryName(await locate(path))).catch((error: unknown) => {
          // A link must not keep the agent from starting. The next write reports it.
          if (!(error instanceof UntrustedLink)) throw error;
        });
        if (removed) swept.push(path);
      }
      return swept;
    },
  };
};
