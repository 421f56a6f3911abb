/** state.json on disk: 0600, replaced atomically, never half-written. */

import { constants } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { parseJson } from '../../lib/json.ts';
import { emptyState } from '../../model/state.ts';
import { ownerOnly, replaceFile } from '../files/atomic.ts';
import { readWhole } from '../files/disk.ts';
import { explained } from '../files/errors.ts';
import { brokenState, decodeState, newerState } from './decode.ts';
import type { StateStore } from './port.ts';

const keepCopy = async (path: string): Promise<string> => {
  const copy = `${path}.broken`;
  // Only the first copy is kept. Later ones would be of the same file.
  await copyFile(path, copy, constants.COPYFILE_EXCL).catch(() => undefined);
  return copy;
};

/**
 * `path` is a real path: `<root>/var/lib/hostkeel/state.json`. With `onTorn`, a file that is no JSON counts as lost. Only a disk
 * leaves such a file, and an agent without its state neither votes nor is a witness until it has caught up.
 */
export const fileStateStore = (path: string, onTorn?: (because: string) => void): StateStore => ({
  load: () =>
    explained('read', path, async () => {
      const text = await readWhole(path, path);
      if (text === undefined) return emptyState;
      if (onTorn !== undefined && parseJson(text) === undefined) {
        onTorn(
          `${path} is damaged, so the agent starts with an empty state; a copy is kept as ${await keepCopy(path)}`,
        );
        return emptyState;
      }
      const decoded = decodeState(text);
      if (decoded.kind === 'newer') throw newerState(path, decoded.version);
      if (decoded.kind === 'broken') throw brokenState(path, decoded.because, await keepCopy(path));
      return decoded.state;
    }),
  save: (state) =>
    explained('write', path, () => replaceFile(path, `${JSON.stringify(state, null, 1)}\n`, ownerOnly())),
});
