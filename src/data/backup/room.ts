/** A restore beside a live server, on its disk as like as not, leaves that server the room it needs. */
import { setTimeout as sleep } from 'node:timers/promises';
import { showSize } from '../../lib/quantity.ts';
import { OperatorError } from '../../model/errors.ts';
import { reserveOf, type Space, spaceOf } from '../progress.ts';
import type { Manifest } from './manifest.ts';

/** The log that is applied, and what the server makes itself when it starts. */
const besides = 1024 ** 3;
/** Between two looks, bytes. */
const stride = 64 * 1024 ** 2;

export interface Room {
  readonly directory: string;
  /** How the caller is told another directory. */
  readonly remedy: string;
  readonly space?: (path: string) => Promise<Space>;
}

/** What a restore of so much data takes, and what there is. */
export const measureRoom = async (
  dataBytes: number,
  { directory, remedy, space = spaceOf }: Room,
): Promise<{ readonly neededBytes: number; readonly freeBytes: number; readonly reserve: number }> => {
  const found = await space(directory).catch(() => {
    throw new OperatorError('unavailable', `there is no directory ${directory}`, remedy);
  });
  return { neededBytes: dataBytes + besides, freeBytes: found.free, reserve: reserveOf(found) };
};

export const checkRoom = async (
  { id, dataBytes }: Pick<Manifest, 'id' | 'dataBytes'>,
  room: Room,
): Promise<void> => {
  const { neededBytes, freeBytes, reserve } = await measureRoom(dataBytes, room);
  if (freeBytes >= neededBytes + reserve) return;
  throw new OperatorError(
    'unavailable',
    `backup ${id} needs ${showSize(neededBytes)}, and ${room.directory} has ${showSize(freeBytes)} free, of which ${showSize(reserve)} stay so`,
    room.remedy,
  );
};

/** Refuses once the reserve is touched. */
export const keepReserve = async ({ directory, remedy, space = spaceOf }: Room): Promise<void> => {
  const found = await space(directory);
  if (found.free >= reserveOf(found)) return;
  throw new OperatorError(
    'unavailable',
    `${directory} has only ${showSize(found.free)} left, and is not filled to its end`,
    remedy,
  );
};

const lookMs = 1_000;

/** Rejects as soon as the reserve is touched. */
export const watchRoom = async (room: Room, over: AbortSignal): Promise<void> => {
  while (!over.aborted) {
    await keepReserve(room);
    await sleep(lookMs, undefined, { signal: over }).catch(() => undefined);
  }
};

/** Ends `work` before the disk is full, whoever fills it, and whether data still comes or not. */
export const whileSpared = async <T>(
  room: Room,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> => {
  const [over, full] = [new AbortController(), new AbortController()];
  const watching = watchRoom(room, over.signal).catch((error: unknown) => full.abort(error));
  try {
    return await work(AbortSignal.any([signal, full.signal]));
  } catch (error) {
    full.signal.throwIfAborted();
    throw error;
  } finally {
    over.abort();
    await watching;
  }
};

/** `data` as long as there is room: others write there, too, and a restore takes hours. */
export async function* whileRoom(data: AsyncIterable<Buffer>, room: Room): AsyncGenerator<Buffer> {
  let since = stride;
  for await (const piece of data) {
    if (since >= stride) {
      await keepReserve(room);
      since = 0;
    }
    since += piece.length;
    yield piece;
  }
}
