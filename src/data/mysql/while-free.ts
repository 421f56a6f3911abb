/** Ends work on a disk before that is full, for others write there, too: also while a slow target leaves what was made unread. */
import { type Room, watchRoom } from '../backup/room.ts';

/** What `make` has on the disk is gone once its generator has returned. */
export async function* whileFree(
  room: Room,
  signal: AbortSignal,
  make: (signal: AbortSignal) => AsyncGenerator<Buffer>,
): AsyncGenerator<Buffer> {
  const [over, full] = [new AbortController(), new AbortController()];
  const data = make(AbortSignal.any([signal, full.signal]));
  const watching = watchRoom(room, over.signal).catch(async (error: unknown) => {
    full.abort(error);
    // Not when somebody reads on: that may take hours.
    await data.return(undefined).catch(() => undefined);
  });
  try {
    yield* data;
  } catch (error) {
    full.signal.throwIfAborted();
    throw error;
  } finally {
    over.abort();
    await watching;
  }
  // To who reads, data that was returned looks like data that has ended.
  full.signal.throwIfAborted();
}
