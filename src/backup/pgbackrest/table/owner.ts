/** Changes a table as its owner, who is lent for that time what an administrator has set up for it, and never granted. */
import { changeAsOwner, type OwnersSql } from '../../../host/sql/postgres-owner.ts';
import type { PostgresSession } from '../../../host/sql/postgres-session.ts';
import { literal } from '../../../lib/postgresql-quote.ts';
import { OperatorError } from '../../../model/errors.ts';
import { treeOf } from './definition.ts';

/** What the statements use. All names are quoted for SQL. */
export interface Needs {
  /** The table that they change. */
  readonly table?: string;
  /** Where they create tables. */
  readonly schemas?: readonly string[];
  /** The tables and sequences that they create. */
  readonly creates?: readonly string[];
  /** The table that a foreign key refers to. */
  readonly parent?: string;
  /** A trigger's function, with its brackets. */
  readonly routine?: string | null;
}

const loansQuery = (role: string, { table, schemas = [], parent, routine }: Needs): string => {
  const classesOf = (name: string | undefined): string =>
    `SELECT * FROM pg_class WHERE ${name === undefined ? 'false' : `oid IN ${treeOf(name)}`}`;
  return `WITH borrower (id) AS (SELECT ${literal(role)}::regrole::oid), own AS (${classesOf(table)}), parents AS (${classesOf(parent)}),
    routines AS (SELECT * FROM pg_proc WHERE oid = ${routine ? `to_regprocedure(${literal(routine)})` : 'NULL'}),
    homes (home) AS (SELECT relnamespace FROM own UNION SELECT unnest(ARRAY[${schemas.map(literal).join()}]::regnamespace[])),
    lacking (what) AS (
      SELECT format('%s ON %s', privilege, oid::regclass) FROM borrower, (
          SELECT oid, unnest('{SELECT,INSERT,DELETE,TRIGGER}'::text[]) FROM own UNION SELECT oid, 'REFERENCES' FROM parents
        ) AS wanted (oid, privilege) WHERE NOT has_table_privilege(id, oid, privilege)
      UNION ALL SELECT format('%s ON SCHEMA %s', privilege, oid::regnamespace) FROM borrower, (
          SELECT home, unnest('{USAGE,CREATE}'::text[]) FROM homes
          UNION SELECT relnamespace, 'USAGE' FROM parents UNION SELECT pronamespace, 'USAGE' FROM routines
        ) AS wanted (oid, privilege) WHERE NOT has_schema_privilege(id, oid, privilege)
      UNION ALL SELECT 'EXECUTE ON FUNCTION ' || oid::regprocedure FROM borrower, routines WHERE NOT has_function_privilege(id, oid, 'EXECUTE')
      UNION ALL SELECT format('CREATE ON TABLESPACE %I', spcname) FROM borrower, pg_tablespace
        WHERE spcname !~ '^pg_' AND NOT has_tablespace_privilege(id, oid, 'CREATE'))
    SELECT format('GRANT %s TO %s', what, id::regrole) AS lend, format('REVOKE %s FROM %s', what, id::regrole) AS reclaim FROM borrower, lacking
    UNION ALL SELECT format('ALTER TABLE %s NO FORCE ROW LEVEL SECURITY', oid::regclass), format('ALTER TABLE %s FORCE ROW LEVEL SECURITY', oid::regclass)
      FROM own WHERE relforcerowsecurity`;
};

/** The role's objects in the schemas in which it may create none. Those that belong to a table come and go with its definition. */
const enclavesQuery = (role: string, { creates = [] }: Needs): string =>
  `SELECT pg_describe_object(classid, objid, 0) AS what FROM pg_shdepend s JOIN pg_depend d USING (classid, objid)
    WHERE dbid = (SELECT oid FROM pg_database WHERE datname = current_database())
      AND (s.refobjid, s.deptype) = (${literal(role)}::regrole, 'o') AND classid <> 'pg_statistic_ext'::regclass
      AND CASE WHEN d.refclassid = 'pg_namespace'::regclass THEN NOT has_schema_privilege(s.refobjid, d.refobjid, 'CREATE') END
      AND NOT EXISTS (SELECT FROM pg_depend i WHERE (i.classid, i.objid, i.deptype) = (s.classid, s.objid, 'i'))
      AND NOT EXISTS (SELECT FROM unnest(ARRAY[${creates.map(literal).join()}]::text[]) AS name
        WHERE (classid, objid) = ('pg_class'::regclass, to_regclass(name)))`;

type Statements = readonly (string | OwnersSql)[];

/**
 * Other sessions never see the loans, but the owner's functions run with them. So the change fails if they have left anything
 * behind. Outside a transaction, a failure leaves the loans in place. That is for the private server.
 */
export const changeAs = async (
  session: PostgresSession,
  role: string,
  needs: Needs,
  statements: Statements,
): Promise<void> => {
  const due = statements.filter((one) => one !== '');
  if (due.length === 0) return;
  const loans = await session.ask<{ lend: string; reclaim: string }>(loansQuery(role, needs));
  const enclaves = async (): Promise<ReadonlySet<string>> => {
    const rows = loans.length === 0 ? [] : await session.ask<{ what: string }>(enclavesQuery(role, needs));
    return new Set(rows.map(({ what }) => what));
  };
  const before = await enclaves();
  await session.ask(...loans.map(({ lend }) => lend));
  await changeAsOwner(session, role, due);
  await session.ask(...loans.map(({ reclaim }) => reclaim));
  const planted = [...(await enclaves()).difference(before)];
  if (planted.length > 0)
    throw new OperatorError(
      'refused',
      `code of the role ${role} tried to create ${planted.join(', ')}, where that role may create nothing`,
      "look at the functions in the table's checks and indexes; agent restore --into gives you the rows without them",
    );
};

/** The table's owner; or a partition's, if the table is a superuser's. Undefined if there is no such table. */
export const ownerOf = (session: PostgresSession, table: string): Promise<string | undefined> =>
  session.value<string>(`SELECT quote_ident(rolname) FROM pg_class c JOIN pg_roles r ON r.oid = relowner
    WHERE c.oid IN ${treeOf(table)} ORDER BY rolsuper, c.oid <> to_regclass(${literal(table)}), rolname LIMIT 1`);

/** For a table that is gone, a role without logins gets the server's error. */
export const changeTable = async (
  session: PostgresSession,
  table: string,
  statements: Statements,
  needs: Needs = {},
): Promise<void> => {
  if (statements.length === 0) return;
  const role = (await ownerOf(session, table)) ?? 'pg_database_owner';
  await changeAs(session, role, { table, ...needs }, statements);
};
