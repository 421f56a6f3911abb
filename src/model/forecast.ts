/** What a check foresees of a database server that will stop taking writes (docs/forecasts.md). Pure. */

/** For metrics, and to order forecasts; 0 is no forecast. A code once given keeps its meaning for ever. */
export const urgencyCodes = { ahead: 1, near: 2, stopped: 3 } as const;

export interface Forecast {
  /** `ahead`: there is time. `near`: a stop is near. `stopped`: the server refuses writes. */
  readonly urgency: keyof typeof urgencyCodes;
  /** It names the culprit, and so may hold the names of tables and accounts. */
  readonly because: string;
  readonly remedy: string;
}

export const highestUrgency = (forecasts: readonly Forecast[]): number =>
  Math.max(0, ...forecasts.map(({ urgency }) => urgencyCodes[urgency]));

/** The checks that fail only while the server refuses writes. */
export const refusalChecks = ['wraparound', 'write-settings'];

type Forecasting = { readonly outcome: string; readonly forecasts?: readonly Forecast[] | undefined };

/** A verdict that does not pass already has its first forecast as its reason. */
export const forecastWarnings = ({ outcome, forecasts = [] }: Forecasting): readonly Forecast[] =>
  outcome === 'pass' ? forecasts : forecasts.slice(1);
