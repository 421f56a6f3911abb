/** What logical replication leaves out: the values of sequences, materialized views, and the planner's statistics. */
import type { PostgresSession } from '../../host/sql/postgres-session.ts';
import { messageOf } from '../../lib/message.ts';
import { literal } from '../../lib/postgresql-quote.ts';
import { OperatorError } from '../../model/errors.ts';
import { isAccepted } from '../accept.ts';
import { relations } from './catalog.ts';
import { batches, column, type Move, type Pair } from './side.ts';

/** The arguments of setval, by name. pg_sequences lacks the value of one that was restarted. */
const readSequences = async (session: PostgresSession): Promise<ReadonlyMap<string, string>> => {
  const values = new Map<string, string>();
  for (const some of batches(await column(session, `SELECT name FROM ${relations} WHERE relkind = 'S'`))) {
    const query = some
      .map((name) => `SELECT ${literal(name)} AS name, last_value || ', ' || is_called AS value FROM ${name}`)
      .join(' UNION ALL ');
    for (const { name, value } of await session.ask<{ name: string; value: string }>(query))
      values.set(name, value);
  }
  return values;
};

export const carrySequences = async ({ from, to }: Pair): Promise<void> => {
  const [theirs, ours] = await Promise.all([readSequences(from), readSequences(to)]);
  const due = [...theirs].filter(([name, value]) => ours.has(name) && ours.get(name) !== value);
  await to.ask(
    ...batches(due).map(
      (some) => `SELECT ${some.map(([name, value]) => `setval(${literal(name)}, ${value})`).join()}`,
    ),
  );
};

/** Without the source, a sequence goes beyond the values of each column that it feeds. */
export const advanceSequences = async (session: PostgresSession): Promise<void> => {
  const statements = await column(
    session,
    `SELECT format('SELECT setval(%1$L, top) FROM (SELECT %4$s(%2$I)::int8 AS top FROM %3$s) AS used, %1$s WHERE top %5$s last_value AND top BETWEEN %6$s AND %7$s',
      seqrelid::regclass, attname, attrelid::regclass, CASE WHEN seqincrement > 0 THEN 'max' ELSE 'min' END, CASE WHEN seqincrement > 0 THEN '>=' ELSE '<=' END, seqmin, seqmax)
    FROM (SELECT objid, refobjid, refobjsubid FROM pg_depend WHERE classid = 'pg_class'::regclass AND refclassid = classid
      UNION SELECT refobjid, adrelid, adnum FROM pg_depend JOIN pg_attrdef d ON classid = 'pg_attrdef'::regclass AND d.oid = objid) AS fed (seqrelid, attrelid, attnum)
    JOIN pg_sequence USING (seqrelid) JOIN pg_attribute USING (attrelid, attnum) WHERE atttypid = ANY ('{int2,int4,int8,numeric}'::regtype[])`,
  );
  await session.ask(...statements);
};

/** Each comes after those that it reads, also through plain views. */
export const materializedViews = (
  session: PostgresSession,
  condition = 'relispopulated',
): Promise<readonly string[]> =>
  column(
    session,
    `WITH RECURSIVE reads (view, other) AS (SELECT oid, oid FROM pg_class WHERE relkind = 'm'
      UNION SELECT view, refobjid FROM reads JOIN pg_rewrite w ON ev_class = other
        JOIN pg_depend ON classid = 'pg_rewrite'::regclass AND objid = w.oid AND refclassid = 'pg_class'::regclass)
    SELECT name FROM ${relations} JOIN reads ON view = c.oid WHERE ${condition} GROUP BY name ORDER BY count(*)`,
  );

/** Readies a closed database for queries. Autovacuum never analyzes a partitioned table. */
export const refresh = async (
  move: Pick<Move, 'accepted' | 'doing'>,
  session: PostgresSession,
  database: string,
  views: readonly string[],
): Promise<void> => {
  const analyze = `SELECT 'ANALYZE ' || name FROM ${relations} WHERE relkind IN ('r', 'p') AND reltuples < 0`;
  await session.ask(...(await column(session, analyze)));
  for (const view of views) {
    const name = `${database}.${view}`;
    if (isAccepted({ name }, move.accepted)) continue;
    move.doing(`refreshing ${name}`);
    // It is computed as it would be for an application.
    const settings = ['TimeZone', 'DateStyle', 'IntervalStyle', 'lc_monetary', 'row_security'].map(
      (one) => `SET LOCAL ${one} = DEFAULT`,
    );
    await session
      .ask(
        `${settings.join('; ')}; SET LOCAL search_path = public; REFRESH MATERIALIZED VIEW ${view}; ANALYZE ${view}`,
      )
      .catch((error: unknown) => {
        throw new OperatorError(
          'refused',
          `${name} cannot be refreshed: ${messageOf(error)}`,
          'qualify the names in it on both sides, as PostgreSQL 17 refreshes without a search_path; or name it in source.accept',
        );
      });
  }
};
