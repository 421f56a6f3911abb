/**
 * Closes a server's databases to applications, and opens them. Each is one transaction, so it reaches the server's replicas, and an
 * interruption leaves one state or the other.
 */
import * as z from 'zod';
import type { PostgresSession } from '../../host/sql/postgres-session.ts';
import { parseJson } from '../../lib/json.ts';
import { identifier, literal } from '../../lib/postgresql-quote.ts';
import { OperatorError } from '../../model/errors.ts';
import { closedRole } from '../../services/postgresql/source/names.ts';
import { column, type Side } from './side.ts';

const accessSchema = z.object({
  database: z.string(),
  /** Who may connect while it is open. `public` is everybody. */
  grants: z.array(z.object({ role: z.string(), isGrantable: z.boolean() })),
  /** Its own default_transaction_read_only. */
  readOnly: z.string().nullable(),
});

const closureSchema = z.object({
  v: z.literal(1),
  move: z.string(),
  /** `handing-over`: it took the writes until now, and gets them back unless the other side has opened. */
  phase: z.enum(['filling', 'following', 'handing-over', 'detached']),
  /** The other side's name. */
  follows: z.string(),
  access: z.array(accessSchema).readonly(),
  /** Written for agents of 0.6.0, which without it let a cutover leave things behind. */
  tookStock: z.literal(true).optional(),
});

export type Access = z.output<typeof accessSchema>;
export type Closure = z.output<typeof closureSchema>;

export const databasesOf = ({ access }: Closure): readonly string[] => access.map(({ database }) => database);

export const textArray = (texts: readonly string[]): string => `ARRAY[${texts.map(literal).join()}]::text[]`;

/** Undefined while the server is open. */
export const readClosure = async (session: PostgresSession): Promise<Closure | undefined> => {
  const text = await session.value<string>(
    `SELECT coalesce(shobj_description(oid, 'pg_authid'), '') FROM pg_roles WHERE rolname = '${closedRole}'`,
  );
  const { data } = closureSchema.safeParse(parseJson(text ?? ''));
  if (text === undefined || data !== undefined) return data;
  throw new OperatorError(
    'refused',
    `the comment on the role ${closedRole} cannot be read`,
    'run the release of the agent that wrote it',
  );
};

export const readAccess = (
  session: PostgresSession,
  databases: readonly string[],
): Promise<readonly Access[]> =>
  session.ask<Access>(`SELECT datname AS database,
    to_json(ARRAY(SELECT json_build_object('role', coalesce(rolname, 'public'), 'isGrantable', is_grantable)
      FROM aclexplode(coalesce(datacl, acldefault('d', datdba))) LEFT JOIN pg_roles r ON r.oid = grantee
      WHERE privilege_type = 'CONNECT' AND (rolname ~ '^hostkeel_' AND rolcanlogin) IS NOT TRUE)) AS grants,
    (SELECT split_part(line, '=', 2) FROM pg_db_role_setting, unnest(setconfig) AS line
      WHERE setdatabase = d.oid AND setrole = 0 AND line ~ '^default_transaction_read_only=') AS "readOnly"
    FROM pg_database d WHERE datname = ANY (${textArray(databases)}) ORDER BY 1`);

export const noteClosure = (closure: Closure): string =>
  `COMMENT ON ROLE ${closedRole} IS ${literal(JSON.stringify(closure))}`;

export const beginClosure = (closure: Closure): readonly string[] => [
  `CREATE ROLE ${closedRole}`,
  noteClosure(closure),
];

/** The default stops an ordinary client of a role that can still connect. */
export const shutOut = ({ database, grants }: Access, operators: readonly string[]): readonly string[] => {
  const name = identifier(database);
  return [
    ...grants.map(({ role }) => `REVOKE CONNECT ON DATABASE ${name} FROM ${identifier(role)} CASCADE`),
    ...operators.map((role) => `GRANT CONNECT ON DATABASE ${name} TO ${identifier(role)}`),
    `ALTER DATABASE ${name} SET default_transaction_read_only = on`,
  ];
};

export const closeStatements = (closure: Closure, { operators }: Side): readonly string[] =>
  closure.access.flatMap((one) => shutOut(one, operators));

/** `access` may be the other side's, so roles that this server lacks are left out. */
export const openStatements = async (
  session: PostgresSession,
  access: readonly Access[],
  { operators }: Side,
): Promise<readonly string[]> => {
  const roles = new Set(['public', ...(await column(session, 'SELECT rolname FROM pg_roles'))]);
  const admit = ({ database, grants, readOnly }: Access): readonly string[] => {
    const name = identifier(database);
    return [
      ...operators.map((role) => `REVOKE CONNECT ON DATABASE ${name} FROM ${identifier(role)} CASCADE`),
      ...grants
        .filter(({ role }) => roles.has(role))
        .map(
          ({ role, isGrantable }) =>
            `GRANT CONNECT ON DATABASE ${name} TO ${identifier(role)}${isGrantable ? ' WITH GRANT OPTION' : ''}`,
        ),
      `ALTER DATABASE ${name} SET default_transaction_read_only = ${readOnly === null ? 'DEFAULT' : literal(readOnly)}`,
    ];
  };
  return [`DROP ROLE ${closedRole}`, ...access.flatMap(admit)];
};

/** Statements that are sent together are one transaction. */
export const atOnce = (session: PostgresSession, statements: readonly string[]) =>
  session.ask(statements.join('; '));

/** The logins that can connect to one of these databases. */
export const admittedRoles = (
  session: PostgresSession,
  databases: readonly string[],
): Promise<readonly string[]> =>
  column(
    session,
    `SELECT DISTINCT rolname FROM pg_roles, unnest(${textArray(databases)}) AS name
      WHERE rolcanlogin AND rolname !~ '^(hostkeel_|rdsadmin$)' AND has_database_privilege(oid, name, 'CONNECT') ORDER BY 1`,
  );

/** The applications' sessions, for a FROM clause. Without privileges, the type of another role's session is not shown. */
export const clientsIn = (
  databases: readonly string[],
): string => `pg_stat_activity WHERE datname = ANY (${textArray(databases)})
  AND coalesce(backend_type, 'client backend') = 'client backend' AND usename !~ '^(hostkeel_|rdsadmin$)'
  AND NOT (application_name ~ '^(hostkeel|pgBackRest)' AND usename IN ('postgres', session_user))
  AND pid NOT IN (SELECT active_pid FROM pg_replication_slots WHERE active)`;

const lockKey = 7_525_360_446_296_515;

/**
 * Only a session with this lock closes or opens its server. So whoever has both locks knows that no such commit is on its way.
 * It lasts as long as the session.
 */
export const tryLock = async (session: PostgresSession): Promise<boolean> =>
  (await session.value(`SELECT pg_try_advisory_lock(${lockKey})`)) === true;
