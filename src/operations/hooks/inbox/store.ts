/** Writes a hook's event into the inbox atomically. Synchronous, since the hook runs nothing else meanwhile. */
import {
  closeSync,
  constants,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  unlinkSync,
  writeSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * Prefix of the files that the daemon preallocates in the inbox for a full disk. An event written over one needs no new
 * blocks, even if the remaining space is reserved for root.
 */
export const reservePrefix = '.reserve-';
/** Size of one reserve file. An event whose values are cut to `reserveValue` always fits. */
export const reserveBytes = 65_536;
/** Longest value in an event for a reserve file. Allows for 64 values, six JSON bytes per character, and messages. */
export const reserveValue = 80;

const syncDirectory = (path: string): void => {
  const fd = openSync(path, constants.O_RDONLY | constants.O_DIRECTORY);
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
};

/** Syncs each directory that it creates, so that the directory is as durable as the events in it. */
const makeInbox = (inbox: string): void => {
  const first = mkdirSync(inbox, { recursive: true, mode: 0o700 });
  if (first === undefined) return;
  for (let made = inbox; made.length >= first.length; made = dirname(made)) syncDirectory(dirname(made));
};

const fill = (fd: number, content: string): void => {
  try {
    let bytes = Buffer.from(content, 'utf8');
    const { length } = bytes;
    while (bytes.length > 0) bytes = bytes.subarray(writeSync(fd, bytes));
    ftruncateSync(fd, length);
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
};

const writeNew = (temporary: string, content: string): void =>
  fill(openSync(temporary, constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL, 0o600), content);

/** Only one hook gets each reserve file: the rename fails if another hook took it first. */
const takeReserve = (inbox: string, temporary: string): boolean =>
  readdirSync(inbox)
    .filter((name) => name.startsWith(reservePrefix))
    .some((name) => {
      try {
        renameSync(join(inbox, name), temporary);
        return true;
      } catch {
        return false;
      }
    });

const isFull = (error: unknown): boolean => {
  const code = error instanceof Error && 'code' in error ? error.code : '';
  return code === 'ENOSPC' || code === 'EDQUOT';
};

const removeIfThere = (path: string): void => {
  try {
    unlinkSync(path);
  } catch {
    // The file was never created, or the disk refuses this call as well.
  }
};

/** On a full disk, `content` is called again, with a limit on the length of values if the event would not fit otherwise. */
const write = (inbox: string, temporary: string, content: (limit?: number) => string): void => {
  try {
    writeNew(temporary, content());
  } catch (error) {
    removeIfThere(temporary);
    if (!isFull(error) || !takeReserve(inbox, temporary)) throw error;
    const whole = content();
    const fits = Buffer.byteLength(whole) <= reserveBytes ? whole : content(reserveValue);
    fill(openSync(temporary, constants.O_WRONLY | constants.O_NOFOLLOW), fits);
  }
};

/** A file's name until it is complete. Readers do not take it for a finished event. */
export const temporaryOf = (name: string): string => `.${name}.tmp`;

/** Temporary name, fsync, rename, fsync of the directory. Throws the system's error, and then leaves nothing behind. */
export const storeEvent = (inbox: string, name: string, content: (limit?: number) => string): void => {
  makeInbox(inbox);
  const temporary = join(inbox, temporaryOf(name));
  try {
    write(inbox, temporary, content);
    renameSync(temporary, join(inbox, name));
  } catch (error) {
    removeIfThere(temporary);
    throw error;
  }
  syncDirectory(inbox);
};
