/** Fills a member from the repository, which spares the other members a copy, and fetches only what differs from its old data. Pure. */

import { shellWord } from '../../../lib/shell.ts';
import type { Facts } from '../../../model/facts.ts';
import type { Repository } from '../../../model/repository.ts';
import { transferShare } from '../../../model/transfer.ts';
import { endFetchingScript, restoreCommand } from '../../../model/wal-transfer.ts';
import type { Want } from '../../../model/want.ts';
import { textFile } from '../../common/desired-files.ts';
import { lasting } from '../../common/wants.ts';
import type { Input } from '../options.ts';
import { placesOf } from '../places.ts';
import { writeBehindScript } from '../write-behind-script.ts';
import { backedOf } from './backed.ts';
import { pgbackrest } from './desired.ts';
import { settingsWant } from './desired-settings.ts';
import { repositoryOf } from './options.ts';

export const restoreScriptPath = (input: Input): string => `${placesOf(input).settings}/restore.sh`;

/** The kB of WAL that are always worth a replay. Beyond that, and beyond half of the data's size, a member's copy is faster. */
const shortReplayKb = 2 ** 20;

/**
 * The newest backup that leads to the member's timeline: its label, its kB, and the kB of WAL since. One without damaged pages goes
 * first.
 */
const bestBackup = `WITH ends (timeline, fork) AS (
    SELECT entry[1]::int, entry[2]::pg_lsn
      FROM pg_read_binary_file('pg_wal/' || :'name' || '.history', 0, 16777216, true) history,
        regexp_matches(encode(history, 'escape'), '^([0-9]+)[[:blank:]]+([0-9A-F/]+)', 'gn') entry
    UNION ALL SELECT :timeline, 'FFFFFFFF/FFFFFFFF')
  SELECT backup ->> 'label', (backup #>> '{info,size}')::bigint / 1024, floor((:'position'::pg_lsn - (backup #>> '{lsn,stop}')::pg_lsn) / 1024)
    FROM jsonb_array_elements(:'info'::jsonb #> '{0,backup}') WITH ORDINALITY AS listed (backup, place)
    JOIN ends ON ('x' || left(backup #>> '{archive,stop}', 8))::bit(32)::int = timeline AND (backup #>> '{lsn,stop}')::pg_lsn <= fork
    ORDER BY backup @> '{"error": true}', place DESC LIMIT 1`;

/** Old data waits for a new primary's first segment about as long as its copy would take, and at most this long. */
const timelineSeconds = 60;

/**
 * Arguments: the programs' folder, a member's conninfo, a directory, and a file for the progress, in pg_basebackup's form. The directory may
 * have any remains of data, which are overwritten. It succeeds with a stopped standby that has replayed the whole archive. Members keep all
 * WAL that is not archived, so that standby can stream.
 */
export const restoreScript = (
  { configPath, stanza, server }: Repository,
  workers: number,
  shortReplay = shortReplayKb,
): string => `set -euo pipefail
bin=$1 source=$2 into=$3 progress=\${4:-/dev/null} backrest='pgbackrest --config=${configPath} --stanza=${stanza}'
refuse() { echo "the repository is not used: $1" >&2; exit 1; }
IFS='|' read -r system timeline position _ < <("$bin/psql" -XAtw -d "$source replication=true" -c IDENTIFY_SYSTEM)
# A restore that fails would leave files in their directories.
[ "$("$bin/psql" -XAtw -d "$source" -c 'SELECT count(*) FROM pg_tablespace')" = 2 ] || refuse 'there are tablespaces'
name=$(printf %08X "$timeline") reached=false percent=0
read -r megabytes _ < <(du -sm "$into" 2>/dev/null || echo 0)
while :; do
  info=$(timeout 30 $backrest info --output=json) || refuse 'it does not answer'
  [[ $info = *'"label":'* && $info =~ .*'"system-id":'([0-9]+) && \${BASH_REMATCH[1]} = "$system" ]] || refuse 'it shows no backup of this data'
  [[ ! $info =~ .*'"max":"'([0-9A-F]{24}) || \${BASH_REMATCH[1]} != $name* ]] || break
  ((SECONDS < megabytes / 100 && SECONDS < ${timelineSeconds})) || refuse "it has no WAL of timeline $timeline"
  sleep 1
done
newest=\${BASH_REMATCH[1]}
IFS='|' read -r label total replay < <("$bin/psql" -XAtw -d "$source" -v name="$name" -v timeline="$timeline" -v position="$position" 3<<<"$info" <<'SQL'
\\set info \`cat <&3\`
${bestBackup}
SQL
) || refuse "none of its backups leads to timeline $timeline"
((replay <= ${shortReplay} || replay <= total / 2)) || refuse "the $((replay / 1024)) MiB of WAL since backup $label would take longer than a copy"
# pgBackRest compares only a directory that looks like the data of a stopped server.
mkdir -p -m 700 "$into"
touch "$into/PG_VERSION"
rm -f "$into/postmaster.pid"
sh -c ${shellWord(writeBehindScript)} sh "$into" \\
  $backrest restore --delta --set="$label" --process-max=${workers} --type=standby --target-timeline=current --pg1-path="$into" \\
  --log-level-console=detail | while read -r line; do
  [[ ! $line =~ ', '([0-9]+)[.0-9]*'%)' ]] || ((BASH_REMATCH[1] == percent)) || echo "$((total * (percent = BASH_REMATCH[1]) / 100))/$total kB fetched"
done >"$progress"
# At the archive's end the server logs that it waits, but only if its last try took less than the interval between two.
exec 3< <(exec "$bin/postgres" -D "$into" --listen_addresses= -k ${server.socketDirectory} -p ${server.port} \\
  --ssl=off --hot_standby=off --archive_mode=off --primary_conninfo= --recovery_target_timeline="$timeline" \\
  --restore_command="${restoreCommand(['$backrest'], '$into', workers)}" --wal_retrieve_retry_interval=1h \\
  --logging_collector=off --log_destination=stderr --log_min_messages=log --lc_messages=C 2>&1)
standby=$!
while read -r -u 3 line; do
  case $line in
    *"restored log file \\"$newest\\""*) reached=true ;;
    *'waiting for WAL to become available'*) kill -INT $standby ;;
    *'the database system is'*) ;;
    *FATAL* | *PANIC* | *ERROR*) echo "$line" >&2 ;;
  esac
done
wait $standby || reached=false
sh -c ${shellWord(endFetchingScript)} sh "$into" $backrest
$reached || refuse "backup $label does not replay up to $newest"
echo "restored from the repository, up to $newest"
`;

/** What the script needs; empty if the repository cannot be used. */
export const restoreWants = (input: Input, facts: Facts): readonly Want[] => {
  const backed = backedOf(input);
  const settings = backed && settingsWant(backed, facts);
  if (backed === undefined || settings?.kind !== 'file') return [];
  const script = textFile(
    restoreScriptPath(input),
    restoreScript(repositoryOf(backed), transferShare(facts.host, 'idle').streams),
    'it fills a member',
  );
  return [pgbackrest, settings, lasting(script)];
};
