/**
 * Stage `<service>/log-size`: keeps the newest binary log short. A new primary reads it from its beginning for each replica that
 * connects, and commits wait meanwhile. MariaDB 10.11 sends no heartbeat during that search, so a replica gives up after 4 s, and the
 * search begins again. Pure.
 */
import type { Facts } from '../../../../model/facts.ts';
import { field } from '../../../../model/fields.ts';
import { declareNote } from '../../../../model/note.ts';
import { lastKnown } from '../../../../model/reading.ts';
import type { DesiredStage, Want } from '../../../../model/want.ts';
import { sideStage } from '../../../common/desired-stage.ts';
import { mib } from '../../../common/options.ts';
import { inquiriesIn } from '../../../common/replication/switchover.ts';
import { note, sql } from '../../desired/steps.ts';
import { markerOf, type Observed, type ServerState } from '../../observed.ts';
import type { Input } from '../../options.ts';
import { settingFor } from '../../settings/option-file.ts';

/** A gp3 volume reads the wanted size in half a second. */
const logBytes = { default: 1_024 * mib, wanted: 64 * mib };

export const rotatedNote = declareNote(
  '<service>.rotated',
  'The target of a switchover has begun a new binary log',
  { id: field.text('of the inquiry before that switchover') },
);

/** At run time, because a line in the option file would restart the servers of every existing cluster. */
const limitWants = (stage: string, { options }: Input, { maxLogBytes }: ServerState): readonly Want[] => {
  if (maxLogBytes !== logBytes.default || settingFor('max_binlog_size', options.settings) !== undefined)
    return [];
  const because = 'after a failover, commits wait while replicas search the newest binary log';
  return [
    sql(stage, 'limit', options.socket, [[`SET GLOBAL max_binlog_size = ${logBytes.wanted}`]], because),
  ];
};

/** Tried once, while the clients still write. */
const rotationWants = (stage: string, { service, options }: Input, facts: Facts): readonly Want[] => {
  const self = lastKnown(facts.identity)?.value.instance;
  const { id } = inquiriesIn(facts).find(({ to, imminent }) => to === self && imminent) ?? {};
  if (id === undefined || rotatedNote(service).read(facts.state).id === id) return [];
  const because = 'after the switchover, replicas search the newest binary log';
  const rotation = {
    target: { socket: options.socket },
    statements: [['FLUSH LOCAL BINARY LOGS']],
    attemptMs: 500,
  };
  return [
    note(stage, 'rotated', { notes: rotatedNote(service).write({ id }) }, because),
    { kind: 'do', step: { id: `${stage}/sql.run/rotate`, kind: 'sql.run', ...rotation, because } },
  ];
};

export const logSizeStages = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const { service } = input;
  const { server } = observed;
  // Any other server is about to restart.
  if (
    server.kind === 'unknown' ||
    !server.value.networking ||
    markerOf(observed)?.serverId !== server.value.serverId
  )
    return [];
  const name = `${service}/log-size`;
  const wants = [...limitWants(name, input, server.value), ...rotationWants(name, input, facts)];
  return wants.length === 0 ? [] : [sideStage({ service, name, timeoutMs: 10_000 }, wants)];
};
