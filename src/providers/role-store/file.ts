/** The role store in files of this host: for a cluster of one member, since no other host sees them. */

import { randomBytes } from 'node:crypto';
import { link, mkdir, readdir, readFile, unlink, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { syncDirectory } from '../../host/files/atomic.ts';
import { codeOf, ignoreMissing } from '../../host/files/errors.ts';
import { isAlive } from '../../host/processes/alive.ts';
import type { CallContext } from '../../model/call.ts';
import { ProviderError } from '../../model/errors.ts';
import { bounded } from '../bounded.ts';
import { inDoubt } from './create-only.ts';
import { byKey, checkedKey } from './key.ts';
import type { RoleStore, StoreEntry } from './port.ts';

/** The prefix of temporary files. No key can contain it. */
const temporary = '.new-';

const explain = (error: unknown, path: string): ProviderError => {
  if (error instanceof ProviderError) return error;
  const code = codeOf(error);
  const fault = code === 'EACCES' || code === 'EPERM' ? 'denied' : 'unreachable';
  const remedy = code === 'ENOSPC' ? 'free space on its disk' : 'check roles.path, its owner and its disk';
  return new ProviderError(fault, `the role store ${path}: ${code || 'failed'}`, remedy);
};

/** Makes missing directories down to `path`, each one durable in its parent. */
const makeDirectory = async (path: string): Promise<void> => {
  const first = await mkdir(path, { recursive: true, mode: 0o700 });
  if (first === undefined) return;
  for (let at = path; at.length >= first.length; at = dirname(at)) await syncDirectory(dirname(at));
};

/**
 * Creates the entry as a hard link to a complete, synced file. That is as exclusive as O_EXCL, but a crash never leaves an
 * empty entry. The directory is synced on `exists` too, because the entry's creator may have died before it synced.
 */
const createFile = async (path: string, value: string): Promise<'created' | 'exists'> => {
  const directory = dirname(path);
  await makeDirectory(directory);
  const draft = join(directory, `${temporary}${process.pid}-${randomBytes(6).toString('hex')}`);
  await writeFile(draft, value, { flag: 'wx', mode: 0o600, flush: true });
  const result = await linkTo(draft, path);
  try {
    await unlink(draft);
    await syncDirectory(directory);
  } catch (error) {
    throw inDoubt(path, error);
  }
  return result;
};

const linkTo = async (draft: string, path: string): Promise<'created' | 'exists'> => {
  try {
    await link(draft, path);
    return 'created';
  } catch (error) {
    if (codeOf(error) === 'EEXIST') return 'exists';
    await unlink(draft);
    throw error;
  }
};

/** Removes the drafts of processes that died while creating an entry, if permissions allow. */
const sweep = async (drafts: readonly string[]): Promise<void> => {
  for (const draft of drafts) {
    const pid = Number(/\.new-(\d+)-/.exec(draft)?.[1]);
    if (Number.isSafeInteger(pid) && !isAlive(pid)) await unlink(draft).catch(() => undefined);
  }
};

const listEntries = async (prefix: string): Promise<readonly StoreEntry[]> => {
  const found = await readdir(prefix, { recursive: true, withFileTypes: true }).catch((error: unknown) => {
    if (codeOf(error) === 'ENOENT') return [];
    throw error;
  });
  const isDraft = (name: string): boolean => name.startsWith(temporary);
  await sweep(found.filter((f) => f.isFile() && isDraft(f.name)).map((f) => join(f.parentPath, f.name)));
  const files = found.filter((f) => f.isFile() && !isDraft(f.name));
  const entries = files.map(async (f) => {
    const path = join(f.parentPath, f.name);
    return { key: relative(prefix, path), value: await readFile(path, 'utf8') };
  });
  return (await Promise.all(entries)).sort(byKey);
};

/** `prefix`: the directory of this cluster and incarnation. */
export const createFileStore = (prefix: string): RoleStore => {
  const run = async <T>(ctx: CallContext, operation: () => Promise<T>): Promise<T> => {
    try {
      return await bounded(ctx, prefix, operation);
    } catch (error) {
      ctx.signal.throwIfAborted();
      throw explain(error, prefix);
    }
  };
  return {
    async create(key, value, ctx) {
      ctx.signal.throwIfAborted();
      const path = join(prefix, checkedKey(key));
      try {
        return await run(ctx, () => createFile(path, value));
      } catch (error) {
        // After an abort or a timeout, the write continues in the background.
        const goesOn = !(error instanceof ProviderError) || error.fault === 'timeout';
        throw goesOn ? inDoubt(path, error) : error;
      }
    },
    get: async (key, ctx) => {
      const path = join(prefix, checkedKey(key));
      return run(ctx, () => readFile(path, 'utf8').catch(ignoreMissing));
    },
    list: (ctx) => run(ctx, () => listEntries(prefix)),
  };
};
