/** A timed proof goes on only while nobody else needs the host more. */
import type { Part } from '../data/source.ts';
import { partNow, type Target } from './backup-target.ts';

/** Whether it is the writer beside other hosts: they prove, and it has its disk for itself. */
export const isSpared = async (target: Target, part: Part): Promise<boolean> =>
  part.is === 'writer' && !(await target.isAlone());

/** Between two looks for a person, and for the server's part, ms. */
export const lookMs = { person: 1_000, server: 60_000 };
/** Looks in a row at a server that is down, is copied, or falls behind: it needs the machine, and perhaps the disk. */
const mostIdle = 2;

const needsHost = (target: Target): (() => Promise<boolean>) => {
  let idle = 0;
  return async () => {
    const part = await partNow(target);
    idle = part.is === 'idle' ? idle + 1 : 0;
    return idle >= mostIdle || (await isSpared(target, part));
  };
};

export interface Yielding {
  readonly target: Target;
  readonly signal: AbortSignal;
  /** A person wants to restore something here. */
  readonly isWanted: () => Promise<boolean>;
}

/** Undefined where it was ended early, which is no failure. */
export const whileSpare = async <T>(
  { target, signal, isWanted }: Yielding,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T | undefined> => {
  const end = new AbortController();
  const endIf = (asked: () => Promise<boolean>) => async (): Promise<void> => {
    // Who cannot say is no reason to begin anew.
    if (await asked().catch(() => false)) end.abort(new Error('somebody else needs this host'));
  };
  const timers = [
    setInterval(endIf(isWanted), lookMs.person),
    setInterval(endIf(needsHost(target)), lookMs.server),
  ];
  try {
    return await work(AbortSignal.any([signal, end.signal]));
  } catch (error) {
    signal.throwIfAborted();
    if (end.signal.aborted) return undefined;
    throw error;
  } finally {
    for (const timer of timers) clearInterval(timer);
  }
};
