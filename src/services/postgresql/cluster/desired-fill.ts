/** Replaces a member's data: by pg_rewind, from the repository, or by a copy. An order on disk drives it, and a unit of its own does the work. Pure. */

import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { showProgress } from '../../../lib/quantity.ts';
import { shellWord } from '../../../lib/shell.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Voter } from '../../../model/roles.ts';
import { maxLagSeconds } from '../../../model/verdict.ts';
import type { Want } from '../../../model/want.ts';
import { nameOfVoter } from '../../../protocol/record/digest.ts';
import { activeEpoch } from '../../../protocol/record/epochs.ts';
import { textFile } from '../../common/desired-files.ts';
import { commandOf } from '../../common/desired-unit.ts';
import { doStep, lasting, loadAndStart, stopUnit, waitFor } from '../../common/wants.ts';
import { restoreScriptPath, restoreWants } from '../backup/desired-fill.ts';
import { uniqueOf } from '../desired-data.ts';
import { fillNote } from '../notes.ts';
import type { Input } from '../options.ts';
import type { Binaries } from '../places.ts';
import { account, placesOf } from '../places.ts';
import { olderWalFunction } from '../slots/older-wal-script.ts';
import { candidatesIn, sourceConninfo, whyNoCandidate } from '../standby/link.ts';
import { writeBehindScript } from '../write-behind-script.ts';
import { conninfoOf } from './connection.ts';
import { progressLine } from './fill-output.ts';
import type { Fill, MemberFile } from './observed.ts';
import { keptPrefix, memberPlacesOf, rewindingName } from './places.ts';
import { hasJustCopied } from './rejoin.ts';
import {
  holderReport,
  incarnationOf,
  memberDiskOf,
  memberOf,
  otherWitnesses,
  reportBy,
  witnessesAmongPeers,
} from './reports.ts';
import { rewindFunction } from './rewind-script.ts';
import type { Pass } from './steps.ts';
import { noteStep, untilServer, writeStep } from './steps.ts';
import { unlessStillFunction } from './still-script.ts';

/** The pause after a failed try, ms. */
const retryMs = 5_000;
/** How long a copy may stand still, ms. It begins with a checkpoint on its donor. */
const stillMs = 600_000;

/** So many tries begin with the repository. Each goes on with what the one before has left. */
const repositoryTries = 3;

/** The errors of pg_rewind and libpq for a source that has stopped, or cannot be reached. */
const lostSource =
  'connection to server|server closed the connection|could not (receive|send) data|SSL SYSCALL error|SSL connection has been closed|terminating connection';

/** The errors of a source whose connections are all in use. */
const fullSource = 'remaining connection slots|too many clients';

/** How often a full source is tried for pg_rewind, once a second. A copy then follows, which needs only WAL senders. */
const fullTries = 30;

/** pg_rewind needs a checkpoint on the source's timeline. That takes as long as its buffers are large. */
const untilCheckpointed = `SET statement_timeout = 0;
SELECT 'CHECKPOINT' FROM pg_control_checkpoint() WHERE left(redo_wal_file, 8) <> left(pg_walfile_name(pg_current_wal_lsn()), 8) \\gexec`;

/** Safe to repeat after a kill at any line. Data on which pg_rewind has begun and not ended is useless. */
const fillScript = (input: Input): string => {
  const { order, member, fillError, role, applyDelay } = memberPlacesOf(input);
  return `set -eu
bin=$1 method=$2 source=$3 kept=$4 repository=\${5-} saved=\${6-} first=\${7-} last=\${8-} order=${shellWord(order)}
cd ${shellWord(placesOf(input).folder)}
[ -e "$order" ] || exit 0
rm -f ${role} ${shellWord(applyDelay)}
try() { "$@" 2>${fillError} || { sed -E '\\#${progressLine}#d' ${fillError} >&2; return 1; }; }
finish() { mv "$order" ${shellWord(member)}; sync .; rm -f ${rewindingName} .hostkeel-rewind.conf ${fillError}; exit 0; }
# The server starts on its data again, and gets a new order when a primary answers.
withdraw() { rm -f ${rewindingName}; sync .; rm "$order"; exit 1; }
${rewindFunction(input)}
${olderWalFunction}
${unlessStillFunction(stillMs)}
if [ -n "$saved" ] && [ ! -e "$saved" ] && [ -d data/pg_wal ] && [ ! -e ${rewindingName} ]; then
  ls data/pg_wal | awk -v first="x$first" -v last="x$last" 'length == 24 && "x" $0 >= first && "x" $0 <= last' |
    (umask 077; try tar --create --gzip --file="$saved.part" --directory=data/pg_wal --files-from=-)
  sync "$saved.part"
  mv "$saved.part" "$saved"
  sync .
fi
checkpointed() { printf '%s\\n' ${shellWord(untilCheckpointed)} | try "$bin/psql" -Xwq --set=ON_ERROR_STOP=1 --dbname="$source"; }
refusals=0
while [ "$method" = rewind ] && [ ! -e ${rewindingName} ] && ! checkpointed; do
  grep -Eq '${fullSource}' ${fillError} || withdraw
  refusals=$((refusals + 1))
  sleep 1
  [ "$refusals" -ge ${fullTries} ] || continue
  echo 'the primary has no connection left for pg_rewind, so this server gets a copy' >&2
  touch ${rewindingName}
  sync .
done
if [ "$method" = rewind ] && [ ! -e ${rewindingName} ]; then
  # pg_rewind brings the source's ALTER SYSTEM along.
  cp data/postgresql.auto.conf .hostkeel-auto.conf || : >.hostkeel-auto.conf
  touch ${rewindingName}
  sync .
  ! try rewind || {
    mv .hostkeel-auto.conf data/postgresql.auto.conf
    sync data/postgresql.auto.conf data
    echo 'rewound'
    finish
  }
  # pg_rewind reads the WAL and lists the source's files before it changes anything. A source that was lost by then costs no data.
  ! grep -Eq '${lostSource}' ${fillError} || grep -q 'need to copy' ${fillError} || withdraw
fi
[ -z "$kept" ] || [ -e "$kept" ] || [ ! -e data ] || mv -T data "$kept"
[ ! -e data ] || { rm -rf .hostkeel-copy; mv -T data .hostkeel-copy; }
if [ -z "$repository" ] || ! bash ${restoreScriptPath(input)} "$bin" "$source" "$PWD/.hostkeel-copy" ${fillError}; then
  rm -rf .hostkeel-copy
  try unless_still sh -c ${shellWord(writeBehindScript)} sh . \\
    "$bin/pg_basebackup" --no-password --checkpoint=fast --no-manifest --progress --dbname="$source" --pgdata=.hostkeel-copy
fi
older_wal .hostkeel-copy
mv -T .hostkeel-copy data
sync .
echo 'copied'
finish
`;
};

