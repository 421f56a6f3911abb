/** Keeps a restored table's sequences ahead of every number that was given out, then or since. */
import type { PostgresSession } from '../../../host/sql/postgres-session.ts';
import { literal } from '../../../lib/postgresql-quote.ts';
import { treeOf } from './definition.ts';

export interface Sequence {
  readonly name: string;
  readonly column: string;
  readonly isIdentity: boolean;
  /** The last number given out, or the one before the next. */
  readonly last: string;
}

const lastOf = (name: string): string =>
  `SELECT last_value::numeric - CASE WHEN is_called THEN 0 ELSE seqincrement END AS last, seqincrement, seqmin, seqmax
    FROM ${name}, pg_sequence WHERE seqrelid = ${literal(name)}::regclass`;

/** Those that its columns own, and those that its defaults use. */
export const sequencesOf = async (
  { ask, value }: PostgresSession,
  table: string,
): Promise<readonly Sequence[]> => {
  const found = await ask<Omit<Sequence, 'last'>>(`WITH uses (seqrelid, attrelid, attnum, deptype) AS (
      SELECT objid, refobjid, refobjsubid, deptype FROM pg_depend WHERE classid = 'pg_class'::regclass AND refclassid = classid
      UNION ALL SELECT refobjid, adrelid, adnum, deptype FROM pg_depend JOIN pg_attrdef d ON (d.tableoid, d.oid) = (classid, objid))
    SELECT DISTINCT seqrelid::regclass AS name, attname AS "column", deptype = 'i' AS "isIdentity"
    FROM uses JOIN pg_sequence USING (seqrelid) JOIN pg_attribute USING (attrelid, attnum) WHERE attrelid IN ${treeOf(table)}`);
  const sequences: Sequence[] = [];
  for (const one of found) sequences.push({ ...one, last: String(await value(lastOf(one.name))) });
  return sequences;
};

/** A dropped table's sequence is gone, but other tables may still refer to numbers that it gave out after the backup. */
const referredTo = async (
  { ask, value }: PostgresSession,
  table: string,
  sequence: Sequence,
): Promise<readonly Sequence[]> => {
  const queries = await ask<{ readonly query: string }>(`SELECT
      format('SELECT %s(%I)::text FROM %s', CASE WHEN seqincrement > 0 THEN 'max' ELSE 'min' END, a.attname, conrelid::regclass) AS query
    FROM pg_sequence, pg_constraint, unnest(conkey, confkey) AS pair (own, other), pg_attribute a, pg_attribute b
    WHERE seqrelid = ${literal(sequence.name)}::regclass AND confrelid = ${literal(table)}::regclass AND NOT convalidated
      AND (a.attrelid, a.attnum, b.attrelid, b.attnum) = (conrelid, own, confrelid, other)
      AND b.attname = ${literal(sequence.column)} AND a.atttypid = ANY ('{int2,int4,int8}'::regtype[])`);
  const found: Sequence[] = [];
  for (const { query } of queries)
    found.push({ ...sequence, last: (await value<string>(query)) ?? sequence.last });
  return found;
};

/** No rollback undoes this, so it only moves forward. `earlier`: the table's sequences in the backup, and before the restore. */
export const advanceSequences = async (
  live: PostgresSession,
  table: string,
  earlier: readonly Sequence[],
  wasDropped: boolean,
): Promise<void> => {
  const present = await sequencesOf(live, table);
  const given = [...earlier];
  for (const one of wasDropped ? present : []) given.push(...(await referredTo(live, table, one)));
  for (const { name, column, last } of given) {
    const heir = present.find((one) => one.name === name) ?? present.find((one) => one.column === column);
    if (heir !== undefined)
      await live.ask(`SELECT setval(${literal(heir.name)}, (${last})::bigint) FROM (${lastOf(heir.name)}) now
        WHERE (${last} - last) * seqincrement > 0 AND ${last} BETWEEN seqmin AND seqmax`);
  }
};
