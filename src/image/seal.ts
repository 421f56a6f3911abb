/** Seals an image: removes the listed traces of the build machine, and verifies that they are gone. */
import type { Files } from '../host/files/port.ts';
import { OperatorError } from '../model/errors.ts';
import { lastingLog, machineId, type Remains } from './look.ts';

const emptied = { mode: 0o444, owner: 'root', group: 'root', content: [''] };

const remove = async (files: Files, path: string): Promise<unknown> => {
  if (path === machineId) return files.write({ path, ...emptied });
  const log = await lastingLog(files, path);
  return log === undefined ? files.remove(path) : files.write({ ...emptied, ...log });
};

/** Returns the paths that it removed, or emptied if the file must exist. Call it only if nothing was refused. */
export const clearTraces = async (
  files: Files,
  paths: readonly string[],
  look: () => Promise<Remains>,
): Promise<readonly string[]> => {
  for (const path of paths) await remove(files, path);
  const { clear } = await look();
  if (clear.length === 0) return paths;
  throw new OperatorError(
    'failed',
    `still there after the seal: ${clear.join(', ')}`,
    'see who writes it, and stop that before the seal',
  );
};
