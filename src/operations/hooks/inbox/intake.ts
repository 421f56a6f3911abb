/**
 * Moves the hooks' events to the journal, once in each round of the daemon's loop. Also preallocates files in the inbox, enough
 * for two failovers, so that hooks can store events on a full disk.
 */

import { randomBytes } from 'node:crypto';
import { constants } from 'node:fs';
import { lstat, open, rename, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { Paths } from '../../../model/config.ts';
import { journalLimits } from '../events/retention.ts';
import { collectInbox, type JournaledEvent, rotateJournal } from './journal.ts';
import { reserveBytes, reservePrefix } from './store.ts';
import { removeUntrusted } from './untrusted.ts';

const files = 16;
/** Free space required before a file is made, as a multiple of the whole reserve. The reserve must not fill the disk. */
const plenty = 8;

const isWhole = async (path: string, owner: number): Promise<boolean> => {
  const found = await lstat(path).catch(() => undefined);
  return found?.isFile() === true && found.size === reserveBytes && found.uid === owner;
};

/** Writes random bytes, because some file systems allocate no blocks for zeros. */
const make = async (inbox: string, path: string, owner: number): Promise<void> => {
  const temporary = join(inbox, '.reserve.tmp');
  await removeUntrusted(temporary);
  const flags = constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | constants.O_NOFOLLOW;
  const handle = await open(temporary, flags, 0o600);
  try {
    await handle.chown(owner, -1);
    await handle.writeFile(randomBytes(reserveBytes));
    await handle.sync();
  } catch (error) {
    await removeUntrusted(temporary);
    throw error;
  } finally {
    await handle.close();
  }
  await removeUntrusted(path);
  await rename(temporary, path);
};

/** Creates the missing files, owned by the inbox's owner. Does nothing without an inbox, or with little free space. */
export const keepReserve = async (inbox: string): Promise<void> => {
  const found = await stat(inbox).catch(() => undefined);
  if (found === undefined) return;
  const paths = Array.from({ length: files }, (_, number) =>
    join(inbox, `${reservePrefix}${String(number).padStart(2, '0')}`),
  );
  const whole = await Promise.all(paths.map((path) => isWhole(path, found.uid)));
  for (const path of paths.filter((_, number) => !whole[number])) {
    const { bavail, bsize } = await statfs(inbox);
    if (bavail * bsize < plenty * files * reserveBytes) return;
    await make(inbox, path, found.uid);
  }
};

/**
 * Returns the new events, oldest first, once they are durable in the journal. Rejects only if no event was taken in: the
 * events matter more than a failure to rotate the journal or refill the reserve. `at`: ms since the Unix epoch.
 */
export const takeEvents = async (
  { inbox, journal }: Pick<Paths, 'inbox' | 'journal'>,
  at: number,
): Promise<readonly JournaledEvent[]> => {
  const events = await collectInbox(inbox, journal, at);
  try {
    await rotateJournal(journal, at, journalLimits);
    await keepReserve(inbox);
  } catch (error) {
    if (events.length === 0) throw error;
  }
  return events;
};
