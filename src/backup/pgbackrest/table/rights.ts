/** Carries the owners and grants of relations from the private server to the live one. No such statement runs an owner's code. */
import type { PostgresSession } from '../../../host/sql/postgres-session.ts';
import { literal } from '../../../lib/postgresql-quote.ts';
import { runEach } from './definition.ts';

export interface Rights {
  readonly name: string;
  readonly schema: string;
  readonly owner: string;
  /** Statements, in the order of the lists: whoever grants has the privilege by then. */
  readonly grants: readonly string[];
}

const granteeName = "coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC')";

/** Also of the sequences of their identity columns. Tables come first, because a column's sequence follows its table to a new owner. */
export const rightsOf = (
  { ask }: PostgresSession,
  relations: readonly string[],
): Promise<readonly Rights[]> =>
  ask(`WITH named (id) AS (SELECT unnest(ARRAY[${relations.map(literal).join()}]::regclass[])::oid)
    SELECT c.oid::regclass AS name, relnamespace::regnamespace AS schema, relowner::regrole AS owner, ARRAY(
      SELECT format('%s GRANT %s %s ON %s TO %s %s; RESET ROLE', 'SET ROLE ' || nullif(grantor, relowner)::regrole || ';',
        privilege_type, columns, c.oid::regclass, ${granteeName}, CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END)
      FROM (SELECT 0, NULL, coalesce(relacl, acldefault(CASE relkind WHEN 'S' THEN 's' ELSE 'r' END::"char", relowner))
        UNION ALL SELECT attnum, format('(%I)', attname), attacl FROM pg_attribute WHERE attrelid = c.oid AND NOT attisdropped
      ) AS lists (position, columns, list), aclexplode(nullif(list, '{}')) WITH ORDINALITY ORDER BY position, ordinality) AS grants
    FROM pg_class c WHERE oid IN (TABLE named) OR (relkind = 'S' AND oid IN (SELECT objid FROM pg_depend
      WHERE (classid, refclassid, deptype) = (c.tableoid, c.tableoid, 'i') AND refobjid IN (TABLE named)))
    ORDER BY relkind = 'S'`);

/** The default privileges of whoever has created them do not count. */
export const restoreRights = async (live: PostgresSession, all: readonly Rights[]): Promise<void> => {
  for (const { name, owner, grants } of all) {
    const oid = `${literal(name)}::regclass`;
    await runEach(
      live,
      `SELECT ${literal(`ALTER TABLE ${name} OWNER TO ${owner}`)} AS statement FROM pg_class WHERE oid = ${oid} AND relowner <> ${literal(owner)}::regrole`,
    );
    await runEach(
      live,
      `SELECT DISTINCT format('REVOKE ALL ON %s FROM %s', oid::regclass, ${granteeName}) AS statement
        FROM pg_class, aclexplode(coalesce(nullif(relacl, '{}'), acldefault('r', relowner))) WHERE oid = ${oid}`,
    );
    await live.ask(grants.join('; '));
  }
};
