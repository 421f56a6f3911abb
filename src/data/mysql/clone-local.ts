/** Has the running server copy its own data into a directory beside it: CLONE knows no stream. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Row, Sql } from '../../host/sql/port.ts';
import { messageOf } from '../../lib/message.ts';
import { copiesNothing, copyingTo } from '../../model/backup-copy.ts';
import { OperatorError } from '../../model/errors.ts';
import { encodeText } from '../../model/secret.ts';

export interface CloneLocalInput {
  readonly sql: Sql;
  readonly socket: string;
  /** Does not exist yet; in a directory that the server may write to. */
  readonly data: string;
  readonly signal: AbortSignal;
  readonly onBytes: (bytes: number) => void;
}

const lookMs = 1_000;
/** The longest that a timer takes, 24 days. */
const longestMs = 2 ** 31 - 1;
/** After so long a statement that was killed is left to itself, ms: it ends within seconds. */
const endMs = 60_000;

const ask = { signal: new AbortController().signal, deadlineMs: 5_000 };

/** Undefined while that is not known. */
const workOn = async (sql: Sql, socket: string, directory: string): Promise<readonly Row[] | undefined> => {
  try {
    const [rows = []] = await sql.query({ socket }, [[copyingTo(directory)]], ask);
    return rows;
  } catch (error) {
    return copiesNothing(error) ? [] : undefined;
  }
};

/**
 * Ends the server's own work there, which nobody else ends: a server does not notice that the one who asked is gone. False when it may
 * go on: what is removed then, the server makes anew.
 */
export const endClone = async (sql: Sql, socket: string, directory: string): Promise<boolean> => {
  const until = performance.now() + endMs;
  while (performance.now() < until) {
    const rows = await workOn(sql, socket, directory);
    if (rows?.length === 0) return true;
    for (const { id } of rows ?? [])
      if (Number(id) > 0) await sql.query({ socket }, [[`KILL ${id}`]], ask).catch(() => undefined);
    await sleep(lookMs / 10);
  }
  return false;
};

const question = 'SELECT SUM(data) AS data FROM performance_schema.clone_progress';

/** Tells how far it is until `over`. */
const watch = async ({ sql, socket, onBytes }: CloneLocalInput, over: AbortSignal): Promise<void> => {
  while (!over.aborted) {
    const [[row] = []] = await sql.query({ socket }, [[question]], ask).catch(() => []);
    if (!over.aborted) onBytes(Number(row?.['data'] ?? 0));
    await sleep(lookMs, undefined, { signal: over }).catch(() => undefined);
  }
};

const refusal = (data: string, said: string, cause: unknown): OperatorError =>
  said.includes('ER_CLONE_TOO_MANY_CONCURRENT_CLONES')
    ? new OperatorError(
        'tempfail',
        'the server is being copied already, by a new member of the cluster perhaps, and makes one copy at a time',
        'run it again later, or on another host',
        { cause },
      )
    : new OperatorError(
        'failed',
        `the server could not copy its data to ${data}: ${said}`,
        'the server itself writes there: see whether its user may, and whether AppArmor and its unit let it',
        { cause },
      );

/** Whoever calls it ends the server's work after a failure. */
export const cloneLocal = async (input: CloneLocalInput): Promise<void> => {
  const { sql, socket, data, signal } = input;
  const over = new AbortController();
  const watching = watch(input, over.signal);
  const limits = { signal, deadlineMs: longestMs };
  try {
    await sql.query({ socket }, [[`CLONE LOCAL DATA DIRECTORY = '${encodeText(data, 'sql')}'`]], limits);
  } catch (error) {
    signal.throwIfAborted();
    throw refusal(data, messageOf(error), error);
  } finally {
    over.abort();
    await watching;
  }
};
