/**
 * Ends a server that was told to stop during its start, and then stands still. MariaDB can hang for good in that case, and its unit
 * has no time limit. systemd skips ExecStop= for a start that has not ended, so a transient unit watches each start. Pure.
 */

/** A kill costs such a server only another crash recovery, s. */
const patienceSeconds = 30;

/** Its argument is the server's unit. A thread that sleeps in a sync counts as progress. */
export const startWatchScript = `# Written by hostkeel.
still=0 before=
while sleep 1; do
  case $(systemctl show --value --property=SubState "$1") in
    start*) continue ;;
    stop-sigterm) ;;
    *) exit 0 ;;
  esac
  pid=$(systemctl show --value --property=MainPID "$1")
  moved=$(grep -s _bytes "/proc/$pid/io")
  if [ "$moved" != "$before" ] || grep -qs '^State:[[:space:]]*D' "/proc/$pid"/task/*/status; then still=0; fi
  before=$moved still=$((still + 1))
  [ "$still" -gt ${patienceSeconds} ] || continue
  echo "$1 was stopped during its start, and has stood still for ${patienceSeconds} s, so it is killed" >&2
  exec systemctl kill --signal=KILL "$1"
done
`;

/** The [Service] line that runs the script at `path`. Without default dependencies, it goes on during a shutdown. */
export const startWatchLine = (path: string): string =>
  `ExecStartPre=-+/usr/bin/systemd-run --quiet --collect --no-block --unit=hostkeel-watch-start-\${INVOCATION_ID} --property=DefaultDependencies=no /bin/sh ${path} %n\n`;
