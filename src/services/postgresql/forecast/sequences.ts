/** Reads a slice of the sequences of each database, with the columns that have to hold their values. */
import type { Sql } from '../../../host/sql/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { ProviderError } from '../../../model/errors.ts';
import type { KeyedCounter, Slice } from '../../common/forecast/survey.ts';
import { askJson, list } from './query.ts';
import { counterOf, type Sequence } from './sequence-end.ts';

const databasesQuery = list(`SELECT oid::int8, datname AS name FROM pg_database
  WHERE datallowconn AND NOT datistemplate AND datconnlimit <> -2`);

/** How many of the most used sequences are read every time. */
const busiest = 200;

const chosenQuery = ({ turn, size }: Slice, watched: readonly string[]): string => `
  WITH numbered AS (SELECT seqrelid, row_number() OVER (ORDER BY seqrelid) - 1 AS n, count(*) OVER () AS total FROM pg_sequence)
  SELECT seqrelid FROM numbered WHERE n / ${size} = ${turn} % ((total + ${size - 1}) / ${size})
  UNION (SELECT seqrelid FROM pg_sequence ORDER BY pg_stat_get_blocks_fetched(seqrelid) DESC LIMIT ${busiest})
  UNION SELECT unnest('{${watched.join()}}'::oid[])`;

/** The columns that a sequence fills, as an identity or by a default that does not compute with it. */
const fedQuery = `
  SELECT objid AS sequence, refobjid AS relation, refobjsubid::int2 AS attribute FROM pg_depend
    WHERE classid = 'pg_class'::regclass AND deptype = 'i' AND objid = ANY (ARRAY(TABLE chosen)) AND refobjsubid > 0
  UNION SELECT refobjid, adrelid, adnum FROM pg_depend JOIN pg_attrdef d ON d.oid = objid
    WHERE classid = 'pg_attrdef'::regclass AND refclassid = 'pg_class'::regclass AND refobjid = ANY (ARRAY(TABLE chosen))
      AND strpos(adbin::text, 'OPEXPR') = 0`;

/** What ALTER TABLE refuses to carry over to a column's new type. A view is named, not its rule. */
const dependentsQuery = `
  SELECT DISTINCT CASE WHEN r.rulename = '_RETURN' THEN pg_describe_object('pg_class'::regclass, r.ev_class, 0)
    WHEN d.oid IS NOT NULL THEN pg_describe_object('pg_class'::regclass, d.adrelid, d.adnum)
    ELSE pg_describe_object(classid, objid, objsubid) END
  FROM pg_depend LEFT JOIN pg_rewrite r ON classid = 'pg_rewrite'::regclass AND r.oid = objid
  LEFT JOIN pg_attrdef d ON classid = 'pg_attrdef'::regclass AND d.oid = objid AND d.adnum <> attnum
  WHERE refclassid = 'pg_class'::regclass AND refobjid = attrelid AND refobjsubid = attnum AND (d.oid IS NOT NULL
    OR classid = ANY ('{pg_rewrite,pg_policy,pg_trigger,pg_proc,pg_publication_rel}'::regclass[])) ORDER BY 1`;

/** Those columns and their foreign keys, if they are narrower than bigint. A partition's column changes with its parent's. */
const narrowQuery = `
  SELECT sequence, json_agg(json_build_object('schema', nspname, 'table', relname, 'name', attname,
    'type', format_type(coalesce(nullif(typbasetype, 0), t.oid), NULL), 'dependents', ARRAY(${dependentsQuery}),
    'isPartitionKey', EXISTS (SELECT FROM pg_partitioned_table WHERE partrelid = c.oid AND attnum = ANY (partattrs))) ORDER BY c.oid, attnum) AS columns
  FROM (TABLE fed UNION SELECT sequence, conrelid, conkey[array_position(confkey, attribute)]
    FROM fed JOIN pg_constraint ON contype = 'f' AND confrelid = relation AND attribute = ANY (confkey)) holding
  JOIN pg_attribute ON attrelid = relation AND attnum = attribute AND attinhcount = 0
  JOIN pg_type t ON t.oid = atttypid AND coalesce(nullif(typbasetype, 0), t.oid) IN ('int2'::regtype, 'int4'::regtype)
  JOIN pg_class c ON c.oid = relation AND relkind IN ('r', 'p') JOIN pg_namespace n ON n.oid = relnamespace
  GROUP BY sequence`;

