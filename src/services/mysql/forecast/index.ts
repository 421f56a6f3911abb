/** Adds the checks that forecast a stop to the profile of MariaDB and MySQL, and the large transactions to a switchover's plan. */
import type { BaseFacts, Profile } from '../../../engine/profile/profile.ts';
import { lastKnown } from '../../../model/reading.ts';
import { rollbacksReport } from '../../../operations/switchover/blockers.ts';
import { checkWithForecasts, type Forecaster, forecastMs } from '../../common/forecast/check.ts';
import { limits } from '../../common/forecast/limits.ts';
import { Survey } from '../../common/forecast/survey.ts';
import { sequencesVerdict } from '../../common/forecast/verdicts.ts';
import { withinAfterStartup } from '../../common/observe.ts';
import { perServer } from '../../common/per-server.ts';
import type { MysqlOptions } from '../options.ts';
import { readCounters } from './counters.ts';
import { type LargeTransaction, readLargeTransactions, readOutlook } from './observe.ts';
import { outlookVerdicts } from './verdicts.ts';

const surveyOf = perServer(() => new Survey());

const forecaster: Forecaster<MysqlOptions> = {
  verdicts: async ({ service, options: { socket } }, { sql }, ctx) => {
    const outlook = await readOutlook(sql, socket, limits, withinAfterStartup(ctx, forecastMs));
    const verdicts = outlookVerdicts(service, outlook, limits);
    if (!outlook.isWritable) return verdicts;
    const server = { service, socket, dialect: outlook.dialect };
    const counters = await surveyOf(sql, socket).fullest(
      (slice, own) => readCounters(sql, server, slice, own),
      ctx,
    );
    return [...verdicts, sequencesVerdict(counters, limits)];
  },
};

/** Whether a switchover from this host is being planned. */
const isPlanned = ({ inquiry, peers, identity }: BaseFacts): boolean =>
  [inquiry, ...peers.map(({ status }) => status?.inquiry)].some(
    (one) => one !== undefined && one.from === lastKnown(identity)?.value.instance,
  );

interface Seen {
  readonly largeTransactions?: readonly LargeTransaction[];
}

export const withMysqlForecasts = <Own extends object>(
  server: Profile<MysqlOptions, Own>,
): Profile<MysqlOptions, Own & Seen> => ({
  ...server,
  observe: async (input, base, ports, ctx) => {
    if (!isPlanned(base)) return server.observe(input, base, ports, ctx);
    const [observed, largeTransactions] = await Promise.all([
      server.observe(input, base, ports, ctx),
      readLargeTransactions(ports.sql, input.options.socket, withinAfterStartup(ctx, forecastMs)).catch(
        () => [],
      ),
    ]);
    return { ...observed, largeTransactions };
  },
  publish: (input, seen, facts) => ({
    ...server.publish(input, seen, facts),
    ...rollbacksReport.write({ largeTransactions: seen.largeTransactions }),
  }),
  check: checkWithForecasts(server.check, forecaster),
});
