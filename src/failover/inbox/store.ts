/** The hook's own writing into the inbox: there is a whole event or none. Synchronous: nothing else runs meanwhile. */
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
 * Files of the inbox whose blocks are there already, for the time when the disk is full: an event written over one
 * needs no more room, also where the rest of the disk is kept for root. The daemon makes them.
 */
export const reservePrefix = '.reserve-';
/** Of one such file; an event made with `reserveValue` fits whatever Orchestrator says. */
export const reserveBytes = 65_536;
/** Longest value of an event that has to fit: 64 of them, each character six bytes in JSON at worst, and what is said of them. */
export const reserveValue = 80;

const syncDirectory = (path: string): void => {
  const fd = openSync(path, constants.O_RDONLY | constants.O_DIRECTORY);
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
};

/** Directories that it makes are as durable as what is put into them. */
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

/** Each reserve is taken by one hook: a rename of what another one took fails. */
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
    // It was not made, or the disk that refused it refuses this as well.
  }
};

/** `content` is asked for a second time, with the longest value that fits, when the disk is full. */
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

/** The name that a file has until it is whole; no reader takes it for an event. */
export const temporaryOf = (name: string): string => `.${name}.tmp`;

/** Temporary name, fsync, rename, fsync of the directory. Throws what the kernel says; then nothing is left behind. */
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
