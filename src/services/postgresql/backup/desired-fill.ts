/** Fills a new member from the repository, which spares the other members a copy. Pure. */
import type { Facts } from '../../../model/facts.ts';
import type { Repository } from '../../../model/repository.ts';
import type { Want } from '../../../model/want.ts';
import { textFile } from '../../common/desired-files.ts';
import type { Input } from '../options.ts';
import { placesOf } from '../places.ts';
import { backedOf } from './backed.ts';
import { pgbackrest } from './desired.ts';
import { settingsWant } from './desired-settings.ts';
import { repositoryOf } from './options.ts';

export const restoreScriptPath = (input: Input): string => `${placesOf(input).settings}/restore.sh`;

/**
 * Arguments: the programs' folder, a member's conninfo, a new directory, and a file for the progress, in pg_basebackup's form. It succeeds
 * with a stopped standby that has replayed the whole archive. Members keep all WAL that is not archived, so that standby can stream.
 */
export const restoreScript = ({ configPath, stanza, server }: Repository): string => `set -euo pipefail
bin=$1 source=$2 into=$3 progress=\${4:-/dev/null} backrest='pgbackrest --config=${configPath} --stanza=${stanza}'
refuse() { echo "the repository is not used: $1" >&2; exit 1; }
IFS='|' read -r system timeline _ < <("$bin/psql" -XAtw -d "$source replication=true" -c IDENTIFY_SYSTEM)
# A restore that fails would leave files in their directories.
[ "$("$bin/psql" -XAtw -d "$source" -c 'SELECT count(*) FROM pg_tablespace')" = 2 ] || refuse 'there are tablespaces'
info=$(timeout 30 $backrest info --output=json) || refuse 'it does not answer'
[[ $info = *'"label":'* && $info =~ .*'"system-id":'([0-9]+) && \${BASH_REMATCH[1]} = "$system" ]] || refuse 'it shows no backup of this data'
[[ $info =~ .*'"max":"'([0-9A-F]{24}) && \${BASH_REMATCH[1]} = $(printf %08X "$timeline")* ]] || refuse "it has no WAL of timeline $timeline"
newest=\${BASH_REMATCH[1]} reached=false percent=0 total=0
[[ ! $info =~ .*'},"size":'([0-9]+) ]] || total=$((BASH_REMATCH[1] / 1024))
$backrest restore --type=standby --target-timeline=current --pg1-path="$into" --log-level-console=detail | while read -r line; do
  [[ ! $line =~ ', '([0-9]+)[.0-9]*'%)' ]] || ((BASH_REMATCH[1] == percent)) || echo "$((total * (percent = BASH_REMATCH[1]) / 100))/$total kB fetched"
done >"$progress"
exec 3< <(exec "$bin/postgres" -D "$into" --listen_addresses= -k ${server.socketDirectory} -p ${server.port} \\
  --ssl=off --hot_standby=off --archive_mode=off --primary_conninfo= --recovery_target_timeline="$timeline" \\
  --restore_command="$backrest --pg1-path=$into archive-get %f %p" \\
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
wait $standby && $reached || refuse "its newest backup does not replay up to $newest"
echo "restored from the repository, up to $newest"
`;

/** What the script needs; empty if the repository cannot be used. */
export const restoreWants = (input: Input, facts: Facts): readonly Want[] => {
  const backed = backedOf(input);
  const settings = backed && settingsWant(backed, facts);
  if (backed === undefined || settings?.kind !== 'file') return [];
  const script = textFile(
    restoreScriptPath(input),
    restoreScript(repositoryOf(backed)),
    'it fills a new member',
  );
  return [pgbackrest, settings, { ...script, lasting: true }];
};
