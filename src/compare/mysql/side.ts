/** One of the two servers of a comparison: a read-only session whose long statements give way to clients that wait for a lock. */
import { setTimeout as sleep } from 'node:timers/promises';
import { readingStart } from '../../backup/mysql/table/definition.ts';
import { withSession } from '../../host/sql/mysql2.ts';
import type { Row, Session, SqlEndpoint } from '../../host/sql/port.ts';
import { messageOf } from '../../lib/message.ts';
import { repeat } from '../../lib/poll.ts';
import { processlist } from '../../model/processlist.ts';
import { number } from '../../services/mysql/dialect/rows.ts';

export type SideName = 'primary' | 'replica';

export interface Side {
  readonly read: (statement: string) => Promise<readonly Row[]>;
}

/** Its message has the server's words without the statement, which may hold the keys of rows. */
export class ReadFailure extends Error {
  readonly side: SideName;

  constructor(side: SideName, because: string) {
    super(`on the ${side}, ${because}`);
    this.side = side;
  }
}

/** How long a statement runs before its server is watched, and how often it is looked at then; ms. */
const watch = { afterMs: 200, everyMs: 50 };
/** How often a statement that gave way is tried, and the pause between the attempts in ms. */
const retry = { attempts: 3, pauseMs: 1_000 };

const start = [
  readingStart,
  'SET SESSION lock_wait_timeout = 5, wait_timeout = 86400',
  'SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED, READ ONLY',
];

/** A read holds up writes to a table outside InnoDB, and DDL on any table. Other writes then queue behind that DDL. */
const waiters = `SELECT COUNT(*) AS count FROM ${processlist}
  WHERE state LIKE 'Waiting for table%' AND user <> SUBSTRING_INDEX(USER(), '@', 1)`;

const serverWords = (error: unknown): string =>
  /: ((?:[A-Z]+_\w+|error) \d+: .*)$/s.exec(messageOf(error))?.[1] ?? 'the connection was lost';

/** Ends the statement of connection `id` once a client waits. Returns whether it did, when `ended` aborts. */
const giveWay = async (endpoint: SqlEndpoint, id: number, ended: AbortSignal, signal: AbortSignal) => {
  let gaveWay = false;
  const look = async ({ ask }: Session): Promise<void> => {
    if (number((await ask(waiters))[0], 'count') === 0) return;
    gaveWay = true;
    await ask(`KILL QUERY ${id}`);
  };
  await sleep(watch.afterMs, undefined, { signal: ended })
    .then(() =>
      withSession(endpoint, signal, (session) =>
        repeat({ everyMs: watch.everyMs, signal: ended }, () => look(session)),
      ),
    )
    .catch(() => undefined);
  return gaveWay;
};

export const withSide = <T>(
  name: SideName,
  endpoint: SqlEndpoint,
  signal: AbortSignal,
  use: (side: Side) => Promise<T>,
): Promise<T> =>
  withSession(endpoint, signal, async ({ ask }) => {
    const id = number((await ask(...start, 'SELECT CONNECTION_ID() AS id'))[0], 'id');
    const read = async (statement: string, attempt = 1): Promise<readonly Row[]> => {
      const ended = new AbortController();
      const watching = giveWay(endpoint, id, ended.signal, signal);
      const [answer] = await Promise.allSettled([ask(statement)]);
      ended.abort();
      const gaveWay = await watching;
      signal.throwIfAborted();
      // An interrupted statement may also end without an error, and with a part of its rows.
      if (!gaveWay && answer.status === 'fulfilled') return answer.value;
      if (!gaveWay && answer.status === 'rejected') throw new ReadFailure(name, serverWords(answer.reason));
      if (attempt === retry.attempts) throw new ReadFailure(name, 'reading it would hold up clients');
      await sleep(retry.pauseMs, undefined, { signal });
      return read(statement, attempt + 1);
    };
    return use({ read: (statement) => read(statement) });
  });
