/** A database server that nobody but this process reaches, and that ends with this process, however that ends. */
import { stat } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { runChild } from '../host/processes/child.ts';
import { complaint } from '../host/processes/failed.ts';
import type { Sql } from '../host/sql/port.ts';
import { OperatorError } from '../model/errors.ts';

export interface OwnServer {
  readonly socket: string;
  /** Ends with the process gone. */
  stop(): Promise<void>;
  /** Once it was shut down by a statement, or died. */
  readonly ended: Promise<void>;
}

export interface OwnServerInput {
  /** Its program and arguments, this socket among them. */
  readonly argv: readonly string[];
  readonly socket: string;
  readonly sql: Sql;
  readonly signal: AbortSignal;
  /** What it is to a person who reads that it did not start. */
  readonly failed: (why: string) => OperatorError;
}

/** Bytes of a path that the kernel takes for a socket. */
const maxSocket = 107;
/** It may have to recover; ms. */
export const startMs = 600_000;
const lookMs = 100;

/** Runs what follows as whoever owns the directory. The kernel forgets whom a process ends with when it changes its user itself. */
export const asOwnerOf = async (directory: string): Promise<readonly string[]> => {
  const { uid, gid } = await stat(directory);
  const user = uid === 0 ? [] : [`--reuid=${uid}`, `--regid=${gid}`, '--clear-groups'];
  return ['setpriv', ...user, '--pdeathsig=KILL', '--'];
};

/** Resolves when it answers. */
export const startOwnServer = async (input: OwnServerInput): Promise<OwnServer> => {
  const { argv, socket, sql, signal, failed } = input;
  if (Buffer.byteLength(socket) > maxSocket)
    throw new OperatorError('usage', `${socket} is too long for a socket`, 'name a shorter directory');
  const own = new AbortController();
  const limits = { signal: own.signal, deadlineMs: Number.POSITIVE_INFINITY };
  let end: string | undefined;
  const ended = runChild(argv, limits).then(
    (result) => {
      end = complaint(result);
    },
    () => {
      end = 'it was stopped';
    },
  );
  const stop = async (): Promise<void> => {
    own.abort(new Error('it has done its work'));
    await ended;
  };
  const answers = () =>
    sql.query({ socket }, [['SELECT 1']], { signal, deadlineMs: 5_000 }).then(
      () => true,
      () => false,
    );
  const until = performance.now() + startMs;
  while (!(await answers())) {
    if (!signal.aborted && end === undefined && performance.now() < until) {
      await sleep(lookMs);
      continue;
    }
    const why = end ?? 'it does not answer';
    await stop();
    signal.throwIfAborted();
    throw failed(why);
  }
  return { socket, stop, ended };
};
