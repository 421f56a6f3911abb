/** Compares an old primary's transactions with its successor's, and saves those that no replica has acknowledged. Pure. */

import type { Facts } from '../../../model/facts.ts';
import { stateDirectory } from '../../../model/places.ts';
import type { RoleRecord } from '../../../model/roles.ts';
import type { EffectRef } from '../../../model/state.ts';
import type { DoWant } from '../../../model/want.ts';
import type { Succession } from '../../../protocol/record/handovers.ts';
import { executedForRepair, peerOf } from '../../../protocol/terms/voters.ts';
import type { Marker } from '../datadir/marker.ts';
import type { Dialect } from '../dialect/dialect.ts';
import type { Selection } from '../gtid/select.ts';
import { gtidsOf } from '../replication/durability.ts';
import { type Errant, errantApart, serverIdsOf } from '../replication/errant.ts';
import { standInOf } from './stand-in.ts';

/** What the current primary had executed once it was writable, or else its stand-in. Undefined while no agent reports it. */
export const primaryGtidsOf = (
  service: string,
  facts: Facts,
  dialect: Dialect,
  { next, later }: Succession,
): string | undefined => {
  const top = later.at(-1) ?? next;
  const standIns = standInOf(service, facts)?.executed;
  return (
    executedForRepair(peerOf(facts, top.holder.instance), service, top) ??
    (standIns !== undefined && gtidsOf(dialect).contains(standIns, top.baseGtid) ? standIns : undefined)
  );
};

/**
 * What `executed` has beyond the current primary. `isOwn`: all of it originated on the old primary, and the current one has not lost
 * data since its proof, for instance to a restored volume.
 */
export const beyondSuccessor = (
  dialect: Dialect,
  record: RoleRecord,
  { held, next }: Succession,
  executed: string,
  primaryHas: string,
): { readonly errant: readonly Errant[] | undefined; readonly isOwn: boolean } => {
  const { server } = held.holder;
  const errant = errantApart(dialect, executed, primaryHas);
  const hasBases = [held, next].every(({ baseGtid }) => gtidsOf(dialect).contains(primaryHas, baseGtid));
  const isMade = ({ gtid }: Errant): boolean => dialect.madeBy(gtid, server, serverIdsOf(record, server));
  return { errant, isOwn: hasBases && errant?.every(isMade) === true };
};

export const saveEffect = (
  { incarnation }: Pick<Marker, 'incarnation'>,
  { next, later }: Succession,
): EffectRef => ({
  incarnation,
  epoch: (later.at(-1) ?? next).epoch,
  name: 'save unacknowledged transactions',
});

/** Outside the data directory, and never cleaned up by the agent. */
export const savedDirectory = `${stateDirectory}/unacknowledged`;

export const savedPath = (service: string, epoch: number, server: string): string =>
  `${savedDirectory}/${service}-epoch-${epoch}-${server}.sql`;

/**
 * The transactions are at the end of what may be days of logs, so the newest log is read first, then two, then four. Both
 * programs can end well although a log is missing: only the count shows that the file is complete.
 * The run of an agent that was killed may still be going, so each run writes a file of its own.
 *
 * The logs are read as the server's user, who chooses their names and may replace them with links. The path of a
 * data directory has no space.
 *
 * One transaction may have any size, so a reader is killed only once it has read and written nothing for `still` seconds.
 */
const script = `set -eu
umask 077
file=$1 logs="$2/binlog.*[0-9]" count=$3 begins=$4 user=$5 still=$6
shift 6
set -- setpriv --reuid="$user" --regid="$(id -g "$user")" --init-groups -- "$@"
directory=$(dirname "$file")
mkdir -p "$directory"
rm -f "$file".part*
part=$(mktemp "$file.partXXXXXX")
trap 'rm -f "$part"' EXIT
watch() {
  before= idle=0
  while now=$(cat "/proc/$1/io"); do
    [ "$now" = "$before" ] || idle=0
    [ $idle -lt "$still" ] || kill -KILL "$1"
    before=$now idle=$((idle + 1))
    sleep 1
  done
}
watched() {
  "$@" &
  reader=$!
  watch $reader >/dev/null 2>&1 &
  wait $reader
}
n=1
while :; do
  if said=$(watched "$@" $(ls $logs | tail -n $n) 2>&1 >"$part"); then
    found=$(grep -acE -- "$begins" "$part" || true)
    if [ "$found" -ge "$count" ]; then break; fi
    said="the binary logs hold only $found of $count transactions"
  elif [ $? -eq 137 ]; then
    echo "the reader of the binary logs was killed: it made no progress for $still s, or ran out of memory" >&2
    exit 1
  fi
  [ $n -lt $(ls $logs | wc -l) ] || { echo "$said" >&2; exit 1; }
  n=$((n * 2))
done
sync "$part"
mv -f "$part" "$file"
sync "$directory" "$directory/.."
echo "$found in $file"`;

/** The command that saves the errant transactions as text. It either leaves the complete file on disk or fails. */
export const saveCommand = (
  file: string,
  datadir: string,
  { argv, count, begins }: Selection,
  user = 'mysql',
  stillSeconds = 300,
): readonly string[] => [
  '/bin/sh',
  '-c',
  script,
  'save',
  file,
  datadir,
  String(count),
  begins,
  user,
  String(stillSeconds),
  ...argv,
];

/** The longest that any command may run. */
const saveMs = 86_400_000;

export const saveWant = (
  stage: string,
  file: string,
  datadir: string,
  selection: Selection,
  effect: EffectRef,
): DoWant => ({
  kind: 'do',
  step: {
    id: `${stage}/command.run/save`,
    kind: 'command.run',
    argv: saveCommand(file, datadir, selection),
    shown: selection.argv[0] ?? '',
    timeoutMs: saveMs,
    effect,
    because: `transactions that no replica has acknowledged are saved in ${file}`,
  },
});
