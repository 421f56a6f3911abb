/** One acting agent per host: a lock on <runtime>/agent.lock. */
import { closeSync, constants, ftruncateSync, mkdirSync, openSync, readFileSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { OperatorError } from '../../model/errors.ts';
import { fileTrouble } from '../files/trouble.ts';
import { tryLock } from '../native/flock.ts';

export interface Lock {
  release(): void;
}

const holderOf = (path: string): string => {
  try {
    const pid = readFileSync(path, 'utf8').trim();
    return pid === '' ? '' : ` (pid ${pid})`;
  } catch {
    return '';
  }
};

const openLock = (path: string): number => {
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
    return openSync(path, constants.O_RDWR | constants.O_CREAT | constants.O_NOFOLLOW, 0o644);
  } catch (error) {
    throw fileTrouble('lock', path, error);
  }
};

/**
 * `path` is a real path. If another agent holds the lock, throws an OperatorError (`tempfail`) that names the holder. The
 * file stays after the release: removing it would let two agents lock two different files of the same name.
 */
export const acquireLock = (path: string): Lock => {
  const fd = openLock(path);
  if (!tryLock(fd)) {
    closeSync(fd);
    throw new OperatorError(
      'tempfail',
      `another agent${holderOf(path)} holds ${path}`,
      'wait until it is done, or ask the running daemon (agent status)',
    );
  }
  ftruncateSync(fd);
  writeSync(fd, `${process.pid}\n`, 0);
  return { release: () => closeSync(fd) };
};
