/** Reads a table's definition from the catalog, as parts that can be dropped and created one by one. All names are quoted for SQL. */
import type { PostgresSession } from '../../../host/sql/postgres-session.ts';
import { literal } from '../../../lib/postgresql-quote.ts';

/** A table, or one of its partitions. */
export interface Relation {
  readonly name: string;
  readonly schema: string;
  /** pg_class.relkind. */
  readonly kind: string;
  readonly owner: string;
  readonly isUnlogged: boolean;
  readonly hasRowSecurity: boolean;
  readonly partitionKey: string | null;
  /** Of a partition. */
  readonly parent: string | null;
  readonly bound: string | null;
  /** The tables that inherit from it, and are no partitions. */
  readonly heirs: readonly string[];
}

export interface Column {
  readonly name: string;
  /** With its collation. */
  readonly type: string;
  /** The clause of a generated column, or empty. */
  readonly generated: string;
}

/** In the order of their creation. */
const partKinds = ['NOT NULL', 'default', 'identity', 'constraint', 'check', 'index', 'trigger'] as const;

export interface Part {
  readonly kind: (typeof partKinds)[number];
  readonly table: string;
  readonly what: string;
  readonly create: string;
  /** Statements for what `create` leaves out, such as its comment. */
  readonly finish: string;
  readonly drop: string;
  /** A check that old rows need not pass. */
  readonly isUnchecked: boolean;
  /** A trigger's function. */
  readonly routine: string | null;
}

/** The oids of a table and its partitions, in parentheses. */
export const treeOf = (table: string): string =>
  `(SELECT to_regclass(${literal(table)})::oid UNION SELECT relid::oid FROM pg_partition_tree(to_regclass(${literal(table)})))`;

export const exists = async ({ value }: PostgresSession, name: string): Promise<boolean> =>
  (await value(`SELECT to_regclass(${literal(name)}) IS NOT NULL`)) === true;

/** The table comes first, and each partition after its parent. Empty if there is no such table. */
export const relationsOf = ({ ask }: PostgresSession, table: string): Promise<readonly Relation[]> =>
  ask(`SELECT oid::regclass AS name, relnamespace::regnamespace AS schema, relkind AS kind, relowner::regrole AS owner,
      relpersistence = 'u' AS "isUnlogged", relrowsecurity AS "hasRowSecurity", pg_get_partkeydef(oid) AS "partitionKey",
      (SELECT inhparent::regclass FROM pg_inherits WHERE inhrelid = oid AND relispartition) AS parent,
      pg_get_expr(relpartbound, oid) AS bound,
      ARRAY(SELECT inhrelid::regclass::text FROM pg_inherits WHERE inhparent = oid AND relkind = 'r') AS heirs
    FROM pg_class WHERE oid IN ${treeOf(table)} ORDER BY (SELECT count(*) FROM pg_partition_ancestors(oid)), relname`);

/** What follows FROM, for the rows of its partitions but not of its heirs. */
export const rowsOf = ({ name, kind }: Pick<Relation, 'name' | 'kind'>): string =>
  kind === 'p' ? name : `ONLY ${name}`;

/** The table or those of its partitions that hold rows. */
export const leavesOf = (relations: readonly Relation[]): readonly string[] =>
  relations.flatMap(({ name, kind }) => (kind === 'r' ? name : []));

export const columnsOf = ({ ask }: PostgresSession, table: string): Promise<readonly Column[]> =>
  ask(`SELECT quote_ident(attname) AS name,
      concat(format_type(atttypid, atttypmod), ' COLLATE ' || nullif(attcollation, typcollation)::regcollation) AS type,
      CASE attgenerated WHEN '' THEN '' ELSE format('GENERATED ALWAYS AS (%s) %s', pg_get_expr(adbin, adrelid),
        CASE attgenerated WHEN 's' THEN 'STORED' END) END AS generated
    FROM pg_attribute JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
    WHERE attrelid = to_regclass(${literal(table)}) AND attnum > 0 AND NOT attisdropped ORDER BY attnum`);

/** The columns that take values: for SELECT, and for INSERT or COPY. A table may have none. */
export const writable = (columns: readonly Column[]): { readonly list: string; readonly target: string } => {
  const list = columns.flatMap(({ name, generated }) => (generated === '' ? [name] : [])).join();
  return { list, target: list && `(${list})` };
};

