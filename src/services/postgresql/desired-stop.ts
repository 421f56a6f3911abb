/** Lets a shutdown under systemd take as long as its checkpoint. A kill would empty the unlogged tables, and cost a crash recovery. Pure. */

import { shellWord } from '../../lib/shell.ts';
import type { FileWant } from '../../model/want.ts';
import { textFile } from '../common/desired-files.ts';
import { leaveBeforeStop } from '../common/replication/planned-stop.ts';
import { lasting } from '../common/wants.ts';
import { controlScript } from './cluster/shutdown.ts';
import type { Input } from './options.ts';
import { placesOf } from './places.ts';

/** How long a shutdown may stand still before it is killed, ms. A logical consumer that reads nothing would hold it for ever. */
export const stopPatienceMs = 90_000;

/**
 * A checkpoint advances while it writes, or sleeps in fsync. A kill would not end that sleep either. The children of a hung
 * postmaster go on writing, so they count only once it says that it stops.
 */
const scriptOf = (data: string): string => `[ -n "$MAINPID" ] && kill -s INT "$MAINPID" || exit 0
clock() { IFS=. read -r now _ </proc/uptime; }
clock
looked=$now moved=$now before=
while [ -e "/proc/$MAINPID" ]; do
  sleep 0.02
  clock
  [ "$now" != "$looked" ] || continue
  looked=$now written=
  ! grep -qs ^stopping ${shellWord(`${data}/postmaster.pid`)} || for status in $(grep -ls "^PPid:[[:space:]]*$MAINPID$" /proc/[0-9]*/status); do
    ! grep -qs '^State:[[:space:]]*D' "$status" || moved=$now
    written="$written $(grep -s ^wchar "$(dirname "$status")/io")"
  done
  [ "$written" = "$before" ] || moved=$now before=$written
  [ $((now - moved)) -ge ${stopPatienceMs / 1_000} ] || continue
  echo 'the shutdown has stood still for ${stopPatienceMs / 1_000} s, so the server is killed' >&2
  kill -s KILL "$MAINPID"
  break
done
`;

export const stopDropInOf = (input: Input): string =>
  `/etc/systemd/system/${placesOf(input).unit}.d/hostkeel-stop.conf`;

/** systemd lets any other delay end up to 250 ms late, while clients wait. The unit's own script still delays repeated restarts. */
const restartAtOnce = 'RestartSec=0\n';

/** These files are not in the unit's fingerprint: systemd applies them to a running server. */
export const stopFiles = (input: Input, bin: string): readonly FileWant[] => {
  if (input.config.foreground !== undefined) return [];
  const path = `${placesOf(input).settings}/stop.sh`;
  const because = 'a shutdown may take as long as it advances';
  const { replication } = input.options;
  const afterwards = `${placesOf(input).settings}/stopped.sh`;
  const asMember = replication
    ? `${leaveBeforeStop}ExecStopPost=-/bin/sh ${afterwards}\n${restartAtOnce}`
    : '';
  return [
    ...(replication
      ? [textFile(afterwards, controlScript(input, bin), 'a successor needs the last position')]
      : []),
    textFile(path, scriptOf(placesOf(input).data), because),
    textFile(
      stopDropInOf(input),
      `[Service]\n${asMember}ExecStop=-/bin/sh ${path}\nTimeoutStopSec=infinity\n`,
      because,
    ),
  ].map(lasting);
};
