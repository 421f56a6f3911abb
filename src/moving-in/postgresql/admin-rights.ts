/** Checks that the source's administrator can close the source, and make it follow this cluster. RDS's master user is no superuser. */
import type { PostgresSession } from '../../host/sql/postgres-session.ts';
import { adminKey } from '../../model/source.ts';
import type { Objection } from '../../model/switchover.ts';
import { isAccepted } from '../accept.ts';
import { relations } from './catalog.ts';
import { inDatabase, type Move, majorOf, type Side } from './side.ts';

export const needsAdmin = `give the secret the key ${adminKey}, with the source's administrator`;

const loginOf = ({ endpoint }: Side) =>
  'credential' in endpoint ? endpoint.credential?.username : undefined;

/** Without that key, the role that copies stands in. */
export const hasAdmin = ({ admin, source }: Move): boolean => loginOf(admin) !== loginOf(source);

const isMemberOf = (role: string): string =>
  `coalesce(pg_has_role(to_regrole('${role}')::oid, 'USAGE'), false)`;

/** Version 16 has split a membership into INHERIT and SET. A subscriber needs SET, to write as a table's owner. */
const ownersQuery = (major: number): string => `
  SELECT format('%I lacks the rights of %s', current_user, id::regrole) AS because,
    format('GRANT %s TO %I${major >= 16 ? ' WITH INHERIT TRUE, SET TRUE' : ''}', id::regrole, current_user) AS remedy
  FROM (SELECT datdba FROM pg_database WHERE datname = current_database()
    UNION SELECT relowner FROM ${relations} WHERE relkind IN ('r', 'p', 'S', 'm')) AS owners (id)
  WHERE NOT (pg_has_role(id, 'USAGE') AND pg_has_role(id, '${major >= 16 ? 'SET' : 'MEMBER'}'))`;

const attributesQuery = (major: number, hasWayBack: boolean): string => `
  SELECT format(because, rolname) AS because, format(remedy, rolname) AS remedy FROM pg_roles, LATERAL (VALUES
    (rolcreaterole, '%I may not create the role that marks the source as closed', 'ALTER ROLE %I CREATEROLE'),
    (rolreplication OR ${isMemberOf('rds_replication')} OR ${!hasWayBack}, '%I may not manage the slots of the way back', 'ALTER ROLE %I REPLICATION'),
    (${isMemberOf(major >= 16 ? 'pg_create_subscription' : 'rds_superuser')} OR ${!hasWayBack}, '%I may not subscribe, which the way back needs',
      '${major >= 16 ? 'GRANT pg_create_subscription TO %I' : 'ALTER ROLE %I SUPERUSER'}')
  ) AS rights (has, because, remedy) WHERE rolname = current_user AND NOT rolsuper AND NOT has`;

const lackingIn = async (session: PostgresSession, hasWayBack: boolean): Promise<readonly Objection[]> => {
  const major = await majorOf(session);
  return session.ask<Objection>(`${ownersQuery(major)} UNION ALL ${attributesQuery(major, hasWayBack)}`);
};

export const adminObjections = async (
  move: Move,
  databases: readonly string[],
): Promise<readonly Objection[]> => {
  const hasWayBack = !isAccepted({ name: 'way-back' }, move.accepted);
  const lacking = new Map<string, string>();
  for (const database of databases)
    for (const { because, remedy } of await inDatabase(move, move.admin, database, (session) =>
      lackingIn(session, hasWayBack),
    ))
      lacking.set(because, remedy);
  return [...lacking].map(([because, statement]) => ({
    because,
    remedy: hasAdmin(move) ? `on the source: ${statement}` : needsAdmin,
  }));
};