/** What a partition has from its parent is the parent's part. Foreign keys are apart. */
export const partsOf = ({ ask }: PostgresSession, table: string): Promise<readonly Part[]> =>
  ask(`WITH tree AS ${treeOf(table)},
    columns AS (SELECT attrelid, attnum, attname, attnotnull, attgenerated, attidentity,
        format('%s ALTER %I', attrelid::regclass, attname) AS target
      FROM pg_attribute WHERE attrelid IN (TABLE tree) AND attnum > 0 AND NOT attisdropped),
    indexes AS (SELECT i.*, relname, relispartition, concat(
        CASE WHEN indisreplident THEN format('ALTER TABLE %s REPLICA IDENTITY USING INDEX %I;', indrelid::regclass, relname) END,
        CASE WHEN indisclustered THEN format('ALTER TABLE %s CLUSTER ON %I;', indrelid::regclass, relname) END,
        format('COMMENT ON INDEX %s IS %L;', oid::regclass, obj_description(oid, 'pg_class'))) AS finish
      FROM pg_index i JOIN pg_class ON oid = indexrelid WHERE indrelid IN (TABLE tree)),
    parts (kind, relid, name, "create", finish, "drop", "isUnchecked") AS (
      SELECT 'NOT NULL', attrelid, attname, format('ALTER TABLE %s SET NOT NULL', target), '',
          format('ALTER TABLE %s DROP NOT NULL', target), false
        FROM columns c WHERE attnotnull AND NOT EXISTS (SELECT FROM pg_inherits JOIN pg_attribute p ON p.attrelid = inhparent
          WHERE inhrelid = c.attrelid AND p.attname = c.attname AND p.attnotnull)
      UNION ALL SELECT 'default', attrelid, attname, format('ALTER TABLE ONLY %s SET DEFAULT %s', target, pg_get_expr(adbin, adrelid)), '',
          format('ALTER TABLE ONLY %s DROP DEFAULT', target), false
        FROM columns JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum) WHERE attgenerated = ''
      UNION ALL SELECT 'identity', attrelid, attname,
          format('ALTER TABLE %s ADD GENERATED %s AS IDENTITY (SEQUENCE NAME %s START %s INCREMENT %s MINVALUE %s MAXVALUE %s CACHE %s %s)',
            target, CASE attidentity WHEN 'a' THEN 'ALWAYS' ELSE 'BY DEFAULT' END, seqrelid::regclass,
            seqstart, seqincrement, seqmin, seqmax, seqcache, CASE WHEN seqcycle THEN 'CYCLE' END), '',
          format('ALTER TABLE %s DROP IDENTITY', target), false
        FROM columns JOIN pg_depend ON (refobjid, refobjsubid) = (attrelid, attnum) JOIN pg_sequence ON seqrelid = objid
        WHERE deptype = 'i' AND classid = 'pg_class'::regclass AND refclassid = classid
      UNION ALL SELECT CASE contype WHEN 'c' THEN 'check' ELSE 'constraint' END, conrelid, conname,
          format('ALTER TABLE %s ADD CONSTRAINT %I %s', conrelid::regclass, conname, pg_get_constraintdef(oid)),
          format('%s COMMENT ON CONSTRAINT %I ON %s IS %L', finish, conname, conrelid::regclass, obj_description(oid, 'pg_constraint')),
          format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname), NOT convalidated
        FROM pg_constraint LEFT JOIN indexes ON indexrelid = conindid
        WHERE conrelid IN (TABLE tree) AND contype IN ('p', 'u', 'x', 'c') AND coninhcount = 0
      UNION ALL SELECT 'index', indrelid, relname,
          replace(pg_get_indexdef(indexrelid), format(' %I ON ONLY %s ', relname, indrelid::regclass), format(' %I ON %s ', relname, indrelid::regclass)),
          finish, format('DROP INDEX %s', indexrelid::regclass), false
        FROM indexes WHERE indisvalid AND NOT relispartition
          AND NOT EXISTS (SELECT FROM pg_constraint WHERE (conrelid, conindid) = (indrelid, indexrelid) AND contype <> 'f')
      UNION ALL SELECT 'trigger', tgrelid, tgname,
          concat(pg_get_triggerdef(oid), '; ALTER TABLE ' || tgrelid::regclass
            || CASE tgenabled WHEN 'D' THEN ' DISABLE' WHEN 'A' THEN ' ENABLE ALWAYS' WHEN 'R' THEN ' ENABLE REPLICA' END
            || ' TRIGGER ' || quote_ident(tgname)),
          format('COMMENT ON TRIGGER %I ON %s IS %L', tgname, tgrelid::regclass, obj_description(oid, 'pg_trigger')),
          format('DROP TRIGGER %I ON %s', tgname, tgrelid::regclass), false
        FROM pg_trigger WHERE tgrelid IN (TABLE tree) AND NOT tgisinternal AND tgparentid = 0)
    SELECT kind, relid::regclass AS "table", "create", finish, "drop", "isUnchecked",
      (SELECT tgfoid::regprocedure FROM pg_trigger WHERE kind = 'trigger' AND (tgrelid, tgname) = (relid, name)) AS routine,
      format('%s %I%s', kind, name, ' of ' || nullif(relid, to_regclass(${literal(table)}))::regclass) AS what
    FROM parts ORDER BY array_position(ARRAY[${partKinds.map(literal).join()}], kind), what`);

/** The server prints some expressions with other casts and brackets once it has read its own text, as `varchar IN (…)`. */
export const comparable = (text: string): string => text.replaceAll(/::text(\[\])?|[()]/g, '');

/** The server's words for what is built on a table, such as its views, policies and publications. */
export const dependentsOf = async ({ ask }: PostgresSession, table: string): Promise<readonly string[]> => {
  const rows = await ask<{ readonly what: string }>(`SELECT DISTINCT
      coalesce(pg_describe_object('pg_class'::regclass, ev_class, 0), pg_describe_object(classid, objid, 0)) AS what
    FROM pg_class c JOIN pg_depend ON (refclassid, refobjid) IN ((c.tableoid, c.oid), ('pg_type'::regclass, reltype))
      LEFT JOIN pg_rewrite r ON (r.tableoid, r.oid) = (classid, objid) AND rulename = '_RETURN'
    WHERE c.oid IN ${treeOf(table)}
      AND classid = ANY ('{pg_rewrite,pg_policy,pg_proc,pg_publication_rel,pg_statistic_ext}'::regclass[]) ORDER BY 1`);
  return rows.map(({ what }) => what);
};

/** Runs the statements that a query returns as `statement`. */
export const runEach = async ({ ask }: PostgresSession, query: string): Promise<void> => {
  for (const { statement } of await ask<{ readonly statement: string }>(query)) await ask(statement);
};