/** Reading a value waits for a transaction that alters or drops its sequence, so these are left out. */
const sequencesQuery = (slice: Slice, watched: readonly string[]): string =>
  list(`WITH chosen AS (${chosenQuery(slice, watched)}), fed AS (${fedQuery}), narrow AS (${narrowQuery})
    SELECT seqrelid::int8 AS oid, nspname AS schema, relname AS name, format_type(seqtypid, NULL) AS type, seqstart::text AS start,
      seqincrement > 0 AS ascends, CASE WHEN seqincrement > 0 THEN seqmax ELSE seqmin END::text AS bound, seqcycle AS cycles,
      coalesce(columns, '[]') AS columns
    FROM chosen JOIN pg_sequence USING (seqrelid) JOIN pg_class c ON c.oid = seqrelid AND relpersistence <> 't'
    JOIN pg_namespace n ON n.oid = relnamespace LEFT JOIN narrow ON sequence = seqrelid
    WHERE seqrelid NOT IN (SELECT relation FROM pg_locks WHERE relation IS NOT NULL AND mode ~ '^(Share(RowExclusive)?|(Access)?Exclusive)Lock$')`);

/** Each value takes a lock until its transaction ends, and the server's table of locks is small. */
const batchSize = 100;

const valuesQuery = (sequences: readonly Sequence[]): string =>
  list(`SELECT seqrelid::int8 AS oid, pg_sequence_last_value(seqrelid)::text AS value FROM pg_sequence
    WHERE seqrelid = ANY ('{${sequences.map(({ oid }) => oid).join()}}'::oid[])`);

interface Server {
  readonly service: string;
  readonly socket: string;
}

interface Database {
  readonly oid: number;
  readonly name: string;
}

type Values = readonly { readonly oid: number; readonly value: string | null }[];

const readDatabase = async (
  sql: Sql,
  { service, socket }: Server,
  database: Database,
  slice: Slice,
  ctx: CallContext,
): Promise<readonly KeyedCounter[]> => {
  const endpoint = { socket, database: database.name };
  const prefix = `${database.oid}/`;
  const watched = slice.watched
    .filter((key) => key.startsWith(prefix))
    .map((key) => key.slice(prefix.length));
  const [sequences = []] = await askJson<readonly Sequence[]>(
    sql,
    endpoint,
    [sequencesQuery(slice, watched)],
    ctx,
  );
  if (sequences.length === 0) return [];
  const batches = Map.groupBy(sequences, (_, i) => Math.floor(i / batchSize)).values();
  const answers = await askJson<Values>(sql, endpoint, [...batches].map(valuesQuery), ctx);
  const values = new Map(answers.flat().map(({ oid, value }) => [oid, value]));
  return sequences.flatMap((sequence) => {
    const counter = counterOf(
      service,
      database.name,
      sequence,
      BigInt(values.get(sequence.oid) ?? sequence.start),
    );
    return counter === undefined ? [] : [{ ...counter, key: `${prefix}${sequence.oid}` }];
  });
};

/** An owner can close its database to the agent, or drop it meanwhile. The others are still read. */
const isRefusal = (error: unknown): boolean =>
  error instanceof ProviderError && ['invalid', 'denied'].includes(error.fault);

/** Databases are visited in turn, to spare connections. */
export const readSequences = async (
  sql: Sql,
  server: Server,
  slice: Slice,
  ctx: CallContext,
): Promise<readonly KeyedCounter[]> => {
  const [databases = []] = await askJson<readonly Database[]>(
    sql,
    { socket: server.socket },
    [databasesQuery],
    ctx,
  );
  const counters: KeyedCounter[] = [];
  for (const database of databases) {
    try {
      counters.push(...(await readDatabase(sql, server, database, slice, ctx)));
    } catch (error) {
      if (!isRefusal(error)) throw error;
    }
  }
  return counters;
};
