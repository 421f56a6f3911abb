/** Chooses where another version's programs are unpacked. Root runs them, so no other account may be able to exchange them. */
import { realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { freeBytes } from '../../backup/store/room.ts';
import { showSize } from '../../lib/quantity.ts';
import { OperatorError } from '../../model/errors.ts';
import { programBytes } from './rehearsal.ts';

const fallback = '/var/tmp';
const writableByOthers = 0o022;
/** In such a directory, only an entry's owner may rename it. */
const sticky = 0o1000;

/** `path` has no symbolic links. */
const isRootsAlone = async (path: string): Promise<boolean> => {
  const { uid, mode } = await stat(path);
  const isOwn = uid === 0 && ((mode & writableByOthers) === 0 || (mode & sticky) !== 0);
  return isOwn && (path === '/' || (await isRootsAlone(dirname(path))));
};

/** `scratch`, unless another account could rename what is in it, as the server's can on the data volume. */
export const placeForPrograms = async (scratch: string): Promise<string> => {
  const place = await realpath(scratch);
  if (await isRootsAlone(place)) return place;
  const other = await realpath(fallback);
  if ((await isRootsAlone(other)) && (await freeBytes(other)) >= programBytes) return other;
  throw new OperatorError(
    'unavailable',
    `root runs no program from ${scratch}, which another account can change, and ${fallback} cannot take ${showSize(programBytes)} of programs`,
    `make room in ${fallback}, or give --scratch a directory that only root can change`,
  );
};
