/** Checks the room for a restore of a backup, before it begins and while its data arrives. */
import { keepReserve, type Room, requireRoom } from '../../store/room.ts';
import type { Manifest } from './manifest.ts';

export { keepReserve, measureRoom, type Room } from '../../store/room.ts';

/** Bytes between two checks of the free space. */
const stride = 64 * 1024 ** 2;

export const checkRoom = ({ id, dataBytes }: Pick<Manifest, 'id' | 'dataBytes'>, room: Room): Promise<void> =>
  requireRoom(`backup ${id} needs`, dataBytes, room);

/** Passes `data` on while there is free space. Other processes write to the disk too, and a restore takes hours. */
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
