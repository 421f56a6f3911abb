/** Writes the psql script that applies the files of a task. A table in the database records which are applied. Pure. */
import type { TaskFile } from './observed.ts';

/** Qualified, because a migration may change the search path or create a schema that comes first in it. */
const table = 'public.hostkeel_migrations';

/** "hostkeel" as a 64-bit number. */
const lock = '7525360446131692908';

/** Reads the same as a string of SQL after `E`, and as an argument of a psql command. */
const quoted = (text: string): string =>
  `'${text.replaceAll('\\', '\\\\').replaceAll("'", "''").replaceAll('\n', '\\n').replaceAll('\r', '\\r')}'`;

const literal = (text: string): string => `E${quoted(text)}`;

/** Undoes what a file has set for the session. */
const reset = 'RESET ROLE;\nRESET ALL;\nSET client_min_messages = warning;';

interface Migrations {
  readonly service: string;
  readonly task: string;
  readonly files: readonly TaskFile[];
  readonly repeatable: boolean;
}

/** By name and content alone, so that renaming a service or a task applies nothing again. */
const isApplied = ({ name, sha256 }: TaskFile): string =>
  `EXISTS (SELECT FROM ${table} WHERE file = ${literal(name)} AND sha256 = '${sha256}')`;

const ownRow = ({ service, task }: Migrations, { name }: TaskFile): string =>
  `(service, task, file) = (${literal(service)}, ${literal(task)}, ${literal(name)})`;

const refuseChanged = (given: Migrations, file: TaskFile): string => {
  const message = `${file.path} was changed after it was applied, so nothing is applied`;
  const hint = `put the file back, and write the change into a new one; if the database has the change already: UPDATE ${table} SET sha256 = '${file.sha256}' WHERE file = ${quoted(file.name)}`;
  const body = `BEGIN IF EXISTS (SELECT FROM ${table} WHERE ${ownRow(given, file)}) AND NOT ${isApplied(file)} THEN RAISE EXCEPTION USING MESSAGE = ${literal(`${message}: ${hint}`)}; END IF; END`;
  return `\\set VERBOSITY terse\nDO ${literal(body)};\n\\set VERBOSITY default\n`;
};

/** Earlier files may have taken long. A file that was edited meanwhile would be recorded under a hash that never ran. */
const refuseEdited = ({ path, sha256 }: TaskFile): string => {
  const message = `${path} was edited while the task ran, or cannot be read; the next attempt reads it again`;
  return `\\set hostkeel_path ${quoted(path)}
\\set hostkeel_sum \`LC_ALL=C sed -z 's/\\r\\n/\\n/g' :'hostkeel_path' | sha256sum\`
SELECT :'hostkeel_sum' NOT LIKE '${sha256} %' AS hostkeel_edited \\gset
\\if :hostkeel_edited
\\set VERBOSITY terse
DO ${literal(`BEGIN RAISE EXCEPTION USING MESSAGE = ${literal(message)}; END`)};
\\endif`;
};

/**
 * A COMMIT computes the rows of a cursor WITH HOLD, and this one's fails. So the server itself refuses a COMMIT in the file, and
 * keeps nothing of it. After a ROLLBACK in the file the session is read-only, and the cursor is gone, which fails the CLOSE.
 */
const guarded = ({ name, path }: TaskFile, record: string): string => {
  const message = `${name} has a COMMIT before its end, so nothing of it is applied: delete the COMMIT, or split the file there`;
  return `SET default_transaction_read_only = on;
BEGIN READ WRITE;
DECLARE hostkeel_no_commit_or_rollback CURSOR WITH HOLD FOR SELECT (${literal(message)} || left(random()::text, 0))::int;
\\include ${quoted(path)}
CLOSE hostkeel_no_commit_or_rollback;
${reset}
${record}
COMMIT;`;
};

/** The record is part of the file's transaction, if there is one. */
const withRecord = (file: TaskFile, record: string): string => {
  const include = `\\include ${quoted(file.path)}`;
  // The server would warn of the file's second BEGIN.
  if (file.transaction === 'own')
    return `SET client_min_messages = error;\nBEGIN;\n${record}\n${include}\n${reset}`;
  return file.transaction === 'none'
    ? `BEGIN;\n${include}\n${reset}\nBEGIN;\n${record}\nCOMMIT;`
    : guarded(file, record);
};

const apply = (given: Migrations, file: TaskFile): string => {
  const row = [given.service, given.task, file.name, file.sha256].map(literal).join(', ');
  const other = `EXISTS (SELECT FROM ${table} WHERE ${ownRow(given, file)} AND sha256 <> '${file.sha256}')`;
  const record = `INSERT INTO ${table} VALUES (${row}) ON CONFLICT (service, task, file) DO UPDATE SET sha256 = excluded.sha256, applied_at = now();`;
  return `SELECT NOT ${isApplied(file)}${given.repeatable ? ` OR ${other}` : ''} AS hostkeel_due \\gset
\\if :hostkeel_due
${refuseEdited(file)}
${withRecord(file, record)}
\\echo applied ${quoted(file.name)}
\\else
INSERT INTO ${table} VALUES (${row}) ON CONFLICT DO NOTHING;
\\endif
`;
};

/** The advisory lock keeps out other hosts and other services that use the database. */
export const sqlScript = (given: Migrations): string => `\\set ON_ERROR_STOP on
SET client_min_messages = warning;
SELECT pg_advisory_lock(${lock}) AS hostkeel_lock \\gset
CREATE TABLE IF NOT EXISTS ${table} (service text, task text, file text, sha256 text NOT NULL, applied_at timestamptz NOT NULL DEFAULT now(), PRIMARY KEY (service, task, file));
${given.repeatable ? '' : given.files.map((file) => refuseChanged(given, file)).join('')}${given.files.map((file) => apply(given, file)).join('')}`;
