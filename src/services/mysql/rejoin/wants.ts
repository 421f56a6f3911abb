/** The wants of an old primary or a read replica that repairs itself, until the daemon orders its rebuild. Pure. */

import { stateDirectory } from '../../../model/places.ts';
import type { DesiredStage, RefuseWant, Want } from '../../../model/want.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { note, waitFor } from '../desired/steps.ts';
import { type Selection, selectErrant } from '../gtid/select.ts';
import type { RoleContext } from '../replication/desired/context.ts';
import { findingNote, findingWants } from './finding.ts';
import { savedFile, savedNote, saveEffect, saveFailure } from './repair.ts';
import { type Returned, returnedOf, wasPrimary } from './returned.ts';

/** Outside the data directory, and never cleaned up by the agent. */
const savedDirectory = `${stateDirectory}/unacknowledged`;

const savedPath = (service: string, epoch: number, server: string): string =>
  `${savedDirectory}/${service}-epoch-${epoch}-${server}.sql`;

/**
 * The transactions are at the end of what may be days of logs, so the newest log is read first, then two, then four. Both
 * programs can end well although a log is missing: only the count shows that the file is complete.
 * The run of an agent that was killed may still be going, so each run writes a file of its own.
 *
 * The logs are read as the server's user, who chooses their names and may replace them with links. The path of a
 * data directory has no space.
 */
const script = `set -eu
umask 077
file=$1 logs="$2/binlog.*[0-9]" count=$3 begins=$4 user=$5
shift 5
set -- setpriv --reuid="$user" --regid="$(id -g "$user")" --init-groups -- "$@"
directory=$(dirname "$file")
mkdir -p "$directory"
rm -f "$file".part*
part=$(mktemp "$file.partXXXXXX")
trap 'rm -f "$part"' EXIT
n=1
while :; do
  if said=$("$@" $(ls $logs | tail -n $n) 2>&1 >"$part"); then
    found=$(grep -acE -- "$begins" "$part" || true)
    if [ "$found" -ge "$count" ]; then break; fi
    said="the binary logs hold only $found of $count transactions"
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
  ...argv,
];

/** A binary log of 1 GiB is read in well under a minute. */
const saveMs = 300_000;

const saveWants = (context: RoleContext, returned: Returned): readonly Want[] => {
  const { stage, input, dialect, present } = context;
  const { errant = [], primaryHas = '', unacknowledged, held } = returned;
  if (!unacknowledged || errant.length === 0 || savedFile(context) !== undefined) return [];
  const [{ server }, { executed }] = [present.marker, present.server];
  const file = savedPath(input.service, held.epoch, server);
  const selection = selectErrant(dialect.name, errant, executed, primaryHas);
  const notes = {
    ...savedNote(input.service).write({ server, executed, file }),
    ...(wasPrimary(context, returned) && findingNote(context, returned, errant, file)),
  };
  const because = `transactions that no replica has acknowledged are saved in ${file}`;
  return [
    {
      kind: 'do',
      step: {
        id: `${stage}/command.run/save`,
        kind: 'command.run',
        argv: saveCommand(file, input.options.datadir, selection),
        shown: selection.argv[0] ?? '',
        timeoutMs: saveMs,
        effect: saveEffect(context, returned),
        because,
      },
    },
    note(stage, 'saved', { notes }, because),
  ];
};

/** A stage of its own, so that a failure is retried while the role stage reports it to the operator. */
export const repairStages = (context: RoleContext): readonly DesiredStage[] => {
  const { service } = context.input;
  const name = `${service}/rejoin`;
  const returned = returnedOf(context);
  const own = { ...context, stage: name };
  if (returned === undefined) return [];
  const isFormer = wasPrimary(context, returned);
  const wants = [...(isFormer ? findingWants(own, returned) : []), ...saveWants(own, returned)];
  const because = isFormer ? 'this server was the primary' : 'this read replica is ahead of the new primary';
  return wants.length === 0 ? [] : [sideStage({ service, name, timeoutMs: 10_000, because }, wants)];
};

/** What an errant server does: it waits if it repairs itself. `refusal`: what the operator sees otherwise. */
export const repairWant = (context: RoleContext, refusal: RefuseWant): Want => {
  const returned = returnedOf(context);
  if (returned?.unacknowledged !== true) return refusal;
  const cannot = (why: string): Want => ({ ...refusal, because: `${refusal.because}; ${why}` });
  const wait = (until: string, because: string): Want => waitFor('barrier', until, ['this host'], because);
  const { errant, held } = returned;
  if (errant === undefined)
    return waitFor('barrier', 'the primary is writable', ['its agent'], 'this server may repair itself');
  const names = errant.map(({ name }) => name).join(', ');
  const origin = wasPrimary(context, returned)
    ? `its epoch ${held.epoch} as the primary`
    : `the primary of epoch ${held.epoch}`;
  const what = `no replica has acknowledged ${names}, from ${origin}`;
  const file = savedFile(context);
  if (file === undefined) {
    const failure = saveFailure(context, returned);
    return failure === undefined
      ? wait('its errant transactions are saved', what)
      : cannot(`no replica has acknowledged them, but they could not be saved: ${failure}`);
  }
  const { rebuild: order } = context.facts;
  const { reasons = [], lasting = false } = (order?.kind === 'look' ? order.hindered : undefined) ?? {};
  const why = reasons.map(({ because }) => `; ${because}`).join('');
  if (!lasting)
    return wait('the server is rebuilt automatically', `${what}; they are saved in ${file}${why}`);
  return {
    ...refusal,
    because: `${refusal.because}; they are saved in ${file}, but it cannot rebuild itself${why}`,
    remedy: reasons.map(({ remedy }) => remedy).join('; '),
  };
};
