/** Reads the declared databases and users from this host's server. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Files } from '../../../host/files/port.ts';
import type { Row, Sql } from '../../../host/sql/port.ts';
import { messageOf } from '../../../lib/message.ts';
import { literal } from '../../../lib/postgresql-quote.ts';
import type { CallContext } from '../../../model/call.ts';
import { ProviderError } from '../../../model/errors.ts';
import { databasesOf } from '../../common/declared/options.ts';
import { list } from '../forecast/query.ts';
import { databaseOf, type Input } from '../options.ts';
import { socketOf } from '../places.ts';
import { type Catalog, createdMark, type HbaRule, ownerRoleOf } from './catalog.ts';
import { dueGrantsQuery, missingTablesQuery } from './grants.ts';
import { isLimited } from './limits.ts';
import { type User, usersOf } from './options.ts';
import { accountTable, verifierDigest } from './passwords.ts';

const among = (names: readonly string[]): string => `IN (${names.map(literal).join(', ') || 'NULL'})`;

const attributes = Object.entries({
  rolsuper: 'SUPERUSER',
  rolcreaterole: 'CREATEROLE',
  rolcreatedb: 'CREATEDB',
  rolreplication: 'REPLICATION',
  rolbypassrls: 'BYPASSRLS',
}).map(([column, word]) => `CASE WHEN ${column} THEN '${word}' END`);

/** A query cannot name a table that may not exist. This copies it into a setting of the session. */
const loadRecords = `DO $$ BEGIN
  PERFORM set_config('hostkeel.accounts', ${list(`TABLE ${accountTable}`)}::text, false);
  EXCEPTION WHEN undefined_table THEN PERFORM set_config('hostkeel.accounts', '[]', false); END $$`;

const rolesQuery = (names: readonly string[]): string => `
  SELECT rolname AS name, tag, rolcanlogin AS "canLogin", rolconnlimit AS "connectionLimit",
    NOT rolcanlogin AND EXISTS (SELECT FROM pg_stat_activity WHERE usesysid = a.oid AND backend_type IN ('client backend', 'walsender')) AS lingers,
    array_remove(ARRAY[${attributes.join(', ')}], NULL) AS attributes,
    ${list(`SELECT pg_get_userbyid(roleid) AS role, g.rolname AS grantor, admin_option AS "isAdmin"
      FROM pg_auth_members LEFT JOIN pg_authid g ON g.oid = grantor WHERE member = a.oid`)} AS memberships,
    ${list(`SELECT datname AS database, substr(line, 6) AS role FROM pg_db_role_setting
      JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) line WHERE setrole = a.oid AND line LIKE 'role=%'`)} AS "actsAs"
  FROM pg_authid a
  LEFT JOIN json_to_recordset(current_setting('hostkeel.accounts')::json) AS r (name name, tag text, digest bytea)
    ON name = rolname AND digest = ${verifierDigest} AND coalesce(rolvaliduntil > now(), true)
  WHERE rolname ${among(names)}`;

export const commitsFlow = `(SELECT names = '' OR coalesce(substring(names FROM '([0-9]+) *[(]')::int, 1) <=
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
  array_to_json(ARRAY(SELECT datname FROM pg_database WHERE datconnlimit <> -2 AND datname ${among(databases)})) AS open`;

/**
 * The users that a word of a rule stands for. Since version 16 it may be a regular expression. A role that does not exist yet may
 * come to be in any group.
 */
const usersOfWord = `SELECT word WHERE allows ? word
  UNION ALL SELECT who FROM jsonb_object_keys(allows) who WHERE word ~ '^(all$|[+/])' AND CASE left(word, 1)
    WHEN '/' THEN who ~ substr(word, 2)
    WHEN '+' THEN coalesce(pg_has_role(to_regrole(quote_ident(who)), to_regrole(quote_ident(substr(word, 2))), 'MEMBER'), auth_method <> 'reject')
    ELSE true END`;

/** A host name or a keyword such as samenet has no mask, and may stand for any address. */
const isWithinAllow = `CASE WHEN netmask IS NULL THEN false ELSE EXISTS (SELECT FROM jsonb_array_elements_text(allows -> u.name) net
  WHERE (address::inet & netmask::inet) <<= net::inet AND (address::inet | (~ netmask::inet)) <<= net::inet) END`;

