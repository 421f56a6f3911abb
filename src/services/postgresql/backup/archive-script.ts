/** The archive_command of a single server, and of a cluster's members ("PostgreSQL's archive" in docs/internals/backups.md). Pure. */
import { posix } from 'node:path';
import type { Repository } from '../../../model/repository.ts';
import { batchName } from '../../../model/wal-transfer.ts';

/** pgBackRest makes no backup unless its name is in the command. */
export const archiveScriptPath = ({ configPath }: Repository): string =>
  posix.join(posix.dirname(configPath), 'pgbackrest-archive.sh');

/** Begins the paths of the script's notes. */
export const archiveNotesOf = ({ socketDirectory, port }: Repository['server']): string =>
  `${socketDirectory}/.hostkeel-archive-${port}`;

export const diverged =
  'nothing is archived, because the repository has another timeline of the same number, which a failover has given up: set a new backup.name on all members';

/** Whether as many replicas as a commit waits for, and at least one, have the WAL up to `$position`. */
const isReplicated = `SELECT count(*) >= coalesce(substring(current_setting('synchronous_standby_names') FROM '([0-9]+) *[(]')::int, 1)
    FROM pg_stat_replication WHERE state = 'streaming' AND replay_lsn IS NOT NULL AND flush_lsn >= '$position'
    AND (sync_state <> 'async' OR current_setting('synchronous_standby_names') = '')`;

/** How many segments are pushed together. A retry must cover no fewer than the batch that has failed, so no machine changes the most. */
const batch = { least: 4, most: 32 };

/**
 * The server runs a script in the data directory, with the path of a WAL file. `push_batch` follows that file's push, and pushes the
 * next ones of its timeline. It leaves out the newest, whose arrival then shows that the batch is whole.
 */
const opening = ({ configPath, stanza, server }: Repository, pushes: number): string => `
export LC_ALL=C
path=$1 name=\${1##*/} notes=${archiveNotesOf(server)} pgbackrest='pgbackrest --config=${configPath} --stanza=${stanza}'
backrest() { $pgbackrest "$@"; }

push_batch() {
  local marks=pg_wal/archive_status files=() file
  (( ${pushes} > 1 && \${#name} == 24 )) || return 0
  for file in $marks/\${name:0:8}????????????????.ready; do
    file=\${file##*/}
    [[ ! \${file:0:24} > $name ]] || files+=("\${file:0:24}")
    (( \${#files[@]} <= ${batch.most} )) || break
  done
  (( \${#files[@]} > ${batch.least} )) || return 0
  unset 'files[-1]'
  mkdir -p "$notes" && echo "$name \${files[-1]}" >"$notes/${batchName}" && backrest archive-push "$notes/${batchName}" || return
  printf 'pg_wal/%s\\n' "\${files[@]}" | xargs -n 1 -P ${pushes} $pgbackrest archive-push || return 1
  for file in "\${files[@]}"; do mv "$marks/$file.ready" "$marks/$file.done" || return; done
}
`;

/** `pushes`: how many segments it pushes at once while it is behind. */
export const singleArchiveScript = (repository: Repository, pushes: number): string =>
  `${opening(repository, pushes)}\nbackrest archive-push "$path" && push_batch\n`;

