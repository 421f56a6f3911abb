/** A replica that falls behind: its applier waits for a table that somebody keeps locked. */
import { once } from 'node:events';
import type { Host } from '../bed/index.ts';
import { wordsOf } from './server.ts';

export interface Held {
  /** The applier goes on. */
  release(): Promise<void>;
}

/** Resolves once the lock is held; it ends with the session of its client. */
const hold = async (host: Host, table: string, statement: string): Promise<Held> => {
  const session = host.spawn([wordsOf(host).client, '--unbuffered', '-N', '-B']);
  const ended = once(session, 'exit');
  const { stdin, stdout } = session;
  if (stdin === null || stdout === null) throw new Error(`${host.name}: the client has no pipes`);
  const held = once(stdout, 'data');
  stdin.write(`${statement}; SELECT 'held';\n`);
  await Promise.race([
    held,
    ended.then(([code]) => {
      throw new Error(`${host.name}: ${table} is not held, the client ended with ${code}`);
    }),
  ]);
  return {
    release: async () => {
      stdin.end();
      await ended;
    },
  };
};

export const holdTable = (host: Host, table: string): Promise<Held> =>
  hold(host, table, `LOCK TABLES ${table} WRITE`);

/** Locks all rows and the gaps between them. Unlike a table lock, a switchover sees no blocker in that. */
export const holdRows = (host: Host, table: string): Promise<Held> =>
  hold(
    host,
    table,
    `BEGIN; SELECT COUNT(*) INTO @rows FROM ${table} FORCE INDEX (PRIMARY) LOCK IN SHARE MODE`,
  );
