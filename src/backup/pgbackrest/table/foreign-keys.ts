/** Gives replaced tables their foreign keys, and finds the rows that those would refuse. */

import { joinAsOwner, ownersSql } from '../../../host/sql/postgres-owner.ts';
import type { PostgresSession } from '../../../host/sql/postgres-session.ts';
import { counted } from '../../../lib/style.ts';
import { OperatorError } from '../../../model/errors.ts';
import { rowsOf, treeOf } from './definition.ts';
import { changeTable } from './owner.ts';
import { unlessMisfit } from './transaction.ts';

export interface ForeignKey {
  readonly what: string;
  readonly child: string;
  readonly childKind: string;
  readonly parent: string;
  readonly parentKind: string;
  /** It is declared on the table or on one of its partitions. */
  readonly isOwn: boolean;
  readonly isValid: boolean;
  /** Without NOT VALID. */
  readonly create: string;
  readonly comment: string;
  readonly drop: string;
  /** Conditions on the child's row `c` and the parent's row `p`. */
  readonly refers: string;
  readonly matches: string;
  /** The key's columns at each end, with commas between them. */
  readonly childColumns: string;
  readonly parentColumns: string;
}

/** From and to a table, its partitions, and the tables that it is a partition of. */
export const foreignKeysAround = ({ ask }: PostgresSession, table: string): Promise<readonly ForeignKey[]> =>
  ask(`WITH tree (id) AS ${treeOf(table)}, family AS (TABLE tree UNION SELECT pg_partition_ancestors(id)::oid FROM tree)
    SELECT format('foreign key %I of %s', conname, conrelid::regclass) AS what, conrelid::regclass AS child, c.relkind AS "childKind",
      confrelid::regclass AS parent, p.relkind AS "parentKind", conrelid IN (TABLE tree) AS "isOwn", convalidated AS "isValid",
      format('ALTER TABLE %s ADD CONSTRAINT %I %s', conrelid::regclass, conname, regexp_replace(pg_get_constraintdef(k.oid), ' NOT VALID$', '')) AS "create",
      format('COMMENT ON CONSTRAINT %I ON %s IS %L', conname, conrelid::regclass, obj_description(k.oid, 'pg_constraint')) AS comment,
      format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname) AS "drop", pairs.*
    FROM pg_constraint k JOIN pg_class c ON c.oid = conrelid JOIN pg_class p ON p.oid = confrelid, LATERAL (
      SELECT string_agg(format('c.%I IS NOT NULL', a.attname), CASE confmatchtype WHEN 'f' THEN ' OR ' ELSE ' AND ' END) AS refers,
        string_agg(format('p.%I OPERATOR(%s.%s) c.%I%s', b.attname, oprnamespace::regnamespace, oprname, a.attname,
          ' COLLATE ' || nullif(nullif(b.attcollation, a.attcollation), 0)::regcollation), ' AND ') AS matches,
        string_agg(DISTINCT quote_ident(a.attname), ',') AS "childColumns", string_agg(DISTINCT quote_ident(b.attname), ',') AS "parentColumns"
      FROM unnest(conkey, confkey, conpfeqop) AS pair (own, other, equals) JOIN pg_operator o ON o.oid = equals
        JOIN pg_attribute a ON (a.attrelid, a.attnum) = (conrelid, own) JOIN pg_attribute b ON (b.attrelid, b.attnum) = (confrelid, other)) pairs
    WHERE contype = 'f' AND conparentid = 0 AND (conrelid IN (TABLE family) OR confrelid IN (TABLE family)) ORDER BY what`);

/** Returns why the statements do not fit. */
const changeKey = (live: PostgresSession, { child, parent }: ForeignKey, ...statements: readonly string[]) =>
  unlessMisfit(live, () => changeTable(live, child, statements, { parent }));

/** Creates those that are missing, and returns the ones that no longer fit. */
export const addForeignKeys = async (
  live: PostgresSession,
  table: string,
  wanted: readonly ForeignKey[],
): Promise<readonly string[]> => {
  const present = new Set((await foreignKeysAround(live, table)).map(({ what }) => what));
  const leftOut: string[] = [];
  for (const key of wanted.filter(({ what }) => !present.has(what))) {
    const { what, create, comment, isValid } = key;
    if (isValid && (await changeKey(live, key, create, comment)) === undefined) continue;
    const because = await changeKey(live, key, `${create} NOT VALID`, comment);
    if (because !== undefined) leftOut.push(`${what} (${because})`);
  }
  return leftOut;
};

/** A key that orphans break becomes NOT VALID. Otherwise the next dump of the database would not load. */
export const markOrphans = async (live: PostgresSession, table: string): Promise<readonly string[]> => {
  const lines: string[] = [];
  for (const key of await foreignKeysAround(live, table)) {
    const { what, child, parent } = key;
    const ends = {
      c: ownersSql`SELECT ${key.childColumns} FROM ${rowsOf({ name: child, kind: key.childKind })}`,
      p: ownersSql`SELECT ${key.parentColumns} FROM ${rowsOf({ name: parent, kind: key.parentKind })}`,
    };
    const [{ count = 0 } = {}] = await joinAsOwner<{ count: number }>(
      live,
      ends,
      `SELECT count(*) FROM c WHERE (${key.refers}) AND NOT EXISTS (SELECT FROM p WHERE ${key.matches})`,
    );
    if (count === 0) continue;
    const found = `the ${what} finds nothing in ${parent} for ${counted(count, 'row')}`;
    const because = key.isValid
      ? await changeKey(live, key, key.drop, `${key.create} NOT VALID`, key.comment)
      : undefined;
    if (because !== undefined)
      throw new OperatorError(
        'refused',
        `${found}: ${because}`,
        `name both tables with --table, or first run: ${key.drop}`,
      );
    lines.push(`${found}, so it is NOT VALID`);
  }
  return lines;
};
