/** The functions of node:fs for root's work in directories that other users can write. They follow only root's links. */
import { constants, type RmOptions, type Stats } from 'node:fs';
import * as fs from 'node:fs/promises';
import { dirname } from 'node:path';
import { codeOf, ignoreMissing } from './errors.ts';
import { atEntry, atTarget, guardsLinks, inDirectory, inEntry, loop } from './links.ts';

const { O_CREAT, O_DIRECTORY, O_EXCL, O_NOFOLLOW, O_NONBLOCK, O_RDONLY, O_RDWR, O_WRONLY } = constants;

/** Non-blocking, in case a named pipe is in the file's place. */
const openFlags = { r: O_RDONLY | O_NONBLOCK, 'r+': O_RDWR | O_NONBLOCK, wx: O_WRONLY | O_CREAT | O_EXCL };

export const open = (path: string, flags: keyof typeof openFlags, mode?: number): Promise<fs.FileHandle> =>
  flags === 'wx'
    ? atEntry(path, (pinned) => fs.open(pinned, openFlags.wx, mode))
    : atTarget(path, (pinned, noFollow) => fs.open(pinned, openFlags[flags] | noFollow));

export const readBytes = (path: string): Promise<Buffer> =>
  atTarget(path, (pinned, noFollow) => fs.readFile(pinned, { flag: openFlags.r | noFollow }));

export const readFile = async (path: string, encoding: 'utf8'): Promise<string> =>
  (await readBytes(path)).toString(encoding);

export async function* readStream(
  path: string,
  options?: fs.CreateReadStreamOptions,
): AsyncGenerator<Buffer> {
  yield* (await open(path, 'r')).createReadStream(options);
}

export const readEnd = async (path: string, most: number): Promise<{ size: number; bytes: Buffer }> => {
  await using file = await open(path, 'r');
  const { size } = await file.stat();
  const { buffer, bytesRead } = await file.read(Buffer.alloc(most), 0, most, Math.max(0, size - most));
  return { size, bytes: buffer.subarray(0, bytesRead) };
};

/** Writes a new file in place of whatever has that name. */
export const writeFile = (path: string, text: string, { mode }: { readonly mode: number }): Promise<void> =>
  atEntry(path, async (pinned) => {
    await fs.unlink(pinned).catch(ignoreMissing);
    await fs.writeFile(pinned, text, { flag: 'wx', mode });
  });

export const truncate = async (path: string, length: number): Promise<void> => {
  const file = await open(path, 'r+');
  await file.truncate(length).finally(() => file.close());
};

export const stat = (path: string): Promise<Stats> =>
  path.endsWith('/')
    ? inDirectory(path, (pinned) => fs.stat(pinned))
    : atTarget(path, async (pinned, noFollow) => {
        const stats = await (noFollow === 0 ? fs.stat(pinned) : fs.lstat(pinned));
        if (stats.isSymbolicLink()) throw loop(path);
        return stats;
      });

export const lchown = (path: string, uid: number, gid: number): Promise<void> =>
  atEntry(path, (pinned) => fs.lchown(pinned, uid, gid));

export const rename = (from: string, to: string): Promise<void> =>
  atEntry(from, (source) => atEntry(to, (target) => fs.rename(source, target)));

export const link = (from: string, to: string): Promise<void> =>
  atEntry(from, (source) => atEntry(to, (target) => fs.link(source, target)));

export const rmdir = (path: string): Promise<void> => atEntry(path, (pinned) => fs.rmdir(pinned));

interface MkdirOptions {
  readonly recursive?: true;
  /** Unlike in node:fs, the umask does not apply to it. */
  readonly mode?: number;
}

export const mkdir = async (path: string, options: MkdirOptions = {}): Promise<void> => {
  const { recursive, mode } = options;
  const exists = async () => (await stat(`${path}/`).catch(ignoreMissing)) !== undefined;
  if (recursive && (await exists())) return;
  if (recursive && dirname(path) !== path) await mkdir(dirname(path), options);
  await atEntry(path, async (pinned) => {
    await fs.mkdir(pinned, mode);
    if (mode === undefined || (mode & 0o077) === 0) return;
    const made = await fs.open(pinned, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
    await made.chmod(mode).finally(() => made.close());
  }).catch(async (error: unknown) => {
    if (!(recursive && codeOf(error) === 'EEXIST' && (await exists()))) throw error;
  });
};

/** Node's own recursion goes by paths, and would enter a directory that has just been replaced with a link. */
const removeTree = async (pinned: Buffer, retries: number): Promise<void> => {
  if (!(await fs.lstat(pinned)).isDirectory()) return fs.unlink(pinned);
  await inEntry(pinned, async (inside) => {
    for (const name of await fs.readdir(inside, 'buffer'))
      await removeTree(Buffer.concat([Buffer.from(`${inside}/`), name]), retries).catch(ignoreMissing);
  });
  await fs.rmdir(pinned).catch(async (error: unknown) => {
    if (codeOf(error) !== 'ENOTEMPTY' || retries === 0) throw error;
    await new Promise((resolve) => setTimeout(resolve, 200));
    return removeTree(pinned, retries - 1);
  });
};

export const rm = (path: string, options: RmOptions = {}): Promise<void> =>
  guardsLinks
    ? atEntry(path, (pinned) =>
        options.recursive ? removeTree(Buffer.from(pinned), options.maxRetries ?? 0) : fs.unlink(pinned),
      ).catch((error: unknown) => {
        if (!options.force || codeOf(error) !== 'ENOENT') throw error;
      })
    : fs.rm(path, options);
