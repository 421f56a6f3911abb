/** The delayed replica: its setting, the WAL that it must not replay after a failover, and the primary's heartbeat for it. Pure. */

import { segmentName } from '../../../lib/postgresql-wal.ts';
import { field } from '../../../model/fields.ts';
import { declareNote } from '../../../model/note.ts';
import type { DesiredStage, FileWant, Want } from '../../../model/want.ts';
import { isMoving } from '../../../protocol/succession/election/outage.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { configuredDelay } from '../../common/replication/delay.ts';
import { choiceWants, wantedDelay } from '../../common/replication/delay-choice.ts';
import { command } from '../../common/replication/steps.ts';
import { stopUnit } from '../../common/wants.ts';
import type { Input } from '../options.ts';
import { account, placesOf } from '../places.ts';
import { line } from '../settings.ts';
import { memberPlacesOf } from './places.ts';
import { showLsn, spansOf } from './position.ts';
import type { Context, Present } from './present.ts';
import { wasHandedOver } from './rejoin.ts';
import type { HolderReport } from './reports.ts';
import { reportBy } from './reports.ts';
import { noteStep, removeStep, sqlStep, untilServer, writeStep } from './steps.ts';

/** For the cluster's settings. A reload applies this line, so it is no part of what a restart depends on. */
export const withApplyDelay = (input: Input, file: FileWant): FileWant => {
  const { config, applyDelay } = memberPlacesOf(input);
  return file.path === config && configuredDelay(input) > 0
    ? { ...file, content: [...file.content, `${line('include_if_exists', applyDelay)}\n`] }
    : file;
};

const disconnect =
  "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type = 'client backend' AND client_addr IS NOT NULL";

/** Takes the role of the delayed replica, or gives it up. */
export const delayWants = (context: Context): readonly Want[] => {
  const { input, server, role } = context;
  const { applyDelay } = memberPlacesOf(input);
  const inForce = server.delaySeconds;
  // The settings of the role undo that first.
  if (server.overridden.includes('recovery_min_apply_delay')) return [];
  const isCaughtUp = server.lagSeconds === 0 && role.durability?.report.witness !== undefined;
  const follower = { ...context, self: role.self, inForce, isCaughtUp };
  const choice = choiceWants(follower);
  const wanted = wantedDelay(follower);
  const because = wanted ? `it stays ${wanted} s behind` : 'it has no delay';
  const setting = wanted
    ? writeStep(context, applyDelay, `${line('recovery_min_apply_delay', `${wanted}s`)}\n`, because)
    : removeStep(context, applyDelay, because);
  if (wanted === undefined || wanted === (inForce ?? 0))
    return choice.length === 0 ? [] : [setting, ...choice];
  const statements = [...(inForce === undefined ? [disconnect] : []), 'SELECT pg_reload_conf()'];
  return [
    ...choice,
    setting,
    sqlStep(context, 'delay', statements, because),
    untilServer(context, 'it has loaded its delay', because),
  ];
};

/** Arguments: the programs, the data, the fork as a number, its segment, and a segment's size. It leaves data that has replayed beyond the fork. */
const trimScript = `set -eu
bin=$1 fork=$3 segment=$4 size=$5
cd "$2"
[ ! -e postmaster.pid ]
replayed=$(LC_ALL=C "$bin/pg_controldata" . | sed -n 's/^Minimum recovery ending location: *//p')
(((0x\${replayed%/*} << 32) + 0x\${replayed#*/} <= fork)) || exit 0
cd pg_wal
dd if=/dev/zero of="$segment" bs=1M seek=$((fork % size)) count=$((size - fork % size)) iflag=count_bytes oflag=seek_bytes conv=notrunc,fsync status=none
for name in "\${segment:0:8}"????????????????; do
  [[ $name < $segment ]] || rm -f "archive_status/$name".*
  [[ ! $name > $segment ]] || rm "$name"
done
sync .`;

/** Drops the received WAL that the new primary lacks. Its replay would call for a rewind, which ends the delay. */
export const trimWants = (context: Context, primary: HolderReport): readonly Want[] => {
  const { stage, input, facts, observed, member, server } = context;
  const { timeline, segmentBytes, received = 0n } = server;
  const { unit, data } = placesOf(input);
  const fork = spansOf(primary.executed)
    ?.slice(0, -1)
    .find((span) => span.timeline === timeline)?.end;
  if (fork === undefined || received <= fork || observed.binaries === undefined) return [];
  if ((server.streams && server.later.length > 0) || !wasHandedOver(input, facts, member)) return [];
  const because = `it has received WAL beyond ${showLsn(fork)}, which no voter has acknowledged`;
  const args = [observed.binaries.bin, data, fork, segmentName(timeline, fork, segmentBytes), segmentBytes];
  return [
    stopUnit(stage, unit, because),
    command(stage, 'trim', ['/bin/bash', '-c', trimScript, 'trim', ...args.map(String)], because, account),
    untilServer(context, 'it has restarted', because),
  ];
};

export const heartbeatNote = declareNote(
  '<service>.heartbeat',
  "The primary's last commit for the delayed replica",
  { at: field.number('when, Unix ms') },
);

/** The least time between two heartbeats, ms. */
const leastMs = 10_000;

/**
 * Only commits are delayed. On a quiet cluster, a DROP TABLE would lock its table on the delayed replica at once, and nobody could
 * save it. So the primary commits ten times within the delay, and whenever that replica has no commit to wait at.
 */
export const heartbeatStages = (present: Present): readonly DesiredStage[] => {
  const { input, facts, server } = present;
  const { service } = input;
  const noted = heartbeatNote(input.service);
  if (server.readOnly || configuredDelay(input) === 0 || isMoving(facts)) return [];
  const delayed = facts.peers
    .map(({ instance }) => reportBy(input, facts, instance))
    .find(({ delaySeconds }) => delaySeconds !== undefined);
  const everyMs = Math.max(leastMs, delayed?.lagSeconds === 0 ? 0 : (configuredDelay(input) * 1_000) / 10);
  if (Math.abs(facts.at.wall - (noted.read(facts.state).at ?? 0)) < everyMs) return [];
  const pass = { ...present, stage: `${service}/heartbeat` };
  const because = 'the delayed replica waits only at commits';
  return [
    sideStage({ service, name: pass.stage, timeoutMs: 60_000, because }, [
      sqlStep(pass, 'commit', ['SET synchronous_commit = local', 'SELECT pg_current_xact_id()'], because),
      noteStep(pass, noted.write({ at: facts.at.wall }), because),
    ]),
  ];
};
