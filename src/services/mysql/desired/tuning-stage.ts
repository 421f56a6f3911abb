/** Keeps in the marker what the options `tuning` and `statistics` depend on, so that the settings are known without the record or a server. Pure. */

import type { Facts } from '../../../model/facts.ts';
import { databaseFactsOf } from '../../../model/formed.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { DesiredStage } from '../../../model/want.ts';
import { originOf } from '../../../protocol/terms/origin.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { lacksPlugins } from '../change-over.ts';
import { encodeMarker, type Marker, names } from '../datadir/marker.ts';
import { parseBinlogState } from '../gtid/mariadb-state.ts';
import { markerOf, type Observed, type ServerState } from '../observed.ts';
import type { Input } from '../options.ts';
import { isTuned } from '../settings/tuning.ts';
import { write } from './steps.ts';

/** It only adds fields, so a reading that fails takes nothing back. An adopted server may have been tuned in its own option files. */
export const withTuning = (marker: Marker, input: Input, { roles }: Facts, server: ServerState): Marker => {
  const record = lastKnown(roles)?.value;
  const origin = originOf(record);
  const formed = databaseFactsOf(origin?.adopted ? undefined : origin?.defaults);
  const next: Marker = {
    ...marker,
    ...(formed.isTuned && { tuned: true }),
    ...(formed.countsStatements && marker.dialect === 'mariadb' && { statistics: true }),
    ...(lacksPlugins(input, record, server) && { lackedPlugins: true }),
  };
  const writers = [...(parseBinlogState(server.executed)?.keys() ?? [])];
  return isTuned(input.options, next) && writers.some((key) => !key.startsWith('0-'))
    ? { ...next, otherDomains: true }
    : next;
};

/** Stage `<service>/tuning`, for what changes after the server got its role. The role's stage no longer writes the marker then. */
export const tuningStages = (input: Input, facts: Facts, observed: Observed): readonly DesiredStage[] => {
  const { server } = observed;
  const marker = markerOf(observed);
  if (server.kind === 'unknown' || !marker?.decided || marker.serverId !== server.value.serverId) return [];
  const text = encodeMarker(withTuning(marker, input, facts, server.value));
  if (text === encodeMarker(marker)) return [];
  const { service, options } = input;
  const name = `${service}/tuning`;
  const want = write(
    name,
    `${options.datadir}/${names.marker}`,
    'root',
    text,
    "the server's settings depend on it",
  );
  return [sideStage({ service, name, timeoutMs: 10_000 }, [want])];
};
