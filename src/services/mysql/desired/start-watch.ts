/**
 * Kills a server that was told to stop during its start, and does not end. MariaDB can hang for good in that case, and its unit
 * has no time limit. systemd skips ExecStop= for a start that has not ended, so a transient unit watches each start. Pure.
 */

/** Such a server has served no client, so a kill costs it only a crash recovery, s. */
const patienceSeconds = 30;

/** Its argument is the server's unit. */
export const startWatchScript = `# Written by hostkeel.
waited=0
while [ "$waited" -lt ${patienceSeconds} ]; do
  sleep 1
  case $(systemctl show --value --property=SubState "$1") in
    start*) waited=0 ;;
    stop-sigterm) waited=$((waited + 1)) ;;
    *) exit 0 ;;
  esac
done
echo "$1 was stopped during its start, and has not ended within ${patienceSeconds} s, so it is killed" >&2
exec systemctl kill --signal=KILL "$1"
`;

/** The [Service] line that runs the script at `path`. Without default dependencies, it goes on during a shutdown. */
export const startWatchLine = (path: string): string =>
  `ExecStartPre=-+/usr/bin/systemd-run --quiet --collect --no-block --unit=hostkeel-watch-start-\${INVOCATION_ID} --property=DefaultDependencies=no /bin/sh ${path} %n\n`;
