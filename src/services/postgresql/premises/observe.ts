/** Reads from the catalog what the premises of a PostgreSQL cluster depend on. No code of an application runs. */
import type { Sql } from '../../../host/sql/port.ts';
import { Refreshed } from '../../../lib/refreshed.ts';
import { mostNamed } from '../../../lib/some-names.ts';
import type { CallContext } from '../../../model/call.ts';
import type { Input } from '../options.ts';
import { socketOf } from '../places.ts';
import { hidingSettings } from './settings.ts';

interface Catalog {
  /** The receivers that `synchronous_standby_names` admits. */
  readonly standbys: readonly {
    readonly name: string;
    readonly role: string;
    readonly address: string | null;
  }[];
  /** Null stands for all roles, or all databases. */
  readonly lowered: readonly { readonly role: string | null; readonly database: string | null }[];
  readonly subscriptions: readonly { readonly name: string; readonly database: string }[];
  /** Those of `hidingSettings` that are on. */
  readonly hiding: readonly string[];
  readonly databases: readonly string[];
}

export interface UnloggedTables {
  readonly database: string;
  /** Some of them, quoted and with their schema. */
  readonly names: readonly string[];
  readonly count: number;
}

export interface Answers extends Catalog {
  readonly unlogged: readonly UnloggedTables[];
}

const waits = "'^(on|true|yes|1|remote_apply)$'";

/** For a row of pg_subscription. */
export const isHasty = `subenabled AND subsynccommit !~* ${waits}`;

const catalogQuery = `SELECT json_build_object(
  'standbys', ARRAY(SELECT json_build_object('name', application_name, 'role', usename, 'address', host(client_addr))
    FROM pg_stat_replication WHERE sync_priority > 0 ORDER BY application_name, client_addr, usename),
  'lowered', ARRAY(SELECT json_build_object('role', rolname, 'database', datname)
    FROM pg_db_role_setting LEFT JOIN pg_roles r ON r.oid = setrole LEFT JOIN pg_database d ON d.oid = setdatabase,
      unnest(setconfig) AS line
    WHERE split_part(line, '=', 1) = 'synchronous_commit' AND split_part(line, '=', 2) !~* ${waits} ORDER BY rolname, datname),
  'subscriptions', ARRAY(SELECT json_build_object('name', subname, 'database', datname)
    FROM pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE ${isHasty} ORDER BY datname, subname),
  'hiding', ARRAY(SELECT name FROM pg_settings WHERE name IN ('${[...hidingSettings.keys()].join("', '")}') AND setting = 'on'),
  'databases', ARRAY(SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 AND NOT datistemplate ORDER BY 1)) AS found`;

/** `agent restore --table` stages rows in a schema of the agent's. */
const unloggedQuery = `WITH unlogged AS (SELECT format('%I.%I', nspname, relname) AS name
    FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace WHERE relpersistence = 'u' AND relkind = 'r' AND nspname !~ '^hostkeel')
  SELECT json_build_object('count', (SELECT count(*) FROM unlogged),
    'names', ARRAY(SELECT name FROM unlogged ORDER BY 1 LIMIT ${mostNamed})) AS found`;

const catalogOnly = 'SET search_path = pg_catalog, pg_temp';

/** Their answers change when a premise of the primary breaks, or a role or database is made read-only. They miss a new unlogged table. */
export const briefQuestions = [
  catalogOnly,
  catalogQuery,
  `SELECT setdatabase, setrole, line FROM pg_db_role_setting, unnest(setconfig) AS line
    WHERE line ~ '^default_transaction_read_only=' ORDER BY 1, 2`,
];

const ask = async <T>(
  sql: Sql,
  input: Input,
  database: string,
  query: string,
  ctx: CallContext,
): Promise<T> => {
  const statements = [[catalogOnly], [query]];
  const [, [row] = []] = await sql.query({ socket: socketOf(input), database }, statements, ctx);
  return JSON.parse(String(row?.['found']));
};

/** A database that refuses the connection keeps what was last found in it. */
const readUnlogged = async (
  sql: Sql,
  input: Input,
  databases: readonly string[],
  before: readonly UnloggedTables[],
): Promise<readonly UnloggedTables[]> => {
  const found: UnloggedTables[] = [];
  for (const database of databases) {
    const ctx = { signal: new AbortController().signal, deadlineMs: 10_000 };
    const tables = await ask<UnloggedTables>(sql, input, database, unloggedQuery, ctx).catch(() =>
      before.find((one) => one.database === database),
    );
    if (tables !== undefined && tables.count > 0) found.push({ ...tables, database });
  }
  return found;
};

interface Memory {
  readonly reading: Refreshed<readonly UnloggedTables[]>;
  unlogged: readonly UnloggedTables[];
}

const memories = new WeakMap<Sql, Memory>();

/** Each database costs a connection, so many are read less often. */
const leastMs = 15_000;
const perDatabaseMs = 2_000;

/** `now`: ms since boot. */
export const readPremises = async (
  sql: Sql,
  input: Input,
  now: number,
  ctx: CallContext,
): Promise<Answers> => {
  const catalog = await ask<Catalog>(sql, input, 'postgres', catalogQuery, ctx);
  const memory = memories.getOrInsert(sql, { reading: new Refreshed(), unlogged: [] });
  const everyMs = Math.max(leastMs, catalog.databases.length * perDatabaseMs);
  const read = () => readUnlogged(sql, input, catalog.databases, memory.unlogged);
  memory.unlogged = memory.reading.get(now, everyMs, read) ?? [];
  return { ...catalog, unlogged: memory.unlogged };
};
