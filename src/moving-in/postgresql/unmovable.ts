/** Names the tables of a database that logical replication cannot carry, or would keep the application from changing. */
import { readAsOwner } from '../../host/sql/postgres-owner.ts';
import type { PostgresSession } from '../../host/sql/postgres-session.ts';
import { movePrefix } from '../../services/postgresql/source/names.ts';
import { hasKey, relations } from './catalog.ts';
import { column, type Obstacle, refusalOf } from './side.ts';

/** Whether the columns by which a subscriber finds the rows of `c` include a generated one. Without a key, that is all of them. */
const identityIsGenerated = `EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attgenerated <> '' AND NOT attisdropped
  AND (c.relreplident = 'f' OR NOT ${hasKey} OR EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid
    AND attnum = ANY ((indkey::int2[])[0:indnkeyatts - 1]) AND CASE c.relreplident WHEN 'd' THEN indisprimary ELSE indisreplident END)))`;

/** `newest`: the later major version of the two sides. Each of them publishes at some time. */
const unpublishableQuery = (newest: number): string => `
  SELECT name, because, remedy FROM ${relations}, LATERAL (SELECT ${newest >= 18 ? identityIsGenerated : 'false'} AS is_generated) AS identity, LATERAL (
    SELECT 'its rows would be found by a generated column, so replicating it would make UPDATE and DELETE fail on PostgreSQL 18' AS because,
      format('add a primary key without generated columns, and run ALTER TABLE %s REPLICA IDENTITY DEFAULT', name) AS remedy WHERE is_generated
    UNION ALL SELECT 'it has no key or only a deferrable one, so replicating it would make UPDATE and DELETE fail',
      format('add a primary key, or run ALTER TABLE %s REPLICA IDENTITY FULL', name) WHERE NOT is_generated AND relreplident <> 'f' AND NOT ${hasKey}) AS found
  WHERE relkind = 'r' AND relpersistence = 'p'`;

/** The tables that a publication would break. Their names are without the database. */
export const unpublishable = (session: PostgresSession, newest: number): Promise<readonly Obstacle[]> =>
  session.ask<Obstacle>(unpublishableQuery(newest));

/** From version 16 on, a subscriber writes as the table's owner, and refuses to do so under row security. */
const uncopiableQuery = (newest: number): string => `WITH c AS MATERIALIZED (SELECT * FROM ${relations})
  SELECT name, 'it is unlogged, so its rows would not arrive' AS because, format('ALTER TABLE %s SET LOGGED', name) AS remedy
    FROM c WHERE relkind = 'r' AND relpersistence = 'u'
  UNION ALL SELECT name, format('row security hides rows from %I', current_user), format('ALTER ROLE %I BYPASSRLS', current_user)
    FROM c WHERE relkind = 'r' AND row_security_active(oid)
  UNION ALL SELECT name, format('row security is forced on its owner %I, as whom a subscriber writes', rolname),
      format('if no client logs in as that owner, run ALTER TABLE %s NO FORCE ROW LEVEL SECURITY until the move is over', name)
    FROM c JOIN pg_roles r ON r.oid = relowner
    WHERE ${newest >= 16} AND relkind = 'r' AND relrowsecurity AND relforcerowsecurity AND NOT (rolsuper OR rolbypassrls)
  UNION ALL SELECT name, format('its trigger %I would fire on both sides', tgname), format('ALTER TABLE %s ENABLE TRIGGER %I', name, tgname)
    FROM c JOIN pg_trigger ON tgrelid = c.oid AND tgenabled IN ('A', 'R')
  UNION ALL SELECT 'large-objects', 'large objects would not arrive', 'move them into bytea columns' WHERE EXISTS (SELECT FROM pg_largeobject_metadata)
  UNION ALL SELECT 'subscription/' || subname, 'it writes to this database, and would not be moved', 'disable it before the cutover, and create it anew afterwards'
    FROM pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE datname = current_database() AND subenabled AND subname !~ '^${movePrefix}'`;

const named = async (session: PostgresSession, found: readonly Obstacle[]): Promise<readonly Obstacle[]> => {
  const database = await session.value<string>('SELECT current_database()');
  return found.map((one) => ({ ...one, name: `${database}.${one.name}` }));
};

/** The tables in which extensions keep their users' rows, such as pg_cron's jobs. One that cannot be read counts unless its file is empty. */
export const extensionRows = async (session: PostgresSession): Promise<readonly Obstacle[]> => {
  const tables = await session.ask<{ name: string; extname: string; condition: string }>(
    `SELECT id::regclass AS name, extname, coalesce(condition, '') AS condition
      FROM pg_extension, unnest(extconfig, extcondition) AS config (id, condition) JOIN pg_class t ON t.oid = id
      WHERE relkind = 'r' AND pg_relation_size(id) > 0`,
  );
  const found: Obstacle[] = [];
  for (const { name, extname, condition } of tables) {
    const reading = readAsOwner(session, [name], `SELECT FROM owned ${condition} LIMIT 1`);
    if ((await refusalOf(reading)) !== undefined || (await reading).length > 0)
      found.push({
        name,
        because: `its rows belong to the extension ${extname}, and would not arrive`,
        remedy: 'add them again after the cutover',
      });
  }
  return named(session, found);
};

const withoutEquality = async (session: PostgresSession): Promise<readonly Obstacle[]> => {
  const keyless = `SELECT name FROM ${relations} WHERE relkind = 'r' AND relpersistence = 'p' AND (relreplident = 'f' OR NOT ${hasKey})
    AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND indimmediate)`;
  const found: Obstacle[] = [];
  for (const name of await column(session, keyless)) {
    // PREPARE looks the operators up, and neither plans nor runs anything.
    const refusal = await refusalOf(
      session.ask(`PREPARE equality AS SELECT DISTINCT 1, (NULL::${name}).*; DEALLOCATE equality`),
    );
    if (refusal !== undefined)
      found.push({
        name,
        because: `its rows cannot be found by their values (${refusal})`,
        remedy: 'add a primary key',
      });
  }
  return found;
};

/** It reads only catalogs, so every pass can ask. `newest`: the later major version of the two sides. */
export const unreplicable = async (
  session: PostgresSession,
  newest: number,
): Promise<readonly Obstacle[]> => {
  // REPLICA IDENTITY FULL would not help these, so it is not advised.
  const needKey = await withoutEquality(session);
  const others = (await unpublishable(session, newest)).filter(
    ({ name }) => !needKey.some((one) => one.name === name),
  );
  return named(session, [...others, ...(await session.ask<Obstacle>(uncopiableQuery(newest))), ...needKey]);
};

/** All of the session's database that cannot be replicated. */
export const unmovable = async (session: PostgresSession, newest: number): Promise<readonly Obstacle[]> => [
  ...(await unreplicable(session, newest)),
  ...(await extensionRows(session)),
];
