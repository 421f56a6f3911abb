/** Makes the running server clone its data into a local directory, because CLONE cannot write to a stream. */

import type { Row, Sql } from '../../../../host/sql/port.ts';
import { longestMs } from '../../../../lib/deadline.ts';
import { messageOf } from '../../../../lib/message.ts';
import { again, poll, repeat } from '../../../../lib/poll.ts';
import { copiesNothing, copyingTo } from '../../../../model/backup-copy.ts';
import { OperatorError } from '../../../../model/errors.ts';
import { encodeText } from '../../../../model/secret.ts';
import { whileWatched } from '../../../runner/watched.ts';

export interface CloneLocalInput {
  readonly sql: Sql;
  readonly socket: string;
  /** Must not exist yet. The server must be able to write to its parent. */
  readonly data: string;
  readonly signal: AbortSignal;
  readonly onBytes: (bytes: number) => void;
}

const pollMs = 1_000;
/** How long to wait for a killed statement, ms. It normally ends within seconds. */
const endMs = 60_000;

const ask = { signal: new AbortController().signal, deadlineMs: 5_000 };

/** The server's sessions that clone into `directory`; undefined if that cannot be found out. */
const workOn = async (sql: Sql, socket: string, directory: string): Promise<readonly Row[] | undefined> => {
  try {
    const [rows = []] = await sql.query({ socket }, [[copyingTo(directory)]], ask);
    return rows;
  } catch (error) {
    return copiesNothing(error) ? [] : undefined;
  }
};

/**
 * Kills the server's clone into `directory`; the server does not notice by itself that its client is gone. False if the
 * clone may still run. The server would then recreate any files that are removed.
 */
export const endClone = (sql: Sql, socket: string, directory: string): Promise<boolean> =>
  poll({ everyMs: pollMs / 10, withinMs: endMs }, async (isOver) => {
    const rows = await workOn(sql, socket, directory);
    if (rows?.length === 0) return true;
    for (const { id } of rows ?? [])
      if (Number(id) > 0) await sql.query({ socket }, [[`KILL ${id}`]], ask).catch(() => undefined);
    return isOver() ? false : again;
  });

const question = 'SELECT SUM(data) AS data FROM performance_schema.clone_progress';

/** Reports progress until `over` is aborted. */
const watch = ({ sql, socket, onBytes }: CloneLocalInput, over: AbortSignal): Promise<void> =>
  repeat({ everyMs: pollMs, signal: over }, async () => {
    const [[row] = []] = await sql.query({ socket }, [[question]], ask).catch(() => []);
    if (!over.aborted) onBytes(Number(row?.['data'] ?? 0));
  });

const refusal = (data: string, message: string, cause: unknown): OperatorError =>
  message.includes('ER_CLONE_TOO_MANY_CONCURRENT_CLONES')
    ? new OperatorError(
        'tempfail',
        'the server is being copied already, by a new member of the cluster perhaps, and makes one copy at a time',
        'run it again later, or on another host',
        { cause },
      )
    : new OperatorError(
        'failed',
        `the server could not copy its data to ${data}: ${message}`,
        'the server itself writes there: check that its user and its unit have write access; agent doctor names a denial by AppArmor or SELinux',
        { cause },
      );

/** After a failure, the caller must stop the server's clone with `endClone`. */
export const cloneLocal = async (input: CloneLocalInput): Promise<void> => {
  const { sql, socket, data, signal } = input;
  const clone = `CLONE LOCAL DATA DIRECTORY = '${encodeText(data, 'sql')}'`;
  try {
    await whileWatched(
      signal,
      (over) => watch(input, over),
      () => sql.query({ socket }, [[clone]], { signal, deadlineMs: longestMs }),
    );
  } catch (error) {
    signal.throwIfAborted();
    throw refusal(data, messageOf(error), error);
  }
};
