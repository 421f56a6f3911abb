/**
 * The table that records applied files, as parts of a psql script. Pure.
 *
 * A row's `target` is the schema that the connection asked for, or empty. The server's own search path would not do, because
 * a migration may change it. The primary key lacks that column, so a target is also appended to the name in `task`.
 */
import { literal } from './psql.ts';

/** Qualified, because a migration may change the search path or create a schema that comes first in it. */
export const table = 'public.hostkeel_migrations';

/** In place of the hash, while a file runs that commits on its way. */
export const unfinished = "'unfinished'";

/** In place of a file: the task has ignored subfolders and other languages so far, and must go on doing so. */
export const flatMark = "'/only the .sql files directly in the folder'";

/** Conditions on the row `r`. Two roles may have different schemas without asking for one. */
export const isOwn = "(r.service, r.task) = (:'hostkeel_service', :'hostkeel_task')";
export const isSameTarget = `coalesce(r.target = :'hostkeel_target' AND (r.applied_by = :'hostkeel_role' OR r.applied_in = :'hostkeel_schema'), :'hostkeel_inherits')`;

/** `file` and `sha256` are expressions, over `rows` if given. */
export const insert = (file: string, sha256: string, rows = ''): string =>
  `INSERT INTO ${table} (service, task, file, sha256, target, applied_by, applied_in) SELECT :'hostkeel_service', :'hostkeel_task', ${file}, ${sha256}, :'hostkeel_target', :'hostkeel_role', :'hostkeel_schema' ${rows} ON CONFLICT (service, task, file)`;

export const record = (file: string, sha256: string): string =>
  `${insert(file, sha256)} DO UPDATE SET sha256 = excluded.sha256, applied_at = now();`;

/**
 * Sets the variables, and migrates the table. The task's rows whose target is NULL get this one. Such rows of other tasks count for
 * every target but a schema with nothing in it. Rows of empty files go. `marksFlat`: rows without a target leave `flatMark` behind.
 */
export const openRecords = (service: string, task: string, marksFlat = false): string => `
SELECT ${literal(service)} AS service, concat_ws('@', ${literal(task)}, nullif(target, '')) AS task, target,
  current_user AS role, coalesce(current_schema(), target) AS schema,
  target = '' OR EXISTS (SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = current_schema()) AS inherits
FROM pg_settings, btrim(split_part(setting, ',', 1)) AS written,
  LATERAL (SELECT CASE WHEN written LIKE '"%' THEN btrim(written, '"') ELSE lower(written) END AS asked) a,
  LATERAL (SELECT CASE WHEN source = 'client' AND asked NOT IN ('public', '$user') THEN asked ELSE '' END AS target) t
WHERE name = 'search_path' \\gset hostkeel_
SELECT 'CREATE TABLE ${table} (service text, task text, file text, sha256 text NOT NULL, applied_at timestamptz NOT NULL DEFAULT now(), PRIMARY KEY (service, task, file))'
WHERE to_regclass('${table}') IS NULL \\gexec
SELECT 'ALTER TABLE ${table} ADD target text, ADD applied_by text, ADD applied_in text'
WHERE NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = '${table}'::regclass AND attname = 'target') \\gexec
DELETE FROM ${table} r WHERE service = :'hostkeel_service' AND (sha256 = encode(sha256(''), 'hex') OR ${isOwn} AND target IS NOT NULL
  AND file IN (SELECT file FROM ${table} WHERE (service, task) = (:'hostkeel_service', ${literal(task)}) AND target IS NULL));
${marksFlat ? `${insert(flatMark, "'none'", `FROM ${table} WHERE (service, task) = (:'hostkeel_service', ${literal(task)}) AND target IS NULL LIMIT 1`)} DO NOTHING;` : ''}
UPDATE ${table} SET task = :'hostkeel_task', target = :'hostkeel_target', applied_by = :'hostkeel_role', applied_in = :'hostkeel_schema'
WHERE (service, task) = (:'hostkeel_service', ${literal(task)}) AND target IS NULL;`;

/** The task's files as the rows `f`, from the variable that the script sets. */
export const fileRows = `json_to_recordset(:'hostkeel_files') AS f(at int, file text, sha256 text, repeatable bool, in_baseline bool, because text, remedy text)`;
