/** Reads the declared databases and users from this host's server. */
import type { Sql } from '../../../host/sql/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { databasesOf } from '../../common/declared/options.ts';
import { databaseOf, type Input } from '../options.ts';
import { socketOf } from '../places.ts';
import { literal } from '../quote.ts';
import { type Catalog, createdMark, ownerRoleOf } from './catalog.ts';
import { dueGrantsQuery, missingTablesQuery } from './grants.ts';
import { usersOf } from './options.ts';
import { accountTable, verifierDigest } from './passwords.ts';

const among = (names: readonly string[]): string => `IN (${names.map(literal).join(', ') || 'NULL'})`;

const list = (query: string): string => `(SELECT coalesce(json_agg(one), '[]') FROM (${query}) one)`;

const attributes = Object.entries({
  rolsuper: 'SUPERUSER',
  rolcreaterole: 'CREATEROLE',
  rolcreatedb: 'CREATEDB',
  rolreplication: 'REPLICATION',
  rolbypassrls: 'BYPASSRLS',
}).map(([column, word]) => `CASE WHEN ${column} THEN '${word}' END`);

/** A query cannot name a table that may not exist. This copies it into a setting of the session. */
const loadRecords = `DO $$ BEGIN
  PERFORM set_config('hostkeel.accounts', '[]', false);
  PERFORM set_config('hostkeel.accounts', ${list(`TABLE ${accountTable}`)}::text, false);
  EXCEPTION WHEN undefined_table THEN NULL; END $$`;

const rolesQuery = (names: readonly string[]): string => `
  SELECT rolname AS name, tag, rolcanlogin AS "canLogin", rolconnlimit AS "connectionLimit",
    array_remove(ARRAY[${attributes.join(', ')}], NULL) AS attributes,
    ${list(`SELECT pg_get_userbyid(roleid) AS role, g.rolname AS grantor, admin_option AS "isAdmin"
      FROM pg_auth_members LEFT JOIN pg_authid g ON g.oid = grantor WHERE member = a.oid`)} AS memberships,
    ${list(`SELECT datname AS database, substr(line, 6) AS role FROM pg_db_role_setting
      JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) line WHERE setrole = a.oid AND line LIKE 'role=%'`)} AS "actsAs"
  FROM pg_authid a
  LEFT JOIN json_to_recordset(current_setting('hostkeel.accounts')::json) AS r (name name, tag text, digest bytea)
    ON name = rolname AND digest = ${verifierDigest} AND coalesce(rolvaliduntil > now(), true)
  WHERE rolname ${among(names)}`;

const commitsFlow = `(SELECT names = '' OR coalesce(substring(names FROM '([0-9]+) *[(]')::int, 1) <=
    (SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state IN ('sync', 'quorum'))
  FROM current_setting('synchronous_standby_names') names)`;

/** One statement, so that a database which is just arriving does not seem to have vanished. */
const catalogQuery = (
  databases: readonly string[],
  users: readonly string[],
): string => `SELECT json_build_object(
  'isWritable', NOT pg_is_in_recovery(),
  'commitsFlow', ${commitsFlow},
  'databases', ${list(`SELECT datname AS name, rolname AS owner, rolsuper OR rolcreaterole OR rolreplication AS "isPrivileged"
    FROM pg_database JOIN pg_authid a ON a.oid = datdba WHERE datname ${among(databases)}`)},
  'owners', ${list(`SELECT rolname AS name, (shobj_description(oid, 'pg_authid') = '${createdMark}') IS TRUE AS "isMarked"
    FROM pg_authid WHERE rolname ${among(databases.map(ownerRoleOf))}`)},
  'roles', ${list(rolesQuery(users))}) AS catalog,
  array_to_json(ARRAY(SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 AND datname ${among(databases)})) AS open`;

/** The planner overestimates these queries, and would compile them. */
const session = ['SET jit = off; SET statement_timeout = 2000'];

/** Rejects when the server does not answer. `isMoving`: clients wait for this pass, so a primary's databases are not visited. */
export const readCatalog = async (
  sql: Sql,
  input: Input,
  ctx: CallContext,
  isMoving = false,
): Promise<Catalog> => {
  const [socket, users] = [socketOf(input), usersOf(input.options)];
  const databases = [databaseOf(input), ...databasesOf(input.options).map(({ name }) => name)];
  const query = catalogQuery(
    databases,
    users.map(({ name }) => name),
  );
  const [, , [row] = []] = await sql.query({ socket }, [session, [loadRecords], [query]], ctx);
  const shared: Omit<Catalog, 'dueGrants' | 'missingTables'> = JSON.parse(String(row?.['catalog']));
  if (shared.isWritable && isMoving) throw new Error('the primary is changing');
  const granted = users.filter(({ grants }) => grants !== undefined);
  const open: readonly string[] =
    shared.isWritable && granted.length > 0 ? JSON.parse(String(row?.['open'])) : [];
  const dueGrants: Catalog['dueGrants'][number][] = [];
  const missingTables: Catalog['missingTables'][number][] = [];
  for (const database of open) {
    const questions = [session, [dueGrantsQuery(database, granted)], [missingTablesQuery(database, granted)]];
    const [, due = [], missing = []] = await sql.query({ socket, database }, questions, ctx);
    for (const { who, statement } of due)
      dueGrants.push({ user: String(who), database, statement: String(statement) });
    for (const { who, name } of missing) missingTables.push({ user: String(who), table: String(name) });
  }
  return { ...shared, dueGrants, missingTables };
};
