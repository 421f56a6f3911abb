/** Creates the view of pg_stat_statements in the database postgres, for the option `statistics`. Pure. */

import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import type { DesiredStage, Want } from '../../model/want.ts';
import { stagesFor } from '../common/desired-stage.ts';
import { note } from '../common/desired-steps.ts';
import { refuse } from '../common/wants.ts';
import { statisticsNote } from './notes.ts';
import { markerOf, type Observed } from './observed.ts';
import type { Input } from './options.ts';
import { statisticsLibrary, wantsStatistics } from './statistics.ts';
import { superuserSql } from './steps.ts';

/** If a failover loses this commit, the successor repeats it. */
const statements = [
  'SET synchronous_commit = local',
  `CREATE EXTENSION IF NOT EXISTS ${statisticsLibrary} SCHEMA public`,
];

/** Stage `<service>/statistics`, for a server that takes writes. It runs once for each start, since a restore may go back to before it. */
export const statisticsStages = (
  input: Input,
  { state }: Facts,
  { disk, unit, binaries }: Observed,
): readonly DesiredStage[] => {
  const { service, options } = input;
  const name = `${service}/statistics`;
  const stage = (...wants: readonly Want[]) => stagesFor(service, name, wants);
  const marker = markerOf({ disk });
  if (marker === undefined || binaries === undefined || !wantsStatistics(input, marker)) return [];
  if (binaries.lacksStatistics) {
    const remedy = `add postgresql${binaries.major}-contrib to services.${service}.options.packages`;
    return options.statistics ? stage(refuse(`${statisticsLibrary} is not installed`, remedy)) : [];
  }
  const noted = statisticsNote(service);
  const startedAt = lastKnown(unit)?.value.startedAt ?? 0;
  if (noted.read(state).startedAt === startedAt) return [];
  const because = 'agent queries reads its view';
  return stage(superuserSql(input, name, 'extension', statements, { because }), {
    kind: 'do',
    step: note(name, noted.write({ startedAt }), because),
  });
};
