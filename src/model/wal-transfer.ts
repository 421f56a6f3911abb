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

/** The options with which `archive-get` fetches ahead of the replay in a directory. */
export const fetchingAhead = (directory: string, workers: number): readonly string[] => [
  `--pg1-path=${directory}`,
  '--archive-async',
  `--spool-path=${spoolIn(directory)}`,
  `--lock-path=${spoolIn(directory)}`,
  `--process-max=${workers}`,
  `--archive-get-queue-max=${Math.max(128, 32 * workers)}MB`,
];

/** Ends the process that fetches ahead, which outlives the server. Arguments: the directory, and pgBackRest's command line. */
export const endFetchingScript = `spool=${spoolIn('$1')}; shift
[ -d "$spool" ] || exit 0
"$@" --lock-path="$spool" stop --force
for lock in "$spool"/*.lock; do flock -w 10 "$lock" true; done
rm -rf "$spool"`;
