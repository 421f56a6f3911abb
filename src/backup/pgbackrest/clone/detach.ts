/** Takes from restored data what would reach its origin, or let the origin's passwords in. It runs on a private server. */

import { changeAsOwner, ownersSql, readAsOwner } from '../../../host/sql/postgres-owner.ts';
import type { PostgresSession } from '../../../host/sql/postgres-session.ts';
import { identifier, literal } from '../../../lib/postgresql-quote.ts';
import type { PostgresqlClone } from '../../../model/clone.ts';
import type { Found } from '../../clone/origin.ts';
import { withDatabase } from '../rows.ts';
import { ask, type Socket, type Work } from '../tool.ts';

interface Detaching extends Pick<PostgresqlClone, 'isRecovery' | 'users'> {
  readonly ownRoles: readonly string[];
}

/** Runs SQL on the catalogs of a database, and returns the value `name` of each row of a query or of a statement with RETURNING. */
export const namesBy = async (
  work: Work,
  at: Socket,
  sql: string,
  database?: string,
): Promise<readonly string[]> => {
  const whole = `WITH found AS (${sql}) SELECT coalesce(json_agg(name), '[]') FROM found`;
  return JSON.parse(await ask(work, at, whole, database));
};

/** Calls `visit` for each database. One that takes no connections takes them meanwhile: it could be opened later. */
export const inEachDatabase = async <T>(
  work: Work,
  at: Socket,
  visit: (database: string) => Promise<T>,
): Promise<readonly T[]> => {
  // -2: a DROP DATABASE was interrupted.
  const all = "SELECT datname AS name FROM pg_database WHERE datconnlimit <> -2 AND datname <> 'template0'";
  const closed = await namesBy(work, at, `${all} AND NOT datallowconn`);
  const allow = async (allows: boolean): Promise<void> => {
    for (const name of closed)
      await ask(work, at, `ALTER DATABASE ${identifier(name)} ALLOW_CONNECTIONS ${allows}`);
  };
  await allow(true);
  const results: T[] = [];
  for (const name of await namesBy(work, at, `${all} ORDER BY 1`)) results.push(await visit(name));
  await allow(false);
  return results;
};

/**
 * The catalog is one for all databases. A subscription that runs takes the changes away from the origin, and one that is dropped drops
 * the origin's slot. So a copy keeps neither the slot nor the address. In a recovery the slot is ahead of the data, which a person must mend.
 */
const disableSubscriptions = async (work: Work, at: Socket, isRecovery: boolean): Promise<Found> => {
  const cut = isRecovery
    ? 'WHERE subenabled'
    : ", subslotname = NULL, subconninfo = 'host=origin-of-clone.invalid'";
  const name = "(SELECT datname FROM pg_database d WHERE d.oid = subdbid) || '.' || subname AS name";
  return {
    what: 'subscriptions',
    names: await namesBy(work, at, `UPDATE pg_subscription SET subenabled = false ${cut} RETURNING ${name}`),
    remedy: isRecovery
      ? 'ALTER SUBSCRIPTION NAME ENABLE'
      : 'DROP SUBSCRIPTION NAME, and create it with a slot of its own',
  };
};

/** The tables of the schedulers that keep their jobs in the database. */
const schedulers = [
  {
    what: 'jobs of pg_cron',
    tables: ['cron.job'],
    flag: 'active',
    id: 'jobid',
    remedy: 'SELECT cron.alter_job(ID, active := true)',
  },
  {
    what: 'jobs of TimescaleDB',
    tables: ['_timescaledb_config.bgw_job', '_timescaledb_catalog.bgw_job'],
    flag: 'scheduled',
    id: 'id',
    remedy: 'SELECT alter_job(ID, scheduled => true)',
  },
  {
    what: 'jobs of pgAgent',
    tables: ['pgagent.pga_job'],
    flag: 'jobenabled',
    id: 'jobid',
    remedy: 'UPDATE pgagent.pga_job SET jobenabled = true WHERE jobid = ID',
  },
  {
    what: 'chains of pg_timetable',
    tables: ['timetable.chain'],
    flag: 'live',
    id: 'chain_id',
    remedy: 'UPDATE timetable.chain SET live = true WHERE chain_id = ID',
  },
];

