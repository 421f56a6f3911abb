/** The command that saves an old primary's errant transactions as a text file. Pure. */
import { stateDirectory } from '../../../model/places.ts';
import type { Selection } from '../gtid/select.ts';

/** Outside the data directory, and never cleaned up by the agent. */
const savedDirectory = `${stateDirectory}/unacknowledged`;

export const savedPath = (service: string, epoch: number, server: string): string =>
  `${savedDirectory}/${service}-epoch-${epoch}-${server}.sql`;

/**
 * The transactions are at the end of what may be days of logs, so the newest log is read first, then two, then four. Both
 * programs can end well although a log is missing: only the count shows that the file is complete.
 */
const script = `set -eu
umask 077
file=$1 datadir=$2 count=$3 begins=$4
shift 4
mkdir -p -- "\${file%/*}"
trap 'rm -f -- "$file.part"' EXIT
logs=("$datadir"/binlog.[0-9]*)
for ((n = 1; ; n *= 2)); do
  from=$((n < \${#logs[@]} ? \${#logs[@]} - n : 0))
  if said=$("$@" "\${logs[@]:from}" 2>&1 >"$file.part"); then
    found=$(grep -acE -- "$begins" "$file.part" || true)
    ((found < count)) || break
    said="the binary logs hold only $found of $count transactions"
  fi
  ((from > 0)) || { echo "$said" >&2; exit 1; }
done
sync -- "$file.part"
mv -f -- "$file.part" "$file"
sync -- "\${file%/*}" "\${file%/*}/.."
echo "$found in $file"`;

/** It leaves either the complete file on disk, or fails. */
export const saveCommand = (
  file: string,
  datadir: string,
  { argv, count, begins }: Selection,
): readonly string[] => ['/bin/bash', '-c', script, 'save', file, datadir, String(count), begins, ...argv];
