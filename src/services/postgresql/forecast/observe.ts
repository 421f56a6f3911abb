/** Reads the outlook of this host's server. Its cost does not depend on the number of tables until there is a forecast. */
import type { Sql } from '../../../host/sql/port.ts';
import type { CallContext } from '../../../model/call.ts';
import type { SqlTarget } from '../../../model/step.ts';
import { type Limits, mostNamed } from '../../common/forecast/limits.ts';
import { closedRole } from '../source/names.ts';
import { endangeredSpace, type IdSpace, type OldTable, type Outlook } from './outlook.ts';
import { askJson, list } from './query.ts';

const secondsSince = (time: string): string => `floor(extract(epoch FROM clock_timestamp() - ${time}))`;

/** A database whose drop was interrupted has the limit -2, and holds nothing back. */
const databases = 'pg_database d WHERE datconnlimit <> -2';

const readOnlySettings = `(SELECT setdatabase, setrole, split_part(line, '=', 2)::bool AS is_on
  FROM pg_db_role_setting, unnest(setconfig) line WHERE line ~ '^default_transaction_read_only=') s`;

/** The database postgres counts only if the server has no other. */
const readOnly = `(SELECT json_build_object('isOn', setting::bool, 'source', source,
  'isAltered', coalesce(sourcefile LIKE '%/postgresql.auto.conf', false),
  'databases', ${list(`SELECT datname AS name,
      (SELECT is_on FROM ${readOnlySettings} WHERE setdatabase = d.oid AND setrole = 0) AS "isOn"
    FROM ${databases} AND datallowconn AND NOT datistemplate
    ORDER BY datname = 'postgres' FETCH FIRST 1 ROW WITH TIES`)},
  'owners', ${list(`SELECT rolname AS name, datname AS database, setdatabase <> 0 AS "isInDatabase"
    FROM (SELECT DISTINCT ON (d.oid) datname, setdatabase, setrole, is_on FROM ${readOnlySettings}
      JOIN pg_database d ON datdba = setrole AND setdatabase IN (0, d.oid) ORDER BY d.oid, setdatabase DESC) own
    JOIN pg_authid a ON a.oid = setrole WHERE is_on AND NOT rolsuper ORDER BY 1, 2`)},
  'hasExemptRole', EXISTS (SELECT FROM ${readOnlySettings} JOIN pg_authid a ON a.oid = setrole WHERE NOT is_on AND NOT rolsuper))
  FROM pg_settings WHERE name = 'default_transaction_read_only')`;

const clients = "pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()";

const connections = `json_build_object('used', (SELECT count(*) FROM ${clients}),
  'limit', current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
    - coalesce(current_setting('reserved_connections', true)::int, 0),
  'largest', ${list(`SELECT usename AS user, host(client_addr) AS address, count(*), count(*) FILTER (WHERE state = 'idle') AS idle
    FROM ${clients} AND usename IS NOT NULL GROUP BY 1, 2 ORDER BY 3 DESC LIMIT 1`)})`;

/** VACUUM holds nothing back. A commit that waits for a replica must not be ended. */
const openQuery = `SELECT pid, usename AS user, datname AS database, state LIKE 'idle%' AS "isIdle",
    ${secondsSince('xact_start')} AS seconds, coalesce(greatest(age(backend_xid), age(backend_xmin)), 0) AS age
  FROM ${clients} AND xact_start IS NOT NULL AND wait_event IS DISTINCT FROM 'SyncRep'
    AND pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum)`;

const preparedQuery = `SELECT gid, database, ${secondsSince('prepared')} AS seconds, age(transaction) FROM pg_prepared_xacts`;

const oldestOf = (query: string): string =>
  list(`(${query} ORDER BY seconds DESC LIMIT ${mostNamed}) UNION (${query} ORDER BY age DESC, seconds DESC LIMIT 1)
    ORDER BY seconds DESC`);

const oldestDatabase = (column: string): string => `(SELECT to_json(one) FROM (
  SELECT datname AS name, datallowconn AS "allowsConnections", age(datfrozenxid) AS "xidAge", mxid_age(datminmxid) AS "multixactAge"
  FROM ${databases} ORDER BY "${column}" DESC, datallowconn DESC, datistemplate, oid DESC LIMIT 1) one)`;