/** For `agent events`. A member's first data replaces nothing. */
const replacementText = (
  { input, observed }: Pass,
  how: Pick<Fill, 'method' | 'keeps'>,
): string | undefined => {
  if (memberOf(observed)?.phase !== 'member') return undefined;
  return how.method === 'rewind'
    ? `${input.service} is rewound to where the primary's history left its own, or copied anew if pg_rewind fails`
    : `${input.service} is rebuilt: its data is ${how.keeps ? 'moved aside' : 'deleted'}, and copied anew`;
};

export const orderWants = (
  pass: Pass,
  how: Pick<Fill, 'method' | 'keeps' | 'saves'>,
  because: string,
  origin: Pick<MemberFile, 'adopted' | 'copiesSource'> = {},
): readonly Want[] => {
  const { input, facts, observed } = pass;
  const member = memberOf(observed);
  const next: MemberFile = {
    v: 1,
    cluster: input.config.cluster.name,
    incarnation: incarnationOf(facts, observed) ?? '',
    server: uniqueOf(facts, 'fill').toString('hex'),
    phase: 'member',
    ...origin,
    fill: {
      ...how,
      ...(member && hasJustCopied(input, facts, member) && { fromMember: true }),
      of: member?.server ?? '',
      epoch: activeEpoch(facts)?.epoch ?? 0,
      at: Math.floor(facts.at.wall),
    },
  };
  const why = `this server ${how.method === 'rewind' ? 'is rewound' : 'gets a copy'}: ${because}`;
  const { step } = writeStep(pass, memberPlacesOf(input).order, `${JSON.stringify(next)}\n`, why);
  const event = replacementText(pass, how);
  return [
    { kind: 'do', step: { ...step, logged: true, ...(event && { event }) } },
    untilServer(pass, 'its data is replaced', because),
  ];
};

/** The best first: a replica spares the primary the load. Without a primary any witness will do. */
export const donorsOf = (input: Input, facts: BaseFacts): readonly Voter[] => {
  const primary = holderReport(input, facts);
  const witnesses = otherWitnesses(input, facts);
  if (primary?.admitsReplicas !== true) return witnesses;
  const isClose = ({ instance }: Voter) =>
    reportBy(input, facts, instance).delaySeconds === undefined &&
    (reportBy(input, facts, instance).lagSeconds ?? Number.POSITIVE_INFINITY) <= maxLagSeconds;
  return [
    ...witnessesAmongPeers(input, facts).filter(isClose),
    { instance: primary.instance, address: primary.address },
  ];
};

const runWants = ({ stage, input }: Pass, args: readonly string[], because: string): readonly Want[] => {
  const { fillScript: script, fillUnit: unit } = memberPlacesOf(input);
  const text = `[Unit]\nDescription=replace the data of ${input.service}\nStartLimitIntervalSec=0\n\n[Service]\nType=exec\nUser=${account}\nExecStart=:${commandOf(['/bin/sh', script, ...args])}\nSyslogIdentifier=${input.service}\nNoNewPrivileges=yes\n`;
  return [
    lasting(textFile(script, fillScript(input), because)),
    lasting(textFile(`/run/systemd/system/${unit}`, text, because)),
    ...loadAndStart(stage, unit, because),
  ];
};

