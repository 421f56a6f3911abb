/** Runs a backup job of any database: one of a kind at a time on a host, with notes for the daemon and for the next run. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { replaceFile } from '../../host/files/atomic.ts';
import type { Lock } from '../../host/lock/agent.ts';
import { acquireLock } from '../../host/lock/agent.ts';
import type { Paths } from '../../model/config.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Notes } from '../../model/job-status.ts';
import { decodeJobStatus } from '../../model/job-status.ts';
import type { BackupOptions } from '../backups.ts';

type Host = Pick<BackupOptions, 'paths'>;

/** Throws `tempfail` while another process on this host holds it. */
export const takeLock = ({ paths }: { readonly paths: Pick<Paths, 'runtime'> }, name: string): Lock =>
  acquireLock(join(paths.runtime, `${name}.lock`));

/** Tries to take a lock. Undefined while another process on this host holds it, perhaps an operator's. */
export const unlessTaken = (lock: () => Lock): Lock | undefined => {
  try {
    return lock();
  } catch (error) {
    if (error instanceof OperatorError && error.exit === 'tempfail') return undefined;
    throw error;
  }
};

export const holding = async <T>(lock: Lock, run: () => Promise<T>): Promise<T> => {
  try {
    return await run();
  } finally {
    lock.release();
  }
};

export const readNote = (path: string): Promise<string | undefined> =>
  readFile(path, 'utf8').catch(() => undefined);

export const writeNote = async (path: string, note: object): Promise<void> => {
  await replaceFile(path, `${JSON.stringify(note)}\n`, { mode: 0o600, uid: 0, gid: 0 });
};

export interface Job<Status> {
  /** The name of its lock, in the runtime directory. */
  readonly lock: string;
  /** The name of its notes, in the state directory. */
  readonly file: string;
  readonly first: (now: number) => Status;
  /** The job continues if its notes cannot be written, as on a full disk. */
  readonly outlastsNotes?: true;
  /** While the lock is taken, the job ends with nothing to report instead of an error. */
  readonly givesWay?: true;
}

export const openNotes = async <Status extends { readonly v: 1 }>(
  { paths }: Host,
  job: Job<Status>,
): Promise<Notes<Status>> => {
  const path = join(paths.state, job.file);
  const notes = {
    now: decodeJobStatus<Status>(await readNote(path)) ?? job.first(Date.now()),
    write: async (next: Status): Promise<void> => {
      notes.now = next;
      const written = writeNote(path, next);
      await (job.outlastsNotes ? written.catch(() => undefined) : written);
    },
  };
  return notes;
};

/** `work` may release the lock early. */
export const runJob = async <Status extends { readonly v: 1 }, Result>(
  host: Host,
  job: Job<Status>,
  work: (notes: Notes<Status>, lock: Lock) => Promise<Result>,
): Promise<Result | undefined> => {
  const take = () => takeLock(host, job.lock);
  const lock = job.givesWay ? unlessTaken(take) : take();
  return lock && holding(lock, async () => work(await openNotes(host, job), lock));
};
