/**
 * The one way to read a table or a sequence that an application owns. Any query of a table may run its owner's code, because the
 * planner computes the constant parts of its indexes, checks and statistics. So that query runs with the owner's rights.
 * docs/internals/postgresql.md has the reasons for each step.
 */
import { randomBytes } from 'node:crypto';
import { literal } from '../../lib/postgresql-quote.ts';
import { ProviderError } from '../../model/errors.ts';
import type { PostgresSession } from './postgres-session.ts';

/** A view holds on to the relations that the names meant at its creation, and creating it plans nothing. */
const binding = (schema: string, relations: readonly string[]): string =>
  `CREATE SCHEMA ${schema}; CREATE VIEW ${schema}.owned AS
    ${relations.map((name) => `SELECT tableoid, * FROM ONLY ${name}`).join(' UNION ALL ')}`;

/** A superuser's code gains nothing from the rights of this session. */
const actorsQuery = (schema: string): string =>
  `SELECT DISTINCT quote_ident(CASE WHEN rolsuper THEN current_user ELSE rolname END) AS role
    FROM pg_rewrite w JOIN pg_depend ON (classid, objid) = (w.tableoid, w.oid)
    JOIN pg_class c ON (refclassid, refobjid) = (c.tableoid, c.oid) AND c.oid <> ev_class JOIN pg_roles r ON r.oid = relowner
    WHERE ev_class = '${schema}.owned'::regclass`;

/** Within a SECURITY DEFINER function, the server refuses SET ROLE and SET SESSION AUTHORIZATION. */
const runner = (schema: string, role: string): string =>
  `GRANT ALL ON SCHEMA ${schema} TO ${role}; GRANT SELECT ON ${schema}.owned TO ${role};
    CREATE FUNCTION ${schema}.run(query text) RETURNS SETOF json LANGUAGE plpgsql SECURITY DEFINER
      AS 'BEGIN RETURN QUERY EXECUTE query; END';
    ALTER FUNCTION ${schema}.run OWNER TO ${role}`;

/**
 * `relations`: qualified and quoted, and of one owner. `query` has their rows, without those of partitions, as `owned`. The answer
 * comes as JSON, so it must give large numbers as text. Whatever the owner's code changes or sets is rolled back.
 */
export const readAsOwner = async <Row>(
  { ask, isInTransaction }: PostgresSession,
  relations: readonly string[],
  query: string,
): Promise<readonly Row[]> => {
  const schema = `hostkeel_reading_${randomBytes(8).toString('hex')}`;
  const [begin, end] = isInTransaction()
    ? ['SAVEPOINT reading', 'ROLLBACK TO reading; RELEASE reading']
    : ['BEGIN', 'ROLLBACK'];
  await ask(begin);
  try {
    const [actor, other] = await ask<{ role: string }>(binding(schema, relations), actorsQuery(schema));
    if (actor === undefined || other !== undefined)
      throw new ProviderError(
        'invalid',
        `${relations[0]} has just been replaced, or given away`,
        'run this again',
      );
    const whole = `WITH owned AS NOT MATERIALIZED (TABLE ${schema}.owned) SELECT to_json(found) FROM (${query}) AS found`;
    const rows = await ask<{ run: Row }>(
      `${runner(schema, actor.role)}; SELECT ${schema}.run(${literal(whole)})`,
    );
    return rows.map(({ run }) => run);
  } finally {
    await ask(end);
  }
};
