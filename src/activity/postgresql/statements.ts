/** Reads pg_stat_statements. */
import { messageOf } from '../../lib/message.ts';
import { identifier } from '../../lib/postgresql-quote.ts';
import { numberIn, statementIn, textIn } from '../rows.ts';
import { ask, type Server } from '../server.ts';
import type { Counter, Statistics, Texts, Uncollected } from '../statements.ts';

const superusers = 'SELECT oid FROM pg_roles WHERE rolsuper';

/** The library's settings exist only if it is preloaded. */
const setUp = `SELECT nspname AS schema, string_to_array(extversion, '.')::int[] < '{1,9}' AS is_old,
    (SELECT reset_val FROM pg_settings WHERE name = 'pg_stat_statements.max') AS most,
    (SELECT sourcefile FROM pg_settings WHERE name = 'shared_preload_libraries') AS file,
    current_setting('compute_query_id') AS ids,
    datdba IN (${superusers}) AS has_database,
    nspowner IN (${superusers} UNION SELECT oid FROM pg_roles WHERE rolname = 'pg_database_owner') AS has_schema,
    extowner IN (${superusers}) AND 2 = (SELECT count(*) FROM pg_proc WHERE pronamespace = n.oid AND proowner IN (${superusers})
      AND (proname, oidvectortypes(proargtypes)) IN (('pg_stat_statements', 'boolean'), ('pg_stat_statements_info', ''))) AS has_functions
  FROM pg_database LEFT JOIN pg_extension ON extname = 'pg_stat_statements' LEFT JOIN pg_namespace n ON n.oid = extnamespace
  WHERE datname = current_database()`;

const ownedByOther = (what: string, statement: string): Uncollected => ({
  because: `${what} belongs to a role that is no superuser, whose code the agent would run in place of pg_stat_statements`,
  statement,
});

/** The extension's schema. The superuser calls its functions by name, so only superusers may be able to give those names a new meaning. */
const schemaOf = async (server: Server): Promise<string | Uncollected> => {
  const [[row = {}] = []] = await ask(server, [setUp]);
  if (row['most'] === null)
    return textIn(row, 'file').endsWith('.auto.conf')
      ? { because: 'ALTER SYSTEM has set shared_preload_libraries without pg_stat_statements' }
      : { because: 'shared_preload_libraries lacks pg_stat_statements' };
  if (row['ids'] === 'off') return { because: 'compute_query_id is off' };
  if (row['has_database'] !== 't')
    return ownedByOther('the database postgres', 'ALTER DATABASE postgres OWNER TO CURRENT_USER');
  if (row['schema'] === null)
    return {
      because: 'the database postgres lacks the extension pg_stat_statements',
      statement: 'CREATE EXTENSION pg_stat_statements',
    };
  const schema = identifier(textIn(row, 'schema'));
  if (row['has_schema'] !== 't')
    return ownedByOther(`the schema ${schema}`, `ALTER SCHEMA ${schema} OWNER TO CURRENT_USER`);
  if (row['is_old'] === 't')
    return {
      because: 'the extension pg_stat_statements is old',
      statement: 'ALTER EXTENSION pg_stat_statements UPDATE',
    };
  return row['has_functions'] === 't'
    ? schema
    : ownedByOther(
        'a part of the extension',
        'DROP EXTENSION pg_stat_statements; CREATE EXTENSION pg_stat_statements',
      );
};

/** What runs inside a function is part of the statement that has called it. The agent's accounts and its exporter are left out. */
const counters = (schema: string): string => `SELECT queryid, userid, datname, calls, rows,
    total_exec_time + total_plan_time AS ms, (shared_blks_hit + shared_blks_read) * page AS read, temp_blks_written * page AS spilled
  FROM ${schema}.pg_stat_statements(false) LEFT JOIN pg_database d ON d.oid = dbid,
    CAST(current_setting('block_size') AS bigint) AS page
  WHERE toplevel AND userid NOT IN (SELECT oid FROM pg_roles WHERE rolname ~ '^hostkeel_')`;

export const postgresqlStatistics = async (server: Server): Promise<Statistics | Uncollected> => {
  const schema = await schemaOf(server);
  if (typeof schema !== 'string') return schema;
  const [[period] = [], rows = []] = await ask(server, [
    `SELECT extract(epoch FROM now() - stats_reset) * 1000 AS ms FROM ${schema}.pg_stat_statements_info()`,
    counters(schema),
  ]);
  return {
    periodMs: numberIn(period, 'ms') ?? 0,
    counters: rows.map((row) => ({
      id: textIn(row, 'queryid'),
      kind: 'statement',
      database: textIn(row, 'datname'),
      part: textIn(row, 'userid'),
      costs: {
        calls: Number(row['calls']),
        totalMs: Number(row['ms']),
        rows: Number(row['rows']),
        readBytes: Number(row['read']),
        spilledBytes: Number(row['spilled']),
      },
    })),
  };
};

/** Bytes. The columns that a framework lists come before the part that matters. */
const longest = 8_192;

/** The function converts every text before any is chosen. A database with the encoding SQL_ASCII may hold any bytes. */
const unconvertible = /invalid byte sequence for encoding|has no equivalent in encoding|conversion function/;

export const postgresqlTexts = async (server: Server, wanted: readonly Counter[]): Promise<Texts> => {
  const schema = await schemaOf(server);
  if (typeof schema !== 'string') return new Map();
  const answer = await ask(server, [
    `SELECT queryid, encode(substring(textsend(query) FOR ${longest}), 'hex') AS statement
      FROM ${schema}.pg_stat_statements(true) WHERE queryid = ANY ('{${wanted.map(({ id }) => BigInt(id)).join()}}')`,
  ]).catch((error: unknown) => (unconvertible.test(messageOf(error)) ? undefined : Promise.reject(error)));
  return answer && new Map(answer.flat().map((row) => [textIn(row, 'queryid'), statementIn(row)]));
};
