/** Takes stock of what the open side has besides the moved databases' tables, and a cutover would end or leave behind. */
import type { PostgresSession } from '../../host/sql/postgres-session.ts';
import { someNames } from '../../lib/some-names.ts';
import { ProviderError } from '../../model/errors.ts';
import { movePrefix } from '../../services/postgresql/source/names.ts';
import { applicationObjects } from './catalog.ts';
import { textArray } from './closure.ts';
import { ownersCode } from './owners-code.ts';
import { column, type Direction, inDatabase, type Move, type Obstacle, onServer } from './side.ts';
import { extensionRows } from './unmovable.ts';

/** The roles that arrive with a login, or that others are members of. RDS's own and those of the move do not count. */
const users = (operators: readonly string[]): string =>
  `SELECT * FROM pg_roles WHERE rolname !~ '^(pg_|postgres$|hostkeel_|rds(admin$|_|[a-z]+admin$))' AND rolname <> ALL (${textArray(operators)})`;

/** The slots named pg_…_sync_… belong to the first copy of a table. */
const serverQuery = (operators: readonly string[]): string => `WITH users AS (${users(operators)})
  SELECT 'slot/' || slot_name AS name,
      format('its consumer reads the changes of %I, and the slot would not arrive', database) AS because,
      'drop it if it is unused; or create it on the other side right after the cutover, and point its consumer there' AS remedy
    FROM pg_replication_slots WHERE slot_type = 'logical' AND slot_name !~ '^(${movePrefix}|pg_[0-9]+_sync_)'
  UNION ALL SELECT 'database/' || datname, 'it is a template or allows no connections, so it would not arrive',
      format('drop it, or run ALTER DATABASE %I IS_TEMPLATE false ALLOW_CONNECTIONS true', datname)
    FROM pg_database WHERE (datistemplate OR NOT datallowconn) AND datname NOT IN ('template0', 'template1', 'rdsadmin')
  UNION ALL SELECT 'rights/' || users.rolname, format('RDS gives it rights through %s, which other servers do not know', string_agg(given.rolname, ', ' ORDER BY given.rolname)),
      CASE WHEN bool_or(given.rolname = 'rds_replication') THEN format('after the cutover, run ALTER ROLE %I REPLICATION', users.rolname)
        ELSE 'after the cutover, give it what it needs' END
    FROM users JOIN pg_roles given ON given.rolname ~ '^rds_' AND NOT users.rolsuper AND pg_has_role(users.oid, given.oid, 'MEMBER')
    GROUP BY users.rolname
  UNION ALL SELECT DISTINCT 'rights/' || rolname, 'its grants on settings or on objects of pg_catalog would not arrive', 'grant them again after the cutover'
    FROM pg_shdepend JOIN users ON users.oid = refobjid
    WHERE deptype = 'a' AND (classid = to_regclass('pg_parameter_acl') OR (classid IN ('pg_proc'::regclass, 'pg_class'::regclass) AND objid < 16384))`;

/** A dump has the options of a user mapping, such as its password, only if its role may see them. */
const databaseQuery = `
  SELECT DISTINCT 'user-mappings/' || srvname AS name, 'their options, such as passwords, would not arrive' AS because,
      'after the cutover, set them with ALTER USER MAPPING' AS remedy
    FROM pg_user_mappings WHERE umoptions IS NULL AND NOT (SELECT rolsuper FROM pg_roles WHERE rolname = current_user)
  UNION ALL SELECT 'subscription/' || subname, 'it is disabled, and would not arrive', 'create it anew after the cutover'
    FROM pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE datname = current_database() AND NOT subenabled AND subname !~ '^${movePrefix}'`;

/** On RDS, `postgres` is an ordinary role. Here the same name is the superuser. */
const ownedByPostgres = `SELECT pg_describe_object(classid, objid, 0) FROM pg_shdepend JOIN pg_roles r ON r.oid = refobjid
  WHERE rolname = 'postgres' AND NOT rolsuper AND deptype = 'o' AND classid IN ('pg_proc'::regclass, 'pg_class'::regclass)
    AND dbid = (SELECT oid FROM pg_database WHERE datname = current_database()) ORDER BY 1`;

const within = (database: string, found: readonly Obstacle[]): readonly Obstacle[] =>
  found.map((one) => ({ ...one, name: `${database}.${one.name}` }));

const inMoved = async (session: PostgresSession, database: string): Promise<readonly Obstacle[]> => {
  const raised = await column(session, ownedByPostgres);
  const gain = {
    name: 'owner/postgres',
    because: `what postgres owns would belong to a superuser, and its views and SECURITY DEFINER functions would have those rights: ${someNames(raised)}`,
    remedy: 'give them to another role',
  };
  return [
    ...within(database, [
      ...(await session.ask<Obstacle>(databaseQuery)),
      ...(raised.length > 0 ? [gain] : []),
    ]),
    ...(await ownersCode(session, database)),
  ];
};

/** `postgres` is moved only if an application has tables in it, and `template1` never is. */
const inUnmoved = async (session: PostgresSession, database: string): Promise<readonly Obstacle[]> => {
  const objects = await applicationObjects(session);
  const whole = {
    name: `database/${database}`,
    because: `it is not moved, and has ${someNames(objects)}`,
    remedy: 'create again what you need after the cutover',
  };
  return [...(objects.length > 0 ? [whole] : []), ...(await extensionRows(session))];
};

/** pg_hba.conf may admit the move's role only to the databases that it copies. */
const unlessShutOut = (database: string, error: unknown): readonly Obstacle[] => {
  if (!(error instanceof ProviderError && error.fault === 'denied')) throw error;
  return [
    {
      name: `database/${database}`,
      because: `what it has is not known: ${error.message}`,
      remedy: 'let that role connect to it',
    },
  ];
};

export const leftBehind = async (
  move: Move,
  { from, databases }: Pick<Direction, 'from' | 'databases'>,
): Promise<readonly Obstacle[]> => {
  const found: Obstacle[] = [];
  const operators = move.source.operators.filter((role) => !move.logins.has(role));
  const unmoved = await onServer(move, from, async (server) => {
    found.push(...(await server.ask<Obstacle>(serverQuery(operators))));
    return column(
      server,
      `SELECT datname FROM pg_database WHERE datname IN ('postgres', 'template1') AND datname <> ALL (${textArray(databases)})
        AND datallowconn AND has_database_privilege(oid, 'CONNECT') ORDER BY 1`,
    );
  });
  for (const database of [...databases, ...unmoved]) {
    const list = unmoved.includes(database) ? inUnmoved : inMoved;
    const listing = inDatabase(move, from, database, (session) => list(session, database));
    found.push(...(await listing.catch((error: unknown) => unlessShutOut(database, error))));
  }
  return found;
};

/** The agent would create them after the cutover, and the two sides would then differ. */
export const usersToCome = async (move: Move, source: PostgresSession): Promise<readonly Obstacle[]> => {
  const present = await column(source, 'SELECT rolname FROM pg_roles');
  return [...move.logins.keys()]
    .filter((role) => !present.includes(role))
    .map((role) => ({
      name: `role/${role}`,
      because: "this cluster's configuration has that user, and the source does not",
      remedy: 'create it on the source with the same rights, or declare it only after agent cutover --detach',
    }));
};