/** The files are checked again, because the unit may have run since they were read. */
const withdrawWants = (pass: Pass): readonly Want[] => {
  const { order, rewinding } = memberPlacesOf(pass.input);
  const because = 'no primary answers for pg_rewind, so this server keeps its data';
  const argv = ['/bin/sh', '-c', '[ -e "$1" ] || rm -f "$2"', 'withdraw', rewinding, order];

  return [
    doStep(pass.stage, 'withdraw', { kind: 'command.run', argv, user: account, timeoutMs: 10_000, because }),
    untilServer(pass, 'it has started', because),
  ];
};

/** `tries`: how many were begun before this one. */
const noteTry = (
  pass: Pass,
  { server, tries, from }: { server: string; tries: number; from: string },
): Want => {
  const notes = fillNote(pass.input.service).write({
    server,
    tries: tries + 1,
    at: pass.facts.at.wall,
    from,
  });
  return noteStep(pass, notes, `it comes from ${from}`);
};

/** The first data of a physical standby. */
const sourceCopyWants = (
  pass: Pass,
  bin: string,
  { server, tries }: { readonly server: string; readonly tries: number },
  waiting: (because: string) => Want,
): readonly Want[] => {
  const { stage, input, facts, observed } = pass;
  const outside = observed.cluster?.outside;
  const donors = candidatesIn(outside?.servers ?? []);
  const from = donors[tries % donors.length]?.host;
  if (from === undefined)
    return [
      {
        ...waitFor('barrier', 'the source can give a copy', ['the source'], whyNoCandidate(input, outside)),
        due: facts.at.mono + retryMs,
      },
    ];
  const because = `it comes from ${from}`;
  return [
    stopUnit(stage, placesOf(input).unit, 'its data is replaced'),
    noteTry(pass, { server, tries, from }),
    ...runWants(pass, [bin, 'copy', sourceConninfo(input, from), ''], because),
    waiting(because),
  ];
};

/** Carries out the order. Each try takes the next donor. */
export const fillWants = (
  pass: Pass,
  { bin }: Binaries,
  { server, fill, copiesSource }: MemberFile,
): readonly Want[] => {
  const { stage, input, facts, observed } = pass;
  const { unit } = placesOf(input);
  const { fillUnit } = memberPlacesOf(input);
  const noted = fillNote(input.service).read(facts.state);
  const last = noted.server === server ? noted : undefined;
  const tries = last?.tries ?? 0;
  const sinceMs = Math.abs(facts.at.wall - (last?.at ?? 0));
  const { fillError: error, copied, isRewinding } = memberDiskOf(observed) ?? {};
  const waiting = (because: string): Want => ({
    ...waitFor('barrier', 'this server has the data', [fillUnit], because),
    due: facts.at.mono + Math.min(retryMs, last ? 300 + sinceMs / 10 : 300),
  });
  if (observed.cluster?.isFilling)
    return [waiting(`it comes from ${last?.from}${copied ? `: ${showProgress(copied, sinceMs)}` : ''}`)];
  if (sinceMs < retryMs * Math.min(tries, 12))
    return [waiting(`the last try has ended: ${error || `see journalctl -u ${fillUnit}`}`)];
  if (copiesSource) return sourceCopyWants(pass, bin, { server, tries }, waiting);
  const donors = donorsOf(input, facts);
  const primary = holderReport(input, facts);
  // Until pg_rewind has begun the data is whole, whatever has ended the tries before.
  const rewinds = fill?.method === 'rewind' && !isRewinding;
  if (rewinds && primary?.admitsReplicas !== true) return withdrawWants(pass);
  const from = rewinds ? primary : donors[tries % donors.length];
  if (from === undefined)
    return [
      waitFor(
        'barrier',
        'a server can give a copy',
        ['the primary', 'its replicas'],
        'none with the data answers',
      ),
    ];
  // Data that is kept cannot be built on, and a member's copy needs less replay.
  const mayRestore = !fill?.keeps && !fill?.fromMember && tries < repositoryTries;
  const restoring = mayRestore ? restoreWants(input, facts) : [];
  const copy = `${restoring.length > 0 ? 'the repository, or else ' : ''}${nameOfVoter(from)}`;
  const origin = rewinds ? `${nameOfVoter(from)}, by pg_rewind or else by a copy` : copy;
  const because = `it comes from ${origin}`;
  const kept = fill?.keeps
    ? `${keptPrefix}${new Date(fill.at).toISOString().slice(0, 19).replaceAll(/\W/g, '')}`
    : '';
  return [
    ...(lastKnown(observed.unit)?.value.load === 'not-found'
      ? []
      : [stopUnit(stage, unit, 'its data is replaced')]),
    ...restoring,
    noteTry(pass, { server, tries, from: origin }),
    ...runWants(
      pass,
      [
        bin,
        rewinds ? 'rewind' : 'copy',
        `${conninfoOf(input, facts, observed, from.address)} dbname=postgres`,
        kept,
        restoring.length > 0 ? 'repository' : '',
        ...(fill?.saves ? [fill.saves.file, fill.saves.first, fill.saves.last] : []),
      ],
      because,
    ),
    waiting(because),
  ];
};
