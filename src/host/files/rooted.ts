/** Resolves paths below the root directory that the agent acts on. */
import { lstat, readlink } from 'node:fs/promises';
import { dirname, isAbsolute, join, normalize } from 'node:path';
import { OperatorError } from '../../model/errors.ts';

const MAX_LINKS = 40;

const linkAt = async (path: string): Promise<string | undefined> => {
  const stat = await lstat(path).catch(() => undefined);
  return stat?.isSymbolicLink() === true ? readlink(path) : undefined;
};

/** Follows the symbolic links in a directory path as a process in a chroot would. */
const resolveDirectory = async (root: string, directory: string): Promise<string> => {
  let parts = directory.split('/').filter((part) => part !== '');
  let here = '/';
  for (let links = 0; parts.length > 0;) {
    const [next = '', ...rest] = parts;
    parts = rest;
    const target = await linkAt(join(root, here, next));
    if (target === undefined) {
      here = join(here, next);
      continue;
    }
    links += 1;
    if (links > MAX_LINKS) {
      throw new OperatorError(
        'failed',
        `${directory} has more than ${MAX_LINKS} symbolic links in its path`,
        'remove the loop of links',
      );
    }
    parts = [...target.split('/').filter((part) => part !== ''), ...parts];
    if (isAbsolute(target)) here = '/';
  }
  return here;
};

/** Returns the real path for an absolute path below the root. A link in the last part is not followed. */
export type Locate = (path: string) => Promise<string>;

/**
 * If the root is not `/`, an absolute link inside it (`/var/run` → `/run`) must not lead out of it. `..` cannot escape
 * either, because paths are first normalised as absolute paths.
 */
export const locator = (root: string): Locate => {
  const clean = (path: string): string => {
    if (isAbsolute(path)) return normalize(path);
    throw new OperatorError('bug', `the path ${path} is not absolute`, 'report this as a bug');
  };
  if (normalize(root) === '/') return async (path) => clean(path);
  return async (path) => {
    const absolute = clean(path);
    if (absolute === '/') return root;
    const directory = await resolveDirectory(root, dirname(absolute));
    return join(root, directory, absolute.slice(absolute.lastIndexOf('/') + 1));
  };
};