/** For a member. `isAlone`: the cluster has no other. */
export const archiveScript = (repository: Repository, isAlone: boolean, pushes: number): string => {
  const { configPath, server } = repository;
  return `${opening(repository, pushes)}
mapfile -t server <postmaster.pid
read -r program _ <postmaster.opts
# A note counts for one repository and one run of the server, which is promoted only once.
run="\${server[0]} \${server[2]} $(cksum <${configPath})" || exit 1

sql() { "\${program%/*}/psql" -XAtw -h ${server.socketDirectory} -p ${server.port} -d postgres -c "$1"; }
note() { printf '%s\\n' "$run" "$2" >"$notes.$1"; }
recall() { { read -r of && [ "$of" = "$run" ] && read -r "$1"; } 2>/dev/null <"$notes.$1"; }

# 45: the repository has that file with other bytes. For an earlier timeline, that is its own primary's copy.
push() {
  backrest archive-push "$1" && return
  local code=$? file=\${1##*/}
  [[ $code = 45 && \${file:0:8} < $timeline ]] || return $code
}

# A segment of a batch says nothing of those before it.
read_newest() {
  local whole last
  [[ $(backrest info --output=json) =~ .*'"max":"'([0-9A-F]{24}) ]] || return
  newest=\${BASH_REMATCH[1]}
  backrest archive-get ${batchName} "$notes.batch"
  case $? in 0) read -r whole last <"$notes.batch" ;; 1) ;; *) return 1 ;; esac
  [[ ! $whole < $newest || $newest > $last ]] || newest=$whole
  note newest "$newest"
}

is_archived() {
  recall newest && [[ ! $newest < \${name:0:24} ]] && return
  read_newest && [[ ! $newest < \${name:0:24} ]]
}

is_disk_short() {
  local waiting=(pg_wal/archive_status/*.ready)
  (( \${#waiting[@]} * $(stat -c %s "$path") > $(stat -f -c '%a * %S' pg_wal/) ))
}

# A standby keeps a segment until the primary has archived it. Fails when this server is promoted first.
hold() {
  local turn=0
  while [ -e standby.signal ]; do
    [[ $name != *.history && ! -e $notes.standby ]] || return 0
    if (( turn++ % 10 == 0 )); then
      is_archived && return 0
      is_disk_short && echo "$name is not in the repository, but this standby has no room to keep it" && return 0
    fi
    sleep 1
  done
  return 1
}

# pgBackRest would replace a history file, and mix the segments of two timelines. So the newest of this server's timelines
# that the repository knows must have the same history there. Comments after the last entry are added later.
check_history() {
  local own=pg_wal/$timeline.history id stored
  [ -e "$own" ] || return 0
  for id in $((16#$timeline)) $(grep -o '^[0-9]*' "$own" | tac); do
    backrest archive-get "$(printf %08X "$id").history" "$notes.history"
    case $? in 0) ;; 1) continue ;; *) return 1 ;; esac
    stored=$(tac "$notes.history" | sed -n '/^[0-9]/,$p' | tac)
    [[ $(<"$own") != "$stored"* ]] || break
    echo '${diverged}' | tee "$notes.diverged" >&2
    return 1
  done
  rm -f "$notes.diverged"
}

# A standby marks a segment once it has its last byte, but replays a switch before it has the padding behind that. If it is
# promoted in between, the segment before the fork is whole and has no mark.
mark_before_forks() {
  local id fork file
  while read -r id fork _; do
    file=$(printf %08X "$id")$(sql "SELECT right(pg_walfile_name('$fork'::pg_lsn - 1), 16)
      WHERE (pg_walfile_name_offset('$fork')).file_offset = 0") || return
    [[ ! -f pg_wal/$file || -e pg_wal/archive_status/$file.done ]] || : >>"pg_wal/archive_status/$file.ready" || return
  done < <(grep -s '^[0-9]' "pg_wal/$timeline.history" | tail -n 10)
}

# Until a replica has this timeline, a successor could choose the same number for another one.
begin_timeline() {
  local position file id
  until position=$(sql 'SELECT pg_current_wal_flush_lsn() WHERE NOT pg_is_in_recovery()') && [ -n "$position" ]; do sleep 1; done
  timeline=$(sql "SELECT left(pg_walfile_name('$position'), 8)") || return
  read_newest || newest=00000001
  until ${isAlone} || [[ $newest = $timeline?* ]] || [ "$(sql "${isReplicated}")" = t ]; do sleep 1; done
  check_history && mark_before_forks || return
  for file in pg_wal/*.history; do
    id=\${file:7:8}
    if [[ $id = "$timeline" || ($id > $newest && $id < $timeline) ]]; then push "$file" || return; fi
  done
  # The first segment has the last commits of the previous primary.
  sql 'SELECT pg_switch_wal()' && note timeline "$timeline"
} >/dev/null

archive() {
  hold && return
  recall timeline || begin_timeline || return
  [[ $name != *.history ]] || return 0
  push "$path" || return
  [[ $name != $timeline* ]] || push_batch
}

# A shutdown waits for this command, and a switchover for the shutdown. After a code above 128 the server does not try again.
set -m
# The answer is repeated, because a read that times out may drop a character.
coproc { archive >&2 && echo 000 || echo 111; read -r; }
set +m
worker=$COPROC_PID
trap 'kill -KILL -- -$worker 2>/dev/null' EXIT
while mapfile -t server <postmaster.pid && [[ \${server[7]} != stopping* ]] && kill -0 "\${server[0]}"; do
  read -r -t 0.05 -N 1 -u "\${COPROC[0]}" digit
  case $?:$digit in
    *:0) exit 0 ;;
    142:) ;;
    *) exit 1 ;;
  esac
done
echo "the server stops, so the next primary archives $name" >&2
exit 143
`;
};