/** An application can own a table of such a name, so it is read and changed with its owner's rights. */
const disableJobs = async (session: PostgresSession): Promise<readonly Found[]> => {
  const found: Found[] = [];
  for (const { what, tables, flag, id, remedy } of schedulers)
    for (const table of tables) {
      const owner =
        await session.value<string>(`SELECT relowner::regrole::text FROM pg_class c JOIN pg_attribute ON attrelid = c.oid
        WHERE c.oid = to_regclass('${table}') AND relkind = 'r' AND attname = '${flag}' AND atttypid = 'boolean'::regtype`);
      if (owner === undefined) continue;
      const jobs = await readAsOwner<{ id: string }>(
        session,
        [table],
        `SELECT ${id}::text AS id FROM owned WHERE ${flag}`,
      );
      await changeAsOwner(session, owner, [ownersSql`UPDATE ${table} SET ${flag} = false WHERE ${flag}`]);
      found.push({ what, remedy, names: jobs.map((job) => job.id) });
    }
  return found;
};

/** A wrapper reaches its server by a user mapping, which also has the password. */
const dropMappings = async ({ ask: run }: PostgresSession): Promise<Found> => {
  const mappings = await run<{ server: string; role: string }>(
    "SELECT srvname AS server, CASE umuser WHEN 0 THEN 'PUBLIC' ELSE quote_ident(usename) END AS role FROM pg_user_mappings",
  );
  for (const { server, role } of mappings)
    await run(`DROP USER MAPPING FOR ${role} SERVER ${identifier(server)}`);
  if (mappings.length > 0) await run('VACUUM FULL pg_user_mapping');
  return {
    what: 'foreign servers',
    names: [...new Set(mappings.map(({ server }) => server))],
    remedy: 'CREATE USER MAPPING FOR USER SERVER NAME OPTIONS (…)',
  };
};

const detachDatabase = (work: Work, at: Socket, database: string): Promise<readonly Found[]> =>
  withDatabase(work, at, database, async (session) => {
    // No trigger of the origin's runs.
    await session.ask('SET session_replication_role = replica');
    const found = [...(await disableJobs(session)), await dropMappings(session)];
    return found.map((one) => ({ ...one, names: one.names.map((name) => `${database}.${name}`) }));
  });

/** Every password is removed, not only locked: nobody can unlock it by mistake, or guess it from the clone's backups. */
const lockLogins = async (work: Work, at: Socket, { ownRoles, users }: Detaching): Promise<Found> => {
  const others = `rolcanlogin AND rolname NOT IN (${ownRoles.map(literal).join(', ')})`;
  const names = await namesBy(
    work,
    at,
    `UPDATE pg_authid SET rolcanlogin = false WHERE ${others} RETURNING rolname AS name`,
  );
  await ask(work, at, 'UPDATE pg_authid SET rolpassword = NULL WHERE rolpassword IS NOT NULL');
  if ((await ask(work, at, "SELECT to_regclass('hostkeel.declared_account')")) !== '')
    await ask(work, at, 'TRUNCATE hostkeel.declared_account');
  await ask(work, at, 'VACUUM FULL pg_authid, pg_subscription');
  return {
    what: 'logins',
    names: names.filter((name) => !users.includes(name)),
    remedy: "ALTER ROLE NAME LOGIN PASSWORD 'PASSWORD'; a cluster can declare it in the option users",
  };
};

/** Their locks would hold the task up, and their rows would come after it. */
const rollBackPrepared = async (work: Work, at: Socket, database: string): Promise<void> => {
  const own = 'SELECT gid AS name FROM pg_prepared_xacts WHERE database = current_database()';
  for (const id of await namesBy(work, at, own, database))
    await ask(work, at, `ROLLBACK PREPARED ${literal(id)}`, database);
};

export const detach = async (work: Work, at: Socket, detaching: Detaching): Promise<readonly Found[]> => {
  if (detaching.isRecovery) return [await disableSubscriptions(work, at, true)];
  await inEachDatabase(work, at, (database) => rollBackPrepared(work, at, database));
  const subscriptions = await disableSubscriptions(work, at, false);
  const inDatabases = (
    await inEachDatabase(work, at, (database) => detachDatabase(work, at, database))
  ).flat();
  const merged = [...Map.groupBy(inDatabases, ({ what }) => what)].map(([what, all]) => ({
    what,
    remedy: all[0]?.remedy ?? '',
    names: all.flatMap(({ names }) => names),
  }));
  return [subscriptions, ...merged, await lockLogins(work, at, detaching)];
};
