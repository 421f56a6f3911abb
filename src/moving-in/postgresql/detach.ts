/** Ends a move without a cutover between two live servers: by choice, or because the source is lost. */
import type { PostgresSession } from '../../host/sql/postgres-session.ts';
import { advanceSequences, materializedViews, refresh } from './carry.ts';
import { atOnce, type Closure, databasesOf, noteClosure, openStatements, readClosure } from './closure.ts';
import { dropSlot, unsubscribe } from './link.ts';
import { column, inDatabase, linkName, type Move, onServer, type Side, wayBackRole } from './side.ts';

const eachDatabase = async (
  move: Move,
  side: Side,
  work: (session: PostgresSession, database: string) => Promise<void>,
): Promise<void> => {
  const databases = await onServer(move, side, (server) =>
    column(
      server,
      "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate AND datname <> 'rdsadmin' AND has_database_privilege(oid, 'CONNECT')",
    ),
  );
  for (const database of databases)
    await inDatabase(move, side, database, (session) => work(session, database));
};

/** A closed side stays closed. */
export const detach = async (move: Move, own: PostgresSession, reachesSource: boolean): Promise<void> => {
  const mark = async (server: PostgresSession): Promise<void> => {
    const closure = await readClosure(server);
    if (closure?.move === move.id) await server.ask(noteClosure({ ...closure, phase: 'detached' }));
  };
  await mark(own);
  if (reachesSource) await onServer(move, move.admin, mark);
  for (const side of reachesSource ? [move.own, move.admin] : [move.own])
    await eachDatabase(move, side, (session, database) => unsubscribe(move, session, database));
  const hasRole = await own.value(`SELECT to_regrole('${wayBackRole}')`);
  if (hasRole)
    await own.ask(
      `ALTER ROLE ${wayBackRole} PASSWORD NULL`,
      `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '${wayBackRole}'`,
    );
  for (const side of reachesSource ? [move.own, move.source] : [move.own])
    await eachDatabase(move, side, async (session, database) => {
      await dropSlot(move, session, database);
      await session.ask(`DROP PUBLICATION IF EXISTS ${move.id}`);
    });
  if (hasRole) await own.ask(`DROP OWNED BY ${wayBackRole}; DROP ROLE ${wayBackRole}`);
};

export const openAlone = async (move: Move, own: PostgresSession, closure: Closure): Promise<void> => {
  for (const database of databasesOf(closure))
    await inDatabase(move, move.own, database, async (session) => {
      await session.ask(`ALTER SUBSCRIPTION ${linkName(move, database)} DISABLE`);
      await advanceSequences(session);
      await refresh(move, session, database, await materializedViews(session, 'true'));
    });
  await atOnce(own, await openStatements(own, closure.access, move.own));
  await detach(move, own, false);
};
