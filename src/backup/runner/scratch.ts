/** Chooses, creates and finds the directories in which private servers work. */
import { lstat, readdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { lchown, mkdir } from '../../host/files/guarded.ts';
import { runChild } from '../../host/processes/child.ts';
import { listScratch, newScratchName, scratchOn } from '../../host/volumes/scratch.ts';
import { messageOf } from '../../lib/message.ts';
import { OperatorError } from '../../model/errors.ts';
import { dataVolume, defaultScratch } from '../../model/scratch.ts';
import type { Room } from '../store/room.ts';
import { runTool } from './tool.ts';

export interface ScratchPlace {
  /** A directory, or `dataVolume`. Absent: the default. */
  readonly scratch: string | undefined;
  /** The top directory of the live data's volume. */
  readonly volume: string;
  readonly remedy: string;
}

/** The room of that place, for measuring it. Its directory is the one that the operator knows. */
export const roomAt = ({ scratch = defaultScratch, volume, remedy }: ScratchPlace): Room =>
  scratch === dataVolume ? { directory: volume, volume, remedy } : { directory: resolve(scratch), remedy };

/** Runs `use` with the directory for a temporary copy of the data. On the data volume it is made for this run, and removed afterwards. */
export const withScratch = async <T>(place: ScratchPlace, use: (room: Room) => Promise<T>): Promise<T> => {
  const room = roomAt(place);
  const { volume } = room;
  if (volume === undefined) return use(room);
  // An aborted job cleans up too.
  const run = (argv: readonly string[]) => runTool(argv, new AbortController().signal);
  // The daemon removes what is left over, also at this moment, and reports what cannot be removed.
  const remove = (name: string) => run(scratchOn(volume, name).remove).catch(() => undefined);
  for (const left of (await listScratch(volume)).left) await remove(left);
  const name = await newScratchName();
  const { directory, mount } = scratchOn(volume, name);
  try {
    await run(mount).catch((error: unknown) => {
      const because = `no scratch directory can be made on the data volume ${volume}: ${messageOf(error)}`;
      throw new OperatorError('unavailable', because, place.remedy);
    });
    return await use({ ...room, directory });
  } finally {
    await remove(name);
  }
};

/** Gives a directory to `user` and that user's group. It is created if it is missing. */
export const makeDirectoryFor = async (
  user: string,
  path: string,
  signal: AbortSignal,
  options: Parameters<typeof mkdir>[1] = { recursive: true, mode: 0o700 },
): Promise<void> => {
  const { stdout } = await runChild(['getent', 'passwd', user], { signal, deadlineMs: 60_000 });
  const [, , uid, gid] = stdout.split(':');
  if (gid === undefined)
    throw new OperatorError(
      'failed',
      `there is no user ${user} on this host`,
      "install the server's package",
    );
  await mkdir(path, options);
  await lchown(path, Number(uid), Number(gid));
};

/** What killed runs have left in a shared directory. Anybody can use the prefix, so it must be ours or the data's owner's. */
export const leftoversIn = async (
  top: string,
  prefix: string,
  datadir: string,
): Promise<readonly string[]> => {
  const owners = [process.geteuid?.(), (await stat(datadir).catch(() => undefined))?.uid];
  const paths: string[] = [];
  // A missing directory is reported later.
  for (const name of await readdir(top).catch(() => [])) {
    const found = name.startsWith(prefix) && (await lstat(join(top, name)).catch(() => undefined));
    if (found && owners.includes(found.uid)) paths.push(join(top, name));
  }
  return paths;
};
