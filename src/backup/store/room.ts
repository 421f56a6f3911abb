/** Checks free disk space. A copy of the data often shares its disk with a live server, and must leave that server room. */

import { statfs } from 'node:fs/promises';
import { repeat } from '../../lib/poll.ts';
import { showSize } from '../../lib/quantity.ts';
import { copyReserve } from '../../model/copy.ts';
import { OperatorError } from '../../model/errors.ts';
import { keptShare, volumeReserve } from '../../model/scratch.ts';
import { gib } from '../../model/volume.ts';
import { whileWatched } from '../runner/watched.ts';

export interface Space {
  /** The bytes available to users other than root. Root's reserve is the host's last resort. */
  readonly free: number;
  readonly total: number;
}

export const spaceOf = async (path: string): Promise<Space> => {
  const { bavail, blocks, bsize } = await statfs(path);
  return { free: bavail * bsize, total: blocks * bsize };
};

export const freeBytes = async (path: string): Promise<number> => (await spaceOf(path)).free;

/** Extra bytes for the log of the writes during a copy, and for the files that the server creates at its start. */
const besides = gib;

export interface Room {
  readonly directory: string;
  /** Tells the operator how to choose another directory. */
  readonly remedy: string;
  /** Set if the directory is the scratch place on the live data's volume: the path by which the operator knows that. */
  readonly volume?: string | undefined;
  readonly space?: (path: string) => Promise<Space>;
}

const reserveIn = ({ volume }: Room, { total }: Space): number =>
  volume === undefined ? copyReserve(total) : volumeReserve(total);

const nameOf = ({ directory, volume }: Room): string =>
  volume === undefined ? directory : `the data volume ${volume}`;

/** The space that a restore or a clone of `dataBytes` needs, and the free space. */
export const measureRoom = async (dataBytes: number, room: Room) => {
  const { directory, remedy, space = spaceOf } = room;
  const found = await space(directory).catch(() => {
    throw new OperatorError('unavailable', `there is no directory ${directory}`, remedy);
  });
  const reserve = reserveIn(room, found);
  return { neededBytes: dataBytes + besides, freeBytes: found.free, totalBytes: found.total, reserve };
};

/** A file system takes up to a twentieth of its volume for itself. */
const usableShare = 0.95 - keptShare;

/** Refuses a copy that would not leave the reserve. `subject`: the words before its size. */
export const requireRoom = async (subject: string, dataBytes: number, room: Room): Promise<void> => {
  const { neededBytes, freeBytes: free, totalBytes, reserve } = await measureRoom(dataBytes, room);
  if (free >= neededBytes + reserve) return;
  const lack = `${subject} ${showSize(neededBytes)}, and ${nameOf(room)} has ${showSize(free)} free, of which ${showSize(reserve)} must stay free`;
  const enough = Math.ceil((totalBytes - free + neededBytes) / usableShare / gib);
  const enlarge = room.volume === undefined ? '' : `enlarge the volume to ${enough} GiB, or `;
  throw new OperatorError('unavailable', lack, `${enlarge}${room.remedy}`);
};

/** Throws if the free space is below the reserve. */
export const keepReserve = async (room: Room): Promise<void> => {
  const { directory, remedy, volume, space = spaceOf } = room;
  const found = await space(directory);
  if (found.free >= reserveIn(room, found)) return;
  const left = `${nameOf(room)} has only ${showSize(found.free)} left`;
  throw volume === undefined
    ? new OperatorError('unavailable', `${left}; aborted so that the disk does not fill up`, remedy)
    : new OperatorError(
        'unavailable',
        `${left}; aborted so that a fifth of it stays free`,
        `enlarge the volume, or ${remedy}`,
      );
};

/** The fastest volume takes half a GiB in this time, ms. */
const pollMs = 250;

/** Rejects as soon as the free space falls below the reserve. */
export const watchRoom = (room: Room, over: AbortSignal): Promise<void> =>
  repeat({ everyMs: pollMs, signal: over }, () => keepReserve(room));

/** Aborts `work` before the disk is full, whatever fills it, and even while no data arrives. */
export const abortIfDiskFills = <T>(
  room: Room,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> => whileWatched(signal, (over) => watchRoom(room, over), work);
