/** How WAL goes to a pgBackRest repository and back in parallel ("PostgreSQL's archive" in docs/internals/backups.md). Pure. */

/** A file in the archive with two segments' names. Up to the first, the archive is whole. Up to the second, it may still have holes. */
export const batchName = 'hostkeel.batch';

/** The newest segment up to which the archive is meant to be whole. `batch`: the content of that file. */
export const settledEnd = (newest: string, batch: string): string => {
  const [, whole, last = ''] = /^([0-9A-F]{24}) ([0-9A-F]{24})$/m.exec(batch) ?? [];
  return whole !== undefined && whole < newest && newest <= last ? whole : newest;
};

/** Each start of a server empties this folder, and no copy or backup takes it along. */
const spoolIn = (directory: string): string => `${directory}/base/pgsql_tmp/pgsql_tmp.ahead`;

/** How long a replay waits for the process that fetches ahead, before it fetches a segment itself. */
const aheadSeconds = 5;

/**
 * The `restore_command` of a replay in a directory. `quote` makes a word of the shell. Before pgBackRest 2.59 two processes that fetch
 * ahead can race for their lock, and nobody fetches the loser's segment. So only a direct fetch may say that a file cannot be had.
 */
export const restoreCommand = (
  pgbackrest: readonly string[],
  directory: string,
  workers: number,
  quote = (word: string): string => word,
): string => {
  const get = (...options: readonly string[]): string =>
    `${[...pgbackrest, `--pg1-path=${directory}`, ...options].map(quote).join(' ')} archive-get %f %p`;
  const ahead = get(
    '--archive-async',
    `--archive-timeout=${aheadSeconds}`,
    `--spool-path=${spoolIn(directory)}`,
    `--lock-path=${spoolIn(directory)}`,
    `--process-max=${workers}`,
    `--archive-get-queue-max=${Math.max(128, 32 * workers)}MB`,
  );
  return `${ahead} >/dev/null 2>&1 || ${get()}`;
};

/** Ends the process that fetches ahead, which outlives the server. Arguments: the directory, and pgBackRest's command line. */
export const endFetchingScript = `spool=${spoolIn('$1')}; shift
[ -d "$spool" ] || exit 0
"$@" --lock-path="$spool" stop --force
for lock in "$spool"/*.lock; do flock -w 10 "$lock" true; done
rm -rf "$spool"`;
