/**
 * The queries that compare a database's privileges with the declared ones. The server compares, because it may have a great many
 * tables. What a user owns, and what others than the owner have granted, is left alone. Pure.
 */
import { literal } from '../../../lib/postgresql-quote.ts';
import { isOwning, tablePrivileges, type User } from './options.ts';

/** For each user. The rest follows in the next pass. */
const mostStatements = 500;

const declaredIn = (database: string, users: readonly User[]): string => {
  const rows = users.flatMap(({ name, grants = [] }) =>
    grants
      .filter((grant) => grant.database === database && !isOwning(grant))
      .flatMap(({ schema, table, privileges }) =>
        (privileges.includes('ALL') ? tablePrivileges : privileges).map((privilege) => ({
          who: name,
          nsp: schema,
          rel: table,
          privilege,
        })),
      ),
  );
  return `json_to_recordset(${literal(JSON.stringify(rows))}) AS d (who name, nsp name, rel name, privilege text)`;
};

/** A sequence goes by the name of its table. The last part is what the database's owner creates later. */
const objects = `
  schemas AS (SELECT * FROM pg_namespace WHERE nspname !~ '^pg_' AND nspname NOT IN ('information_schema', 'hostkeel', 'hostkeel_restoring')),
  here AS (SELECT * FROM pg_database WHERE datname = current_database()),
  objects (kind, nsp, rel, owner, acl, prefix, target) AS (
    SELECT 'd', NULL::name, NULL::name, datdba, datacl, '', format('DATABASE %I', datname) FROM here
    UNION ALL SELECT 'n', nspname, NULL, nspowner, nspacl, '', format('SCHEMA %I', nspname) FROM schemas
    UNION ALL SELECT 'r', nspname, relname, relowner, relacl, '', format('TABLE %I.%I', nspname, relname)
      FROM pg_class JOIN schemas n ON n.oid = relnamespace WHERE relkind IN ('r', 'p', 'v', 'm', 'f')
    UNION ALL SELECT 'S', nspname,
        (SELECT min(t.relname)::name FROM pg_depend JOIN pg_class t ON t.oid = refobjid
          WHERE classid = 'pg_class'::regclass AND objid = s.oid AND refclassid = classid),
        relowner, relacl, '', format('SEQUENCE %I.%I', nspname, relname)
      FROM pg_class s JOIN schemas n ON n.oid = relnamespace WHERE relkind = 'S'
    UNION ALL SELECT kind, NULL, NULL, datdba, defaclacl, format('ALTER DEFAULT PRIVILEGES FOR ROLE %s ', datdba::regrole), word
      FROM here CROSS JOIN (VALUES ('r', 'TABLES'), ('S', 'SEQUENCES'), ('n', 'SCHEMAS')) AS later (kind, word)
      LEFT JOIN pg_default_acl ON defaclrole = datdba AND defaclnamespace = 0 AND kind = defaclobjtype::text)`;

/** Its rows are `who` and a `statement` that is due. A user that does not exist yet has all of its grants due. */
export const dueGrantsQuery = (database: string, users: readonly User[]): string => `WITH ${objects},
  wanted AS (
    SELECT DISTINCT who, prefix, target,
      CASE WHEN kind = 'd' THEN 'CONNECT' WHEN kind = 'n' OR kind = 'S' AND privilege = 'INSERT' THEN 'USAGE' ELSE privilege END AS privilege
    FROM objects o JOIN ${declaredIn(database, users)}
      ON kind = 'd' OR (d.nsp IS NULL OR d.nsp = o.nsp) AND (kind = 'n' OR d.rel IS NULL OR d.rel = o.rel)
    WHERE (kind <> 'S' OR privilege IN ('SELECT', 'INSERT')) AND pg_get_userbyid(owner) <> who),
  held AS (
    SELECT rolname AS who, prefix, target, privilege_type AS privilege, is_grantable
    FROM objects, aclexplode(acl) JOIN pg_roles ON oid = grantee
    WHERE grantor = owner AND grantee <> owner AND rolname IN (${users.map(({ name }) => literal(name)).join(', ')})),
  due AS (
    SELECT who, prefix, target, string_agg(privilege, ', ' ORDER BY privilege) AS privileges,
      CASE WHEN held.who IS NULL THEN '%sGRANT %s ON %s TO %I' WHEN wanted.who IS NULL THEN '%sREVOKE %s ON %s FROM %I CASCADE'
        ELSE '%sREVOKE GRANT OPTION FOR %s ON %s FROM %I CASCADE' END AS form,
      row_number() OVER (PARTITION BY who ORDER BY target) AS nth
    FROM wanted FULL JOIN held USING (who, prefix, target, privilege)
    WHERE held.who IS NULL OR wanted.who IS NULL OR is_grantable GROUP BY who, prefix, target, form)
  SELECT who, format(form, prefix, privileges, target, who) AS statement FROM due WHERE nth <= ${mostStatements} ORDER BY who, nth`;

/** Its rows are `who` and the `name` of a table that does not exist. */
export const missingTablesQuery = (database: string, users: readonly User[]): string =>
  `SELECT DISTINCT who, concat_ws('.', current_database(), nsp, rel) AS name FROM ${declaredIn(database, users)}
    WHERE rel IS NOT NULL AND to_regclass(quote_ident(nsp) || '.' || quote_ident(rel)) IS NULL`;
