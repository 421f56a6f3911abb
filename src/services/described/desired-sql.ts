/** Writes the psql script that applies the files of a task. All that can refuse the task comes before its first file. Pure. */
import { dirname } from 'node:path';
import { baselineScript } from './sql/baseline.ts';
import type { Migration, Refusal } from './sql/migration.ts';
import { literal, quoted, refuse } from './sql/psql.ts';
import {
  fileRows,
  flatMark,
  insert,
  isOwn,
  isSameTarget,
  openRecords,
  record,
  table,
  unfinished,
} from './sql/records.ts';

interface Migrations {
  readonly service: string;
  readonly task: string;
  readonly files: readonly Migration[];
  readonly hasBaseline: boolean;
  /** Refuses the task, unless this database has its `flatMark`. */
  readonly unfit?: Refusal | undefined;
  /** A folder for the copy of a file without its undo part, under the file's whole path. The script makes and removes it. */
  readonly scratch: string;
  /** How to make the agent read the files again. */
  readonly reload: string;
}

/**
 * Keeps out other hosts and services; the number is "hostkeel". A session that waited in one statement would deadlock with
 * the holder's CREATE INDEX CONCURRENTLY, which waits for all older transactions.
 */
const lock =
  'DO $$BEGIN WHILE NOT pg_try_advisory_lock(7525360446131692908) LOOP PERFORM pg_sleep(0.2); COMMIT; END LOOP; END$$;';

/** Undoes what a file has set for the session. */
const reset = 'RESET ROLE;\nRESET ALL;\nSET client_min_messages = warning;';

const recorded = `FROM ${fileRows} JOIN ${table} r USING (file)`;
const thisRow = "format('WHERE (service, task, file) = (%L, %L, %L)', r.service, r.task, file)";
const accept = `format('UPDATE ${table} SET sha256 = %L %s', f.sha256, ${thisRow})`;

/** Removing the file takes nothing of it out of the database. */
const refuseUnfinished = refuse(
  "file || ' failed or was cut off outside of a transaction, so the database may have a part of it'",
  `format('undo that part, and run: DELETE FROM ${table} %s; or %s', ${thisRow}, CASE WHEN f.sha256 IS NULL THEN 'put the file back' ELSE 'complete it by hand, and run: ' || ${accept} END)`,
  `FROM ${table} r LEFT JOIN ${fileRows} USING (file) WHERE r.sha256 = ${unfinished} AND (${isOwn} OR f.sha256 IS NOT NULL AND ${isSameTarget})`,
);

const refuseChanged = refuse(
  "file || ' was changed after it was applied, so nothing is applied: put the file back, and write the change into a new one'",
  `'if the database has the change already: ' || ${accept}`,
  `${recorded} WHERE ${isOwn} AND r.sha256 <> f.sha256 AND NOT repeatable ORDER BY at`,
);

/** Only a person knows whether it is the old file under a new name, or a new one that repeats it. */
const refuseRenamed = refuse(
  "format('%s has the text of %s, which was applied and is gone, so nothing is applied', f.file, r.file)",
  `format('if it was only renamed, run: UPDATE ${table} SET file = %1$L %2$s; to apply it again, run: DELETE FROM ${table} %2$s', f.file, format('WHERE (service, task, file) = (%L, %L, %L)', r.service, r.task, r.file))`,
  `FROM ${fileRows} JOIN ${table} r USING (sha256) WHERE ${isOwn} AND NOT repeatable
AND r.file NOT IN (SELECT file FROM ${fileRows}) AND f.file NOT IN (SELECT file FROM ${table} r WHERE ${isOwn}) ORDER BY at`,
);

/** So two services can share a folder, and a new name for a service or a task applies nothing again. */
const takeOver = `WITH others AS (SELECT DISTINCT ON (file) file, f.sha256, r.service, r.task ${recorded} WHERE r.sha256 = f.sha256 AND ${isSameTarget} ORDER BY file, applied_at),
added AS (${insert('file', 'sha256', 'FROM others')} DO NOTHING RETURNING file)
SELECT count(*) > 0 AS hostkeel_has_skipped, string_agg(format('skipped %s: task %s of %s has applied it to this schema', file, task, service), E'\\n' ORDER BY file) AS hostkeel_skipped
FROM others JOIN added USING (file) \\gset`;

const refuseDoubtful = refuse(
  'because',
  'remedy',
  `FROM ${fileRows} WHERE because IS NOT NULL AND NOT EXISTS (SELECT FROM ${table} r WHERE ${isOwn} AND (r.file, r.sha256) = (f.file, f.sha256)) ORDER BY at`,
);

const refuseUnfit = ({ because, remedy }: Refusal): string =>
  refuse(
    literal(because),
    literal(remedy),
    `WHERE NOT EXISTS (SELECT FROM ${table} r WHERE ${isOwn} AND file = ${flatMark})`,
  );

