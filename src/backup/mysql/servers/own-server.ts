/** Runs a private database server. Only this process can reach it, and it ends with this process, even after a crash. */
import { once } from 'node:events';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { replaceFile } from '../../../host/files/atomic.ts';
import { stat } from '../../../host/files/guarded.ts';
import { runChild } from '../../../host/processes/child.ts';
import { complaint } from '../../../host/processes/failed.ts';
import type { Sql } from '../../../host/sql/port.ts';
import { again, poll } from '../../../lib/poll.ts';
import { OperatorError } from '../../../model/errors.ts';
import { unlessStill } from '../../runner/unless-still.ts';
import { killOf } from './killed.ts';

export interface OwnServer {
  readonly socket: string;
  /** Resolves when the server's process is gone. */
  stop(): Promise<void>;
  /** Resolves when the server has been shut down by a statement, or has died. */
  readonly ended: Promise<void>;
  /** The error for a server that has been killed. */
  kill?(): OperatorError | undefined;
}

export interface OwnServerInput {
  /** The server's program and arguments, which must name `socket`. */
  readonly argv: readonly string[];
  readonly socket: string;
  readonly sql: Sql;
  readonly signal: AbortSignal;
  /** How long its start may stand still. */
  readonly patienceMs?: number;
  /** Builds the error that the operator sees when the server does not start. */
  readonly failed?: (why: string) => OperatorError;
}

/** The kernel's limit for the path of a socket, bytes. */
const maxSocket = 107;
const pollMs = 100;

/**
 * A command prefix that runs a program as the directory's owner. If the program changed its user itself, the kernel would
 * clear its parent-death signal.
 */
export const asOwnerOf = async (directory: string): Promise<readonly string[]> => {
  const { uid, gid } = await stat(directory);
  const user = uid === 0 ? [] : [`--reuid=${uid}`, `--regid=${gid}`, '--clear-groups'];
  return ['setpriv', ...user, '--pdeathsig=KILL', '--'];
};

const unusableBackup = (why: string) =>
  new OperatorError('failed', `no server starts on the restored data: ${why}`, 'use another backup');

export const notStopped = (why: string): OperatorError =>
  new OperatorError(
    'failed',
    `the server on the restored data does not stop: ${why}`,
    'no action needed: the agent fetches the data again',
  );

/** Resolves when the server answers a query. Crash recovery or an upgrade may come first. */
export const startOwnServer = async (input: OwnServerInput): Promise<OwnServer> => {
  const { argv, socket, sql, signal, failed = unusableBackup } = input;
  if (Buffer.byteLength(socket) > maxSocket)
    throw new OperatorError('usage', `${socket} is too long for a socket`, 'name a shorter directory');
  const own = new AbortController();
  const limits = { signal: own.signal, deadlineMs: Number.POSITIVE_INFINITY };
  let end: string | undefined;
  let kill: OperatorError | undefined;
  const ended = runChild(argv, limits).then(
    (result) => {
      end = complaint(result);
      kill = killOf('the private server', result);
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
  const started = (still: AbortSignal) =>
    poll({ everyMs: pollMs, signal: still }, async () => {
      if (await answers()) return { socket, stop, ended, kill: () => kill };
      signal.throwIfAborted();
      if (end !== undefined) throw kill ?? failed(end);
      return again;
    });
  return unlessStill(started, failed, input.patienceMs).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
};

/** A client loses its connection before the server's process is seen to end, ms. */
const endingMs = 1_000;

/** What to report for an `error` that came while the server was in use: its kill, if it was killed. */
export const causeOf = async (server: OwnServer, error: unknown): Promise<unknown> => {
  await Promise.race([server.ended, sleep(endingMs, undefined, { ref: false })]);
  return server.kill?.() ?? error;
};

/** Waits for the server's shutdown. */
export const endOf = ({ ended }: Pick<OwnServer, 'ended'>, patienceMs?: number): Promise<void> =>
  unlessStill(
    (still) => Promise.race([ended, once(still, 'abort').then(() => still.throwIfAborted())]),
    notStopped,
    patienceMs,
  );

/** Writes a file for such a server. It runs as the owner of the directory, whom root's umask would lock out. */
export const writeForServer = async (path: string, text: string): Promise<void> => {
  const { uid, gid } = await stat(dirname(path));
  await replaceFile(path, text, { mode: 0o640, uid, gid });
};
