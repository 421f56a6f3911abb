/** Runs a database's forecasting checks beside its other ones. No role rests on them, so they cause no failover. */
import type { Profile, ProfileInput, ServicePorts } from '../../../engine/profile/profile.ts';
import { messageOf } from '../../../lib/message.ts';
import type { CallContext } from '../../../model/call.ts';
import { type CheckVerdict, timed } from '../check-verdict.ts';
import type { ForecastsOption } from './option.ts';
import { onlyWarning, writeSettingsCheck } from './verdicts.ts';

/** For the queries that each cycle makes, ms. */
export const forecastMs = 1_500;

export interface Forecaster<Options> {
  /** Rejects if the server does not answer. */
  readonly verdicts: (
    input: ProfileInput<Options>,
    ports: ServicePorts,
    ctx: CallContext,
  ) => Promise<readonly CheckVerdict[]>;
}

export const checkWithForecasts =
  <Options extends { readonly forecasts?: ForecastsOption }, Observed>(
    check: Profile<Options, Observed>['check'],
    forecaster: Forecaster<Options>,
  ): Profile<Options, Observed>['check'] =>
  async (input, base, ports, ctx, seen) => {
    const isDegrading = input.options.forecasts !== 'warn';
    const forecast = async (): Promise<readonly CheckVerdict[]> => {
      try {
        const verdicts = await forecaster.verdicts(input, ports, ctx);
        return isDegrading ? verdicts : verdicts.map(onlyWarning);
      } catch (error) {
        // An unknown result would change the exit code too.
        return isDegrading ? [writeSettingsCheck('unknown', 'not seen', messageOf(error))] : [];
      }
    };
    // Side by side, so that a hung server costs a cycle no more time.
    const verdicts = await Promise.all([
      check(input, base, ports, ctx, seen),
      timed(input.service, forecast),
    ]);
    return verdicts.flat();
  };