/** Sets `hostkeel_path` to the file that will run. Only the text that was read and validated may run. */
const locate = ({ scratch, reload }: Migrations, { path, sha256, undo }: Migration): string => {
  const emptying = undo?.lines.map(([first, last]) => `${first},${last}s/.*//`).join(';');
  const copy = `mkdir -p -m 700 :'hostkeel_scratch' :'hostkeel_folder' && LC_ALL=C sed '${emptying}' :'hostkeel_source' >:'hostkeel_path' && `;
  return `\\set hostkeel_source ${quoted(path)}
\\set hostkeel_folder ${quoted(scratch + dirname(path))}
\\set hostkeel_path ${quoted(undo ? scratch + path : path)}
\\set hostkeel_sum \`${undo ? copy : ''}LC_ALL=C sed -z 's/\\r\\n/\\n/g' :'hostkeel_path' | sha256sum\`
${refuse(":'hostkeel_source' || ' was edited after the agent read it, or cannot be read'", literal(`when it is ready, ${reload}`), `WHERE :'hostkeel_sum' NOT LIKE '${undo?.restSha256 ?? sha256} %'`)}`;
};

const include = '\\include :hostkeel_path';

/**
 * A COMMIT computes the rows of a cursor WITH HOLD, and this one's fails. So the server itself refuses a COMMIT in the file, and
 * keeps nothing of it. After a ROLLBACK in the file the session is read-only, and the cursor is gone, which fails the CLOSE.
 */
const guarded = ({ name }: Migration): string => {
  const message = `${name} has a COMMIT before its end, so nothing of it is applied: delete the COMMIT, or split the file there`;
  return `SET default_transaction_read_only = on;
BEGIN READ WRITE;
DECLARE hostkeel_no_commit_or_rollback CURSOR WITH HOLD FOR SELECT (${literal(message)} || left(random()::text, 0))::int;
${include}
CLOSE hostkeel_no_commit_or_rollback;`;
};

/** A concurrent build that fails leaves an invalid index, which IF NOT EXISTS takes for the finished one. */
const refuseInvalid = ({ name, indexes }: Migration): string =>
  refuse(
    `format('an earlier attempt at %s has left the index %s invalid', ${literal(name)}, indexrelid::regclass)`,
    "format('remove the cause, such as duplicate rows, and run: DROP INDEX %s.%I', relnamespace::regnamespace, relname)",
    `FROM pg_index JOIN pg_class c ON c.oid = indexrelid WHERE NOT indisvalid AND relname = ANY (ARRAY[${indexes.map(literal).join(', ')}]::name[])
AND (:'hostkeel_target' = '' OR pg_table_is_visible(c.oid))`,
  );

/** The record is part of the file's last transaction, if there is one. */
const withRecord = (file: Migration): string => {
  const [begun, done] = [unfinished, `'${file.sha256}'`].map((value) => record(literal(file.name), value));
  // The server would warn of a second BEGIN, and of a COMMIT without one.
  const quiet = 'SET client_min_messages = error;';
  const end = `${reset}\n${quiet}\n${done}\nCOMMIT;\n${reset}`;
  switch (file.transaction) {
    case 'guarded':
      return `${guarded(file)}\n${reset}\n${done}\nCOMMIT;`;
    case 'own':
      return `${quiet}\nBEGIN;\n${done}\n${include}\n${reset}`;
    case 'several':
      return `${quiet}\n\\set AUTOCOMMIT off\n${begun}\n${include}\n\\set AUTOCOMMIT on\n${end}`;
    case 'none':
      return `${begun}\n${include}\n${refuseInvalid(file)}\n${end}`;
    case 'retried':
      return `${quiet}\n${include}\n${refuseInvalid(file)}\n${end}`;
  }
};

const apply = (given: Migrations, file: Migration): string =>
  `SELECT NOT EXISTS (SELECT FROM ${table} r WHERE ${isOwn} AND (file, sha256) = (${literal(file.name)}, '${file.sha256}')) AS hostkeel_due \\gset
\\if :hostkeel_due
${locate(given, file)}
${file.isolation === undefined ? '' : `SET default_transaction_isolation = '${file.isolation}';`}
${withRecord(file)}
\\echo applied ${quoted(file.name)}
\\endif
`;

const rowOf = ({ name, sha256, repeatable, inBaseline, isEmpty, doubt }: Migration, at: number) => ({
  at,
  file: name,
  sha256,
  repeatable,
  ...(isEmpty ? {} : { in_baseline: inBaseline, ...doubt }),
});

export const sqlScript = (given: Migrations): string => `\\set ON_ERROR_STOP on
\\set hostkeel_files ${quoted(JSON.stringify(given.files.map(rowOf), (_, value) => (typeof value === 'string' ? value.toWellFormed() : value)))}
\\set hostkeel_scratch ${quoted(given.scratch)}
SET client_min_messages = warning;
${lock}
BEGIN;
${openRecords(given.service, given.task, given.unfit !== undefined)}
${given.unfit ? refuseUnfit(given.unfit) : ''}
${refuseUnfinished}
${takeOver}
${refuseChanged}
${refuseRenamed}
${refuseDoubtful}
${baselineScript(given.hasBaseline, given.files[0]?.name ?? '')}
COMMIT;
\\if :hostkeel_has_skipped
\\echo :hostkeel_skipped
\\endif
\\if :hostkeel_has_baselined
\\echo files up to the baseline, recorded and not run: :hostkeel_baselined
\\endif
${given.files.map((file) => (file.isEmpty ? '' : apply(given, file))).join('')}\\set hostkeel_removed \`rm -rf :'hostkeel_scratch'\`
`;
