/** Caches the installed versions until dpkg's database changes. Every pass asks, and each query reads the whole database. */
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Packages } from './port.ts';

/** dpkg replaces `status`. Until it does, its changes are files in `updates`. */
const written = ['var/lib/dpkg/status', 'var/lib/dpkg/updates'];

const stampOf = async (path: string): Promise<string> => {
  const { ino, size, mtimeNs } = await stat(path, { bigint: true });
  return `${ino} ${size} ${mtimeNs}`;
};

/** A stamp of dpkg's database. Undefined if it cannot be read; nothing is cached then. */
const versionOf = async (root: string): Promise<string | undefined> => {
  const stamps = await Promise.all(written.map((path) => stampOf(join(root, path)))).catch(() => undefined);
  return stamps?.join(' ');
};

export const rememberInstalled = (root: string, packages: Packages): Packages => {
  const known = new Map<string, ReadonlyMap<string, string>>();
  let read: string | undefined;
  return {
    ...packages,
    async installed(names, ctx) {
      // Stamped before the query, so that a change during the query invalidates the cache.
      const version = await versionOf(root);
      if (version !== read) known.clear();
      read = version;
      const key = names.join(' ');
      const before = known.get(key);
      if (before !== undefined) return before;
      const found = await packages.installed(names, ctx);
      if (version !== undefined && version === read) known.set(key, found);
      return found;
    },
  };
};
