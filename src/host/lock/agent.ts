/** One acting agent per host: a lock on <runtime>/agent.lock. */

import { closeSync, constants, ftruncateSync, mkdirSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { isFields, parseJson } from '../../lib/json.ts';
import type { Paths } from '../../model/config.ts';
import { OperatorError } from '../../model/errors.ts';
import { fileError } from '../files/errors.ts';
import { textOrEmpty } from '../files/text.ts';
import { tryLock } from '../native/flock.ts';
import { isAlive } from '../processes/alive.ts';

export interface Lock {
  release(): void;
}

const lockOf = (release: () => void): Lock & Disposable => ({ release, [Symbol.dispose]: release });

/** The process that holds a lock. Only its pid is known until it has written its note. */
export interface Holder {
  readonly pid: number;
  readonly command?: string;
  /** The absolute path of its configuration. */
  readonly config?: string;
}

/** The lock file holds only the pid. The rest is in a file beside it. */
const notePath = (path: string): string => `${path}.holder`;

const holderOf = (path: string): Holder | undefined => {
  const pid = Number(textOrEmpty(path));
  if (!Number.isInteger(pid) || pid <= 0) return undefined;
  const note = parseJson(textOrEmpty(notePath(path)));
  if (!isFields(note) || note['pid'] !== pid) return { pid };
  return { pid, command: String(note['command']), config: String(note['config']) };
};

/** `pid 812, agent run, configuration /etc/hostkeel/agent.yaml`. */
export const shownHolder = ({ pid, command, config }: Holder): string =>
  command === undefined ? `pid ${pid}` : `pid ${pid}, ${command}, configuration ${config}`;

const openLock = (path: string): number => {
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
    return openSync(path, constants.O_RDWR | constants.O_CREAT | constants.O_NOFOLLOW, 0o644);
  } catch (error) {
    throw fileError('lock', path, error);
  }
};

/**
 * `path` is a real path. If another agent holds the lock, throws an OperatorError (`tempfail`) that names the holder. The
 * file stays after the release: removing it would let two agents lock two different files of the same name.
 */
export const acquireLock = (path: string): Lock & Disposable => {
  const fd = openLock(path);
  if (!tryLock(fd)) {
    closeSync(fd);
    const holder = holderOf(path);
    throw new OperatorError(
      'tempfail',
      `another agent${holder === undefined ? '' : ` (${shownHolder(holder)})`} holds ${path}`,
      'wait until it is done, or ask the running daemon (agent status)',
    );
  }
  ftruncateSync(fd);
  writeSync(fd, `${process.pid}\n`, 0);
  let isHeld = true;
  return lockOf(() => {
    // After the first release, the descriptor may belong to another file.
    if (isHeld) closeSync(fd);
    isHeld = false;
  });
};

/** Takes the lock for an instant to find out, so it is not for a lock whose taker gives up for long. */
export const isLocked = (path: string): boolean => {
  const fd = openLock(path);
  const isFree = tryLock(fd);
  closeSync(fd);
  return !isFree;
};

export const agentLock = ({ runtime }: Pick<Paths, 'runtime'>): string => join(runtime, 'agent.lock');

/** Takes the lock of the one agent that may act, and records the holder. `command`: such as `agent run`. */
export const lockAgent = (paths: Pick<Paths, 'runtime' | 'config'>, command: string): Lock & Disposable => {
  const path = agentLock(paths);
  const lock = acquireLock(path);
  const note = (text: string): void => {
    try {
      writeFileSync(notePath(path), text, { mode: 0o644 });
    } catch {
      // A full /run must not keep an agent from starting. Others then learn only its pid.
    }
  };
  note(`${JSON.stringify({ pid: process.pid, command, config: resolve(paths.config) })}\n`);
  return lockOf(() => {
    note('');
    lock.release();
  });
};

/** The agent that acts now. The lock is not tried, because that could refuse an agent that is just starting. */
export const actingAgent = (paths: Pick<Paths, 'runtime'>): Holder | undefined => {
  const holder = holderOf(agentLock(paths));
  return holder?.command !== undefined && isAlive(holder.pid) ? holder : undefined;
};
