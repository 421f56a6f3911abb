/**
 * What restores a backup on this host, one of each kind at a time: a person's command, and the timed proof. A person comes first: the
 * proof ends, and takes its copy away, as soon as it sees that somebody wants the host's disk.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { acquireLock, type Lock } from '../host/lock/agent.ts';
import type { Paths } from '../model/config.ts';
import { OperatorError } from '../model/errors.ts';
import { unlessTaken } from './backup-target.ts';

type Runtime = Pick<Paths, 'runtime'>;

const personsPath = ({ runtime }: Runtime): string => join(runtime, 'backup-verify.lock');

export const lockProofs = ({ runtime }: Runtime): Lock => acquireLock(join(runtime, 'backup-proof.lock'));

const lookMs = 1_000;
/** A copy of terabytes is removed within it, ms. */
const patienceMs = 300_000;

interface Asking {
  readonly paths: Runtime;
  readonly signal: AbortSignal;
  readonly doing: (words: string) => void;
}

const untilGivenWay = async ({ paths, signal, doing }: Asking, patience: number): Promise<void> => {
  const isFree = (): boolean => {
    const lock = unlessTaken(() => lockProofs(paths));
    lock?.release();
    return lock !== undefined;
  };
  if (isFree()) return;
  doing('waiting until the timed proof of a backup has made room for this');
  for (const until = performance.now() + patience; performance.now() < until; ) {
    await sleep(lookMs, undefined, { signal });
    if (isFree()) return;
  }
  throw new OperatorError(
    'tempfail',
    'the timed proof of a backup on this host does not end',
    'systemctl stop hostkeel-proof, then run this again',
  );
};

export const lockForPerson = async (asking: Asking, patience = patienceMs): Promise<Lock> => {
  const lock = acquireLock(personsPath(asking.paths));
  try {
    await untilGivenWay(asking, patience);
    return lock;
  } catch (error) {
    lock.release();
    throw error;
  }
};

/** Answers whether a person has come since; undefined where one is there already. */
export const watchPersons = (paths: Runtime): (() => Promise<boolean>) | undefined => {
  const lock = unlessTaken(() => acquireLock(personsPath(paths)));
  // Held for longer it would refuse the person. Who takes it next writes another process into it.
  lock?.release();
  const isOwn = async () => (await readFile(personsPath(paths), 'utf8')).trim() === `${process.pid}`;
  return lock && (async () => !(await isOwn()));
};
