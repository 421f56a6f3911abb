/**
 * The one way to read or change a relation that an application owns. Any statement on a table may run its owner's code, because the
 * server computes the constant parts of its indexes, checks and partition keys. So that statement runs with the owner's rights.
 * docs/internals/postgresql.md has the reasons for each step.
 */
import { randomBytes } from 'node:crypto';
import { literal } from '../../lib/postgresql-quote.ts';
import { ProviderError } from '../../model/errors.ts';
import type { PostgresSession } from './postgres-session.ts';

/** A statement that names an application's relation. No session takes it; only the functions of this file do. */
export interface OwnersSql {
  readonly ownersSql: string;
}

export const ownersSql = (parts: TemplateStringsArray, ...values: readonly string[]): OwnersSql => ({
  ownersSql: String.raw({ raw: parts }, ...values),
});

const privateSchema = (): string => `hostkeel_owner_${randomBytes(8).toString('hex')}`;

/** The owners of what the views of a schema read, and of its partitions. Superusers come last. */
const ownersQuery = (schema: string): string =>
  `SELECT DISTINCT rolsuper AS "isSuperuser", quote_ident(CASE WHEN rolsuper THEN current_user ELSE rolname END) AS role
    FROM pg_class v JOIN pg_rewrite w ON ev_class = v.oid JOIN pg_depend ON (classid, objid) = (w.tableoid, w.oid),
      LATERAL (SELECT refobjid UNION SELECT relid FROM pg_partition_tree(refobjid)) AS tree (id)
    JOIN pg_class c ON c.oid = id JOIN pg_roles r ON r.oid = c.relowner
    WHERE v.relnamespace = '${schema}'::regnamespace AND refclassid = 'pg_class'::regclass AND refobjid <> v.oid ORDER BY 1, 2`;

/** Within a SECURITY DEFINER function, the server refuses SET ROLE and SET SESSION AUTHORIZATION. */
const reader = (schema: string, role: string): string =>
  `GRANT ALL ON SCHEMA ${schema} TO ${role}; GRANT SELECT ON ALL TABLES IN SCHEMA ${schema} TO ${role};
    CREATE FUNCTION ${schema}.run(query text) RETURNS SETOF json LANGUAGE plpgsql SECURITY DEFINER
      AS 'BEGIN RETURN QUERY EXECUTE query; END';
    ALTER FUNCTION ${schema}.run OWNER TO ${role}`;

type Views = { readonly [name: string]: OwnersSql };

/** A view holds on to the relations that the names meant at its creation, and creating it plans nothing. */
const readViews = async <Row>(
  { ask, isInTransaction }: PostgresSession,
  views: Views,
  query: string,
  { mostOwners, subject }: { readonly mostOwners: number; readonly subject: string },
): Promise<readonly Row[]> => {
  const schema = privateSchema();
  const [begin, end] = isInTransaction()
    ? ['SAVEPOINT reading', 'ROLLBACK TO reading; RELEASE reading']
    : ['BEGIN', 'ROLLBACK'];
  const creations = Object.entries(views).map(
    ([name, view]) => `CREATE VIEW ${schema}.${name} AS ${view.ownersSql}`,
  );
  const names = Object.keys(views).map((name) => `${name} AS NOT MATERIALIZED (TABLE ${schema}.${name})`);
  await ask(begin);
  try {
    const owners = await ask<{ role: string }>(
      [`CREATE SCHEMA ${schema}`, ...creations, ownersQuery(schema)].join('; '),
    );
    if (owners[0] === undefined || owners.length > mostOwners)
      throw new ProviderError(
        'invalid',
        `${subject} was replaced or given away while it was being read, or its parts have several owners`,
        'run this again',
      );
    const whole = literal(`WITH ${names.join()} SELECT to_json(found) FROM (${query}) AS found`);
    const rows = await ask<{ run: Row }>(`${reader(schema, owners[0].role)}; SELECT ${schema}.run(${whole})`);
    return rows.map(({ run }) => run);
  } finally {
    await ask(end);
  }
};

/**
 * `relations`: qualified and quoted, and of one owner. `query` has their rows, without those of heirs, as `owned`. The answer
 * comes as JSON, so it must give large numbers as text. Whatever the owner's code changes or sets is rolled back.
 */
export const readAsOwner = <Row>(
  session: PostgresSession,
  relations: readonly string[],
  query: string,
): Promise<readonly Row[]> => {
  const rows = relations.map((name) => `SELECT tableoid, * FROM ONLY ${name}`);
  return readViews(session, { owned: { ownersSql: rows.join(' UNION ALL ') } }, query, {
    mostOwners: 1,
    subject: relations.join(', '),
  });
};

/**
 * For the two ends of a foreign key, or a table with partitions. `views` only select columns, and `query` has them by their names.
 * It runs as one of the owners, as the server's own check of that key does.
 */
export const joinAsOwner = <Row>(
  session: PostgresSession,
  views: Views,
  query: string,
): Promise<readonly Row[]> =>
  readViews(session, views, query, { mostOwners: Number.POSITIVE_INFINITY, subject: 'a relation' });

/**
 * For a superuser's session. The statements run while a materialized view of `role` is refreshed. The server then refuses every
 * change of role, and all that would outlast the statements: temporary tables, held cursors, deferred triggers. It also undoes SET.
 */
export const changeAsOwner = async (
  { ask }: PostgresSession,
  role: string,
  statements: readonly (string | OwnersSql)[],
): Promise<void> => {
  const schema = privateSchema();
  const texts = statements.map((one) => literal(typeof one === 'string' ? one : one.ownersSql));
  await ask(`CREATE SCHEMA ${schema};
    CREATE FUNCTION ${schema}.run(statements text[]) RETURNS bool LANGUAGE plpgsql
      AS 'DECLARE one text; BEGIN FOREACH one IN ARRAY statements LOOP EXECUTE one; END LOOP; RETURN false; END';
    GRANT EXECUTE ON FUNCTION ${schema}.run TO ${role};
    CREATE MATERIALIZED VIEW ${schema}.work AS SELECT WHERE ${schema}.run(ARRAY[${texts.join()}]::text[]) WITH NO DATA;
    ALTER MATERIALIZED VIEW ${schema}.work OWNER TO ${role};
    REFRESH MATERIALIZED VIEW ${schema}.work;
    DROP SCHEMA ${schema} CASCADE`);
};
