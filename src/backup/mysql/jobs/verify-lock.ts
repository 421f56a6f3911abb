/**
 * Locks for restoring a backup on this host: one for an operator's command, and one for the scheduled verification. The
 * operator comes first. The verification ends and removes its copy as soon as it sees that an operator needs the disk.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { acquireLock, type Lock } from '../../../host/lock/agent.ts';
import { again, poll } from '../../../lib/poll.ts';
import type { Paths } from '../../../model/config.ts';
import { OperatorError } from '../../../model/errors.ts';
import { takeLock, unlessTaken } from '../../runner/job.ts';

type Runtime = Pick<Paths, 'runtime'>;

const operatorLockPath = ({ runtime }: Runtime): string => join(runtime, 'backup-verify.lock');

export const scheduledVerifyLock = 'backup-proof';

const pollMs = 1_000;
/** How long to wait for the verification to end, ms. Enough to remove a copy of terabytes. */
const patienceMs = 300_000;

interface Asking {
  readonly paths: Runtime;
  readonly signal: AbortSignal;
  readonly doing: (words: string) => void;
}

const untilGivenWay = async ({ paths, signal, doing }: Asking, patience: number): Promise<void> => {
  const isFree = (): boolean => {
    const lock = unlessTaken(() => takeLock({ paths }, scheduledVerifyLock));
    lock?.release();
    return lock !== undefined;
  };
  if (isFree()) return;
  doing('waiting for the scheduled backup verification to stop and free its disk space');
  await poll({ everyMs: pollMs, withinMs: patience, signal, isDelayed: true }, (isOver) => {
    if (isFree()) return undefined;
    if (!isOver()) return again;
    throw new OperatorError(
      'tempfail',
      'the scheduled backup verification on this host does not stop',
      'systemctl stop hostkeel-proof, then run this again',
    );
  });
};

export const lockForOperator = async (asking: Asking, patience = patienceMs): Promise<Lock> => {
  const lock = acquireLock(operatorLockPath(asking.paths));
  try {
    await untilGivenWay(asking, patience);
    return lock;
  } catch (error) {
    lock.release();
    throw error;
  }
};

/** Returns a function that tells whether an operator has taken the lock since. Undefined if one holds it already. */
export const watchOperatorLock = (paths: Runtime): (() => Promise<boolean>) | undefined => {
  const lock = unlessTaken(() => acquireLock(operatorLockPath(paths)));
  // Release at once, or the operator would be refused. The next holder writes its own pid into the file.
  lock?.release();
  const isOwn = async () => (await readFile(operatorLockPath(paths), 'utf8')).trim() === `${process.pid}`;
  return lock && (async () => !(await isOwn()));
};
