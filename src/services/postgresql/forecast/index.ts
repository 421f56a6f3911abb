/** Adds the checks that forecast a stop to the profile of a PostgreSQL server, single or in a cluster. */
import type { Profile } from '../../../engine/profile/profile.ts';
import { databasesOf } from '../../common/declared/options.ts';
import { checkWithForecasts, type Forecaster, forecastMs } from '../../common/forecast/check.ts';
import { limits } from '../../common/forecast/limits.ts';
import { Survey } from '../../common/forecast/survey.ts';
import { sequencesVerdict } from '../../common/forecast/verdicts.ts';
import { withinAfterStartup } from '../../common/observe.ts';
import { perServer } from '../../common/per-server.ts';
import { memberPlacesOf } from '../cluster/places.ts';
import { databaseOf, type PostgresqlOptions } from '../options.ts';
import { socketOf } from '../places.ts';
import { readOutlook } from './observe.ts';
import { readSequences } from './sequences.ts';
import { outlookVerdicts } from './verdicts.ts';

const surveyOf = perServer(() => new Survey());

const forecaster: Forecaster<PostgresqlOptions> = {
  verdicts: async (input, { sql }, ctx) => {
    const { service, options } = input;
    const socket = socketOf(input);
    const target = options.replication ? memberPlacesOf(input).target : { socket };
    const outlook = await readOutlook(sql, target, limits, withinAfterStartup(ctx, forecastMs));
    const configured = [databaseOf(input), ...databasesOf(options).map(({ name }) => name)];
    const verdicts = outlookVerdicts({ service, configured }, outlook, limits);
    if (!outlook.isWritable) return verdicts;
    const counters = await surveyOf(sql, socket).fullest(
      (slice, own) => readSequences(sql, { service, socket }, slice, own),
      ctx,
    );
    return [...verdicts, sequencesVerdict(counters, limits)];
  },
};

export const withPostgresqlForecasts = <Observed>(
  server: Profile<PostgresqlOptions, Observed>,
): Profile<PostgresqlOptions, Observed> => ({
  ...server,
  check: checkWithForecasts(server.check, forecaster),
});
