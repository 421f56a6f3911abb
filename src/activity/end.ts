/**
 * Ends a client's session, without ever answering a commit that waits for a replica (the rule for ending a session in
 * docs/internals/protocol.md).
 */
import { withSession } from '../host/sql/mysql2.ts';
import type { Session as Connection } from '../host/sql/port.ts';
import { messageOf } from '../lib/message.ts';
import { again, poll } from '../lib/poll.ts';
import { processlist } from '../model/processlist.ts';
import { ask, type Server } from './server.ts';

/** `committing`: its commit waits for a replica. `unguarded`: MariaDB did not hold its commits back, so a kill would be unsafe. */
export type Ending = 'ended' | 'gone' | 'committing' | 'unguarded';

/** A cancel would answer a waiting commit with success. A backend that is terminated answers nothing. */
const terminate = async (server: Server, pid: number): Promise<Ending> => {
  const [[row] = []] = await ask(server, [
    `SELECT CASE WHEN pg_stat_get_backend_wait_event(backend) = 'SyncRep' THEN 'committing'
        WHEN pg_terminate_backend(${pid}) THEN 'ended' ELSE 'gone' END AS ending
      FROM pg_stat_get_backend_idset() AS backend WHERE pg_stat_get_backend_pid(backend) = ${pid}`,
  ]);
  return (row?.['ending'] ?? 'gone') as Ending;
};

const kill = async (connection: Connection, id: number): Promise<Ending> => {
  const [found] = await connection.ask(`SELECT state AS state FROM ${processlist} WHERE id = ${id}`);
  if (found === undefined) return 'gone';
  if (/semi-sync/i.test(String(found['state']))) return 'committing';
  return connection.ask(`KILL CONNECTION ${id}`).then(
    () => 'ended',
    (error: unknown) => (messageOf(error).includes('ER_NO_SUCH_THREAD') ? 'gone' : Promise.reject(error)),
  );
};

/** The longest that commits are held back for a killed session to notice, ms. */
const heldMs = 750;

/** If this process hangs, the server itself ends the session that has the lock. */
const timeouts = 'SET SESSION lock_wait_timeout = 1, wait_timeout = 2';

/**
 * Unlike the global read lock, this stage of a backup is granted beside statements that wait for a row. It too waits for commits
 * that are under way, and lets none begin. It ends with its connection.
 */
const holdsCommits = (connection: Connection): Promise<boolean> =>
  connection.ask(timeouts, 'BACKUP STAGE START', 'BACKUP STAGE BLOCK_COMMIT').then(
    () => true,
    (error: unknown) =>
      /ER_LOCK_WAIT_TIMEOUT|ER_LOCK_DEADLOCK/.test(messageOf(error)) ? false : Promise.reject(error),
  );

/** A session that has not noticed its kill yet could still commit. */
const untilGone = (connection: Connection, id: number): Promise<void> =>
  poll({ everyMs: 5, withinMs: heldMs }, async (isOver) => {
    const left = await connection.ask(`SELECT 1 FROM ${processlist} WHERE id = ${id}`);
    return left.length === 0 || isOver() ? undefined : again;
  });

/** MariaDB answers a whole group of commits with OK if the one that waits for them all is killed. */
const killOnMariadb = async (connection: Connection, id: number): Promise<Ending> => {
  const [row] = await connection.ask('SELECT @@global.rpl_semi_sync_master_enabled AS waits');
  if (Number(row?.['waits']) === 0) return kill(connection, id);
  if (!(await holdsCommits(connection))) return 'unguarded';
  const ending = await kill(connection, id);
  await untilGone(connection, id);
  return ending;
};

export const endSession = (server: Server, id: number): Promise<Ending> => {
  const { kind, socket, signal } = server;
  if (kind === 'postgresql') return terminate(server, id);
  return withSession({ socket }, signal, (connection) =>
    (kind === 'mariadb' ? killOnMariadb : kill)(connection, id),
  );
};
