/**
 * Checks the symbolic links of a data directory before mariadb-backup follows them. The tool has to run as root: it logs in by its
 * user id, and the daemon's sandbox lets a donor take no other. A link that is made after this check is still followed.
 */
import { lstat, readdir, stat } from 'node:fs/promises';
import { codeOf, ignoreMissing } from '../../../../host/files/errors.ts';
import { guardsLinks } from '../../../../host/files/links.ts';
import { UntrustedLink } from '../../../../model/errors.ts';

/** The server makes links itself, for MyISAM's DATA DIRECTORY. One to its owner's own file gives that user nothing. */
const checkLink = async (path: Buffer): Promise<void> => {
  const [link, target] = await Promise.all([lstat(path), stat(path)]);
  if (link.uid !== 0 && link.uid !== target.uid) throw new UntrustedLink(path.toString(), link.uid);
};

/** Tables are dropped meanwhile, and a link may lead to a file or nowhere. */
const ignoreUnreachable = (error: unknown): undefined =>
  codeOf(error) === 'ELOOP' ? undefined : ignoreMissing(error);

const checkDirectory = async (directory: Buffer, depth: number): Promise<void> => {
  for (const entry of await readdir(directory, { withFileTypes: true, encoding: 'buffer' })) {
    if (entry.isFile()) continue;
    const path = Buffer.concat([directory, Buffer.from('/'), entry.name]);
    if (entry.isSymbolicLink()) await checkLink(path).catch(ignoreUnreachable);
    if (depth > 0) await checkDirectory(path, depth - 1).catch(ignoreUnreachable);
  }
};

/** Rejects if a user's link leads to another user's file. The tool reads the directory and its databases, and no deeper. */
export const checkDataLinks = async (datadir: string): Promise<void> => {
  if (guardsLinks) await checkDirectory(Buffer.from(datadir), 1).catch(ignoreMissing);
};
