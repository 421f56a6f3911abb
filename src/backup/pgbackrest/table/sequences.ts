/** Keeps a restored table's sequences ahead of every number that was given out, then or since. */

import { joinAsOwner, ownersSql, readAsOwner } from '../../../host/sql/postgres-owner.ts';
import type { PostgresSession } from '../../../host/sql/postgres-session.ts';
import { literal } from '../../../lib/postgresql-quote.ts';
import { treeOf } from './definition.ts';

export interface Sequence {
  readonly name: string;
  readonly column: string;
  readonly isIdentity: boolean;
  /** The last number given out, or the one before the next. */
  readonly last: bigint;
}

interface State {
  readonly last: bigint;
  readonly step: bigint;
  readonly least: bigint;
  readonly most: bigint;
}

const stateOf = async (session: PostgresSession, name: string): Promise<State> => {
  const [found] = await readAsOwner<{ readonly [K in keyof State]: string }>(
    session,
    [name],
    `SELECT (last_value::numeric - CASE WHEN is_called THEN 0 ELSE seqincrement END)::text AS last,
      seqincrement::text AS step, seqmin::text AS least, seqmax::text AS most FROM owned JOIN pg_sequence ON seqrelid = owned.tableoid`,
  );
  const { last = 0, step = 0, least = 0, most = 0 } = found ?? {};
  return { last: BigInt(last), step: BigInt(step), least: BigInt(least), most: BigInt(most) };
};

/** Those that its columns own, and those that its defaults use. */
export const sequencesOf = async (session: PostgresSession, table: string): Promise<readonly Sequence[]> => {
  const found = await session.ask<
    Omit<Sequence, 'last'>
  >(`WITH uses (seqrelid, attrelid, attnum, deptype) AS (
      SELECT objid, refobjid, refobjsubid, deptype FROM pg_depend WHERE classid = 'pg_class'::regclass AND refclassid = classid
      UNION ALL SELECT refobjid, adrelid, adnum, deptype FROM pg_depend JOIN pg_attrdef d ON (d.tableoid, d.oid) = (classid, objid))
    SELECT DISTINCT seqrelid::regclass AS name, attname AS "column", deptype = 'i' AS "isIdentity"
    FROM uses JOIN pg_sequence USING (seqrelid) JOIN pg_attribute USING (attrelid, attnum) WHERE attrelid IN ${treeOf(table)}`);
  const sequences: Sequence[] = [];
  for (const one of found) sequences.push({ ...one, last: (await stateOf(session, one.name)).last });
  return sequences;
};

/** A dropped table's sequence is gone, but other tables may still refer to numbers that it gave out after the backup. */
const referredTo = async (
  session: PostgresSession,
  table: string,
  sequence: Sequence,
): Promise<readonly Sequence[]> => {
  const users = await session.ask<{
    readonly child: string;
    readonly key: string;
    readonly ascends: boolean;
  }>(`SELECT
      conrelid::regclass AS child, quote_ident(a.attname) AS key, seqincrement > 0 AS ascends
    FROM pg_sequence, pg_constraint, unnest(conkey, confkey) AS pair (own, other), pg_attribute a, pg_attribute b
    WHERE seqrelid = ${literal(sequence.name)}::regclass AND confrelid = ${literal(table)}::regclass AND NOT convalidated
      AND (a.attrelid, a.attnum, b.attrelid, b.attnum) = (conrelid, own, confrelid, other)
      AND b.attname = ${literal(sequence.column)} AND a.atttypid = ANY ('{int2,int4,int8}'::regtype[])`);
  const found: Sequence[] = [];
  for (const { child, key, ascends } of users) {
    const [used] = await joinAsOwner<{ last: string | null }>(
      session,
      { child: ownersSql`SELECT ${key} FROM ${child}` },
      `SELECT ${ascends ? 'max' : 'min'}(${key})::text AS last FROM child`,
    );
    found.push({ ...sequence, last: BigInt(used?.last ?? sequence.last) });
  }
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
    if (heir === undefined) continue;
    const now = await stateOf(live, heir.name);
    if ((last - now.last) * now.step > 0n && last >= now.least && last <= now.most)
      await live.ask(`SELECT setval(${literal(heir.name)}, (${last})::bigint)`);
  }
};
