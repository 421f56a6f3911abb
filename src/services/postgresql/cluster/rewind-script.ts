/** The shell function that rewinds a member's data, with the archive's help if there is one. Pure. */

import { backedOf } from '../backup/backed.ts';
import { repositoryOf } from '../backup/options.ts';
import type { Input } from '../options.ts';

/** Takes the name of a WAL segment, and the absolute path to write it to. */
const fetchCommand = (input: Input): string => {
  const backed = backedOf(input);
  if (backed === undefined) return 'false';
  const { configPath, stanza } = repositoryOf(backed);
  return `pgbackrest --config=${configPath} --stanza=${stanza} --no-archive-async archive-get`;
};

/**
 * Defines `rewind`, which needs `$bin` and `$source` and runs beside the data directory. pg_rewind fetches only the WAL from the last
 * common checkpoint's record on. Recovery begins earlier, where that checkpoint began, and would wait for a missing segment forever.
 */
export const rewindFunction = (input: Input): string => `rewind() {
  fetch='${fetchCommand(input)}'
  printf '%s\\n' "include 'data/postgresql.conf'" "restore_command = '$fetch %f \\"%p\\"'" >.hostkeel-rewind.conf &&
    LC_ALL=C "$bin/pg_rewind" --progress --target-pgdata="$PWD/data" --source-server="$source" --restore-target-wal --config-file="$PWD/.hostkeel-rewind.conf" || return 1
  [ -e data/backup_label ] || return 0
  name=$(sed -n 's/^START WAL LOCATION: .*(file \\(.*\\))$/\\1/p' data/backup_label)
  until ls data/pg_wal | grep -qx "........\${name#????????}"; do
    $fetch "$name" "$PWD/data/pg_wal/$name" && sync "data/pg_wal/$name" data/pg_wal || { echo "WAL segment $name is gone" >&2; return 1; }
    count=$((0x100000000 / $(stat -c %s "data/pg_wal/$name")))
    next=$((0x$(echo "$name" | cut -c 9-16) * count + 0x$(echo "$name" | cut -c 17-24) + 1))
    name=$(printf '%.8s%08X%08X' "$name" $((next / count)) $((next % count)))
  done
}`;