/** Since version 16 a rule may come from an included file. */
const hbaQuery = (users: readonly User[]): string => `SELECT current_setting('hba_file') AS path,
  extract(epoch FROM pg_conf_load_time()) * 1000 AS loaded,
  ${list(`SELECT coalesce(to_json(r) ->> 'file_name', current_setting('hba_file')) AS file, line_number AS line, type,
      'all' = ANY (database) AS "isForAllDatabases", address, auth_method AS method,
      ${list(`SELECT u.name, ${isWithinAllow} AS "isWithinAllow" FROM unnest(user_name) word, LATERAL (${usersOfWord}) u (name)`)} AS users
    FROM pg_hba_file_rules r WHERE type IS NULL OR type <> 'local' AND database <> '{replication}'`)} AS rules
  FROM CAST(${literal(JSON.stringify(Object.fromEntries(users.map(({ name, allow = [] }) => [name, allow]))))} AS jsonb) allows`;

/** The planner overestimates these queries, and would compile them. */
const session = ['SET jit = off; SET statement_timeout = 2000'];

interface Ports {
  readonly sql: Sql;
  readonly files: Pick<Files, 'inspect' | 'changedAt'>;
}

/** The server shows the rules of the files, not those that it has loaded. They are the same if no file has changed since. */
const hbaOf = async ({ files }: Ports, row: Row | undefined): Promise<Catalog['hba']> => {
  const path = String(row?.['path']);
  const rules: readonly HbaRule[] = JSON.parse(String(row?.['rules']));
  const paths = [...new Set([path, ...rules.map(({ file }) => file)])];
  const times = await Promise.all(paths.map((one) => files.changedAt(one, { follow: true })));
  return {
    path,
    rules,
    isLoaded: times.every((time) => time !== undefined && time <= Number(row?.['loaded'])),
    isEditable: (await files.inspect(path, { text: true })).text !== undefined,
  };
};

type Grants = Pick<Catalog, 'dueGrants' | 'missingTables' | 'unread'>;

/** Never rejects, because an owner can close its database to the agent. */
const readGrants = async (
  { sql }: Ports,
  target: { readonly socket: string; readonly database: string },
  users: readonly User[],
  ctx: CallContext,
): Promise<Grants> => {
  const { database } = target;
  const questions = [session, [dueGrantsQuery(database, users)], [missingTablesQuery(database, users)]];
  try {
    const [, due = [], missing = []] = await sql.query(target, questions, ctx);
    return {
      dueGrants: due.map(({ who, statement }) => ({
        user: String(who),
        database,
        statement: String(statement),
      })),
      missingTables: missing.map(({ who, name }) => ({ user: String(who), table: String(name) })),
      unread: [],
    };
  } catch (error) {
    const isRefused = error instanceof ProviderError && ['invalid', 'denied'].includes(error.fault);
    return { dueGrants: [], missingTables: [], unread: [{ database, because: messageOf(error), isRefused }] };
  }
};

/** Databases are visited in turn, to spare connections. The next one waits this long at most, ms. */
const turnMs = 200;

/** Rejects when the server does not answer. `isMoving`: clients wait for this pass, so a primary's databases are not visited. */
export const readCatalog = async (
  ports: Ports,
  input: Input,
  ctx: CallContext,
  isMoving = false,
): Promise<Catalog> => {
  const socket = socketOf(input);
  const users = usersOf(input.options);
  const databases = [databaseOf(input), ...databasesOf(input.options).map(({ name }) => name)];
  const query = catalogQuery(
    databases,
    users.map(({ name }) => name),
  );
  const questions = [session, [loadRecords], [query], [hbaQuery(users.filter(isLimited))]];
  const [, , [row] = [], [hba] = []] = await ports.sql.query({ socket }, questions, ctx);
  const shared: Omit<Catalog, keyof Grants | 'hba'> = JSON.parse(String(row?.['catalog']));
  if (shared.isWritable && isMoving) throw new Error('the primary is changing');
  const granted = users.filter(({ grants }) => grants !== undefined);
  const open: readonly string[] =
    shared.isWritable && granted.length > 0 ? JSON.parse(String(row?.['open'])) : [];
  const visits: Promise<Grants>[] = [];
  for (const database of open) {
    visits.push(readGrants(ports, { socket, database }, granted, ctx));
    await Promise.race([visits.at(-1), sleep(turnMs, undefined, { ref: false })]);
  }
  const found = await Promise.all(visits);
  return {
    ...shared,
    hba: await hbaOf(ports, hba),
    dueGrants: found.flatMap(({ dueGrants }) => dueGrants),
    missingTables: found.flatMap(({ missingTables }) => missingTables),
    unread: found.flatMap(({ unread }) => unread),
  };
};
