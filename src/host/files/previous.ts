/** Keeps one previous version of each file that a stage changes, in the state directory, for rollback. */

import { lstat, mkdir, open, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseJson } from '../../lib/json.ts';
import { sha256 } from '../../lib/sha256.ts';
import { type FilePermissions, ownerOnly, removeIfThere, replaceFile } from './atomic.ts';
import { codeOf } from './errors.ts';
import { readFlags } from './inspect.ts';
import { atEntry } from './links.ts';

interface Kept extends FilePermissions {
  readonly v: 1;
  readonly path: string;
  /** False if there was no file. Restoring then removes the file. */
  readonly existed: boolean;
}

const parse = (text: string): Kept | undefined => {
  const { v, path, existed, mode, uid, gid } = (parseJson(text) ?? {}) as Partial<Kept>;
  if (v !== 1 || typeof path !== 'string' || typeof existed !== 'boolean') return undefined;
  return { v, path, existed, mode: mode ?? 0o600, uid: uid ?? 0, gid: gid ?? 0 };
};

const present = async (real: string): Promise<(FilePermissions & { content: Buffer }) | undefined> => {
  const stat = await lstat(real).catch(() => undefined);
  // Only regular files are kept. A link that is being replaced is not restored.
  if (stat?.isFile() !== true) return undefined;
  await using handle = await open(real, readFlags);
  return { content: await handle.readFile(), mode: stat.mode & 0o7777, uid: stat.uid, gid: stat.gid };
};

/** Old versions may hold old secrets, so only root may read them. `directory` is a real path: `<root>/var/lib/hostkeel/previous`. */
export const previousVersions = (directory: string) => {
  const base = (path: string): string => join(directory, sha256(path).slice(0, 32));

  /** Writes the content before its metadata, because metadata without content could not be restored. */
  const keep = async (path: string, real: string): Promise<void> => {
    await mkdir(directory, { recursive: true, mode: 0o700 });
    const now = await atEntry(real, present);
    if (now !== undefined) await replaceFile(`${base(path)}.content`, now.content, ownerOnly());
    const { mode, uid, gid } = now ?? ownerOnly();
    const kept: Kept = { v: 1, path, existed: now !== undefined, mode, uid, gid };
    await replaceFile(`${base(path)}.json`, `${JSON.stringify(kept)}\n`, ownerOnly());
    if (now === undefined) await removeIfThere(`${base(path)}.content`);
  };

  const load = async (name: string): Promise<Kept | undefined> => {
    try {
      return parse(await readFile(name, 'utf8'));
    } catch (error) {
      if (codeOf(error) === 'ENOENT') return undefined;
      throw error;
    }
  };

  const restore = async (path: string, real: string): Promise<boolean> => {
    const kept = await load(`${base(path)}.json`);
    if (kept === undefined) return false;
    if (!kept.existed) return removeIfThere(real);
    const content = await readFile(`${base(path)}.content`);
    const now = await atEntry(real, present);
    if (now?.content.equals(content) && now.mode === kept.mode) return false;
    await replaceFile(real, content, kept);
    return true;
  };

  const text = async (path: string): Promise<string | undefined> => {
    const kept = await load(`${base(path)}.json`);
    return kept?.existed === true ? readFile(`${base(path)}.content`, 'utf8') : undefined;
  };

  /** All paths that were ever kept. A killed write may have left a temporary file next to any of them. */
  const paths = async (): Promise<readonly string[]> => {
    const names = await readdir(directory).catch(() => []);
    const kept = await Promise.all(
      names.filter((name) => name.endsWith('.json')).map((name) => load(join(directory, name))),
    );
    return kept.flatMap((entry) => (entry === undefined ? [] : [entry.path]));
  };

  return { keep, restore, text, paths };
};