const outlookQuery = `json_build_object('isWritable', NOT pg_is_in_recovery(),
  'isClosed', to_regrole('${closedRole}') IS NOT NULL,
  'readOnly', ${readOnly},
  'connections', ${connections},
  'open', ${oldestOf(openQuery)},
  'prepared', ${oldestOf(preparedQuery)},
  'slots', ${list(`SELECT slot_name AS name, active_pid AS pid, greatest(age(xmin), age(catalog_xmin)) AS age
    FROM pg_replication_slots WHERE xmin IS NOT NULL OR catalog_xmin IS NOT NULL`)},
  'standbys', ${list(`SELECT application_name AS name, host(client_addr) AS address, pid, age(backend_xmin)
    FROM pg_stat_replication WHERE backend_xmin IS NOT NULL AND pid <> pg_backend_pid()`)},
  'oldest', json_build_object('xid', ${oldestDatabase('xidAge')}, 'multixact', ${oldestDatabase('multixactAge')}),
  'freezeAges', json_build_object('xid', current_setting('autovacuum_freeze_max_age')::int,
    'multixact', current_setting('autovacuum_multixact_freeze_max_age')::int),
  'memberSegments', (SELECT count(*) FROM pg_ls_dir('pg_multixact/members')))`;

/** A running VACUUM is no culprit. A prepared transaction's locks have no pid, but one of them is on its own id. */
const lockers = `json_build_object(
  'pids', ARRAY(SELECT pid FROM blocking WHERE pid IN (SELECT pid FROM (${openQuery}) o)),
  'gids', ARRAY(SELECT gid FROM blocking JOIN pg_locks own USING (virtualtransaction)
    JOIN pg_prepared_xacts ON transaction = own.transactionid WHERE blocking.pid IS NULL))`;

/** A TOAST table counts for its owner, whose VACUUM covers it. `blocking` has the locks that conflict with VACUUM's. */
const tableQuery = ({ kind }: IdSpace): string => {
  const ageOf = (table: string): string =>
    kind === 'xid' ? `age(${table}.relfrozenxid)` : `mxid_age(${table}.relminmxid)`;
  return `(WITH oldest AS (SELECT c.oid, c.relnamespace, c.relname, c.relpersistence, greatest(${ageOf('c')}, ${ageOf('t')}) AS age
      FROM pg_class c LEFT JOIN pg_class t ON t.oid = c.reltoastrelid WHERE c.relkind IN ('r', 'm') ORDER BY age DESC LIMIT 2),
    first AS (SELECT * FROM oldest ORDER BY age DESC LIMIT 1),
    blocking AS (SELECT pid, virtualtransaction FROM pg_locks JOIN first ON relation = first.oid
      WHERE granted AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
        AND mode NOT IN ('AccessShareLock', 'RowShareLock', 'RowExclusiveLock', 'SIReadLock'))
    SELECT json_build_object('schema', nspname, 'name', relname, 'isTemporary', relpersistence = 't',
      'isAlone', (SELECT min(age) FROM oldest) < age / 2, 'lockedBy', ${lockers})
    FROM first JOIN pg_namespace n ON n.oid = relnamespace)`;
};

/** Rejects if the server does not answer. */
export const readOutlook = async (
  sql: Sql,
  target: SqlTarget,
  limits: Limits,
  ctx: CallContext,
): Promise<Outlook> => {
  const [outlook] = await askJson<Outlook>(sql, { ...target, keepsReadOnly: true }, [outlookQuery], ctx);
  if (outlook === undefined) throw new Error('the server gave no answer');
  const space = outlook.isWritable ? endangeredSpace(outlook, limits) : undefined;
  if (!space?.database.allowsConnections) return outlook;
  const database = space.database.name;
  // The forecast stands without the table's name.
  const [table] = await askJson<OldTable>(sql, { ...target, database }, [tableQuery(space)], ctx).catch(
    () => [],
  );
  return { ...outlook, table };
};
