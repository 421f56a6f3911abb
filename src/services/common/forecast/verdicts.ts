/** The checks that forecast a stop, as far as they are the same for every database. Pure. */
import { type Forecast, urgencyCodes } from '../../../model/forecast.ts';
import type { Measure } from '../../../model/verdict.ts';
import { type CheckVerdict, defineCheck } from '../check-verdict.ts';
import { type Limits, mostNamed, urgencyAt } from './limits.ts';
import { type Culprit, type Cure, duration, figure, oneLine, percent, remedyOf } from './text.ts';

const outcomes = { ahead: 'pass', near: 'degraded', stopped: 'fail' } as const;

/** `found` leaves the cluster in notifications, so it has figures, and no user's names. */
export const forecastVerdict = (
  say: ReturnType<typeof defineCheck>,
  found: string,
  all: readonly Forecast[],
  measures: readonly Measure[] = [],
): CheckVerdict => {
  const forecasts = all
    .toSorted((a, b) => urgencyCodes[b.urgency] - urgencyCodes[a.urgency])
    .slice(0, mostNamed)
    .map((forecast) => ({ ...forecast, because: oneLine(forecast.because) }));
  const [first] = forecasts;
  if (first === undefined) return { ...say('pass', found, 'the server was asked'), forecasts, measures };
  return { ...say(outcomes[first.urgency], found, first.because), remedy: first.remedy, forecasts, measures };
};

/** For a cluster whose exit codes must not change while it commits. */
export const onlyWarning = (verdict: CheckVerdict): CheckVerdict =>
  verdict.outcome === 'degraded' ? { ...verdict, outcome: 'pass' } : verdict;

export const writeSettingsCheck = defineCheck(
  'write-settings',
  'write',
  'no setting that makes the server refuse writes',
  'that a commit succeeds',
);

export interface Refusal extends Cure {
  /** The setting and its value. */
  readonly setting: string;
  /** Some clients can still write. */
  readonly isPartial?: boolean;
}

export const writeSettingsVerdict = (isWritable: boolean, refusals: readonly Refusal[]): CheckVerdict => {
  const forecasts = refusals.map((refusal): Forecast => {
    const remedy = remedyOf(refusal);
    if (!isWritable)
      return {
        urgency: 'ahead',
        because: `as the primary it would refuse writes: ${refusal.setting}`,
        remedy,
      };
    return refusal.isPartial
      ? { urgency: 'ahead', because: `some clients cannot write: ${refusal.setting}`, remedy }
      : { urgency: 'stopped', because: refusal.setting, remedy };
  });
  const isStopped = forecasts.some(({ urgency }) => urgency === 'stopped');
  const harmless = refusals.length === 0 ? 'none' : 'a setting against writes';
  return forecastVerdict(writeSettingsCheck, isStopped ? 'it refuses writes' : harmless, forecasts);
};

export interface Transaction extends Culprit {
  readonly seconds: number;
}

const transactionsCheck = defineCheck(
  'transactions',
  'self',
  'no old open or prepared transaction',
  'that none holds a lock',
);

/** `harm`: what an old transaction does on this kind of server. */
export const transactionsVerdict = (
  { open, prepared }: { readonly open: readonly Transaction[]; readonly prepared: readonly Transaction[] },
  harm: string,
  limits: Limits,
): CheckVerdict => {
  const oldest = (some: readonly Transaction[]): number => Math.max(0, ...some.map(({ seconds }) => seconds));
  const warnings = (some: readonly Transaction[], least: number, state: string): readonly Forecast[] =>
    some
      .filter(({ seconds }) => seconds >= least)
      .map((one) => ({
        urgency: 'ahead',
        because: `${one.name} has been ${state} for ${duration(one.seconds)}: ${harm}`,
        remedy: remedyOf(one),
      }));
  const all = [...open, ...prepared];
  return forecastVerdict(
    transactionsCheck,
    all.length === 0 ? 'none' : `the oldest began ${duration(oldest(all))} ago`,
    [...warnings(prepared, limits.preparedSeconds, 'waiting'), ...warnings(open, limits.openSeconds, 'open')],
    [
      {
        name: 'oldest_transaction_seconds',
        help: 'Age of the oldest open transaction of a client; 0 without one.',
        value: oldest(open),
      },
      {
        name: 'oldest_prepared_transaction_seconds',
        help: 'Age of the oldest prepared (XA) transaction on the primary; 0 without one.',
        value: oldest(prepared),
      },
    ],
  );
};

export interface Connections {
  readonly used: number;
  /** How many the applications may have. */
  readonly limit: number;
  /** The account and the address that have the most. */
  readonly largest: { readonly client: string; readonly count: number; readonly idle: number } | undefined;
}

const connectionsCheck = defineCheck(
  'connections',
  'self',
  'connections to spare',
  "that an account's own limit is not reached",
);

/** A replica without a free connection stops no write, so it only warns. */
export const connectionsVerdict = (
  isWritable: boolean,
  { used: all, limit, largest }: Connections,
  cure: Cure,
  limits: Limits,
): CheckVerdict => {
  // Administrators get in beyond the limit.
  const used = Math.min(all, limit);
  const share = used / Math.max(1, limit);
  const urgency = urgencyAt(share, limits.connections);
  const culprit = largest
    ? `; ${largest.client} has ${largest.count}, of which ${largest.idle} are idle`
    : '';
  const because = `${used} of ${limit} connections are in use, and new clients are refused at the limit${culprit}`;
  return forecastVerdict(
    connectionsCheck,
    `${used} of ${limit} in use`,
    urgency ? [{ urgency: isWritable ? urgency : 'ahead', because, remedy: remedyOf(cure) }] : [],
    [
      {
        name: 'connections_used_ratio',
        help: 'Connections in use, as a share of those that applications may have.',
        value: share,
      },
    ],
  );
};

/** A sequence or an AUTO_INCREMENT column. */
export interface Counter extends Culprit {
  readonly start: bigint;
  readonly value: bigint;
  /** Below `start` if it counts down. */
  readonly end: bigint;
  /** What sets the end. */
  readonly endsBy: string;
}

export const usedShare = ({ start, value, end }: Counter): number => {
  const [range, used] = end > start ? [end - start, value - start] : [start - end, start - value];
  return range === 0n ? 1 : Math.min(1, Math.max(0, Number(used) / Number(range)));
};

const sequencesCheck = defineCheck(
  'sequences',
  'self',
  'no sequence or AUTO_INCREMENT near its end',
  'that the ids fit every column to which they are copied',
);

/** `counters`: undefined until the first survey has ended. */
export const sequencesVerdict = (counters: readonly Counter[] | undefined, limits: Limits): CheckVerdict => {
  if (counters === undefined)
    return sequencesCheck('pass', 'not read yet', 'the agent reads them in the background, for agent status');
  const fullest = counters.toSorted((a, b) => usedShare(b) - usedShare(a));
  const forecasts = fullest.flatMap((counter): readonly Forecast[] => {
    const { name, value, end, endsBy } = counter;
    const urgency = urgencyAt(usedShare(counter), limits.sequences);
    const because = `${name} is at ${figure(value)}, and inserts fail beyond ${figure(end)}, ${endsBy}`;
    return urgency ? [{ urgency, because, remedy: remedyOf(counter) }] : [];
  });
  const share = fullest[0] ? usedShare(fullest[0]) : 0;
  return forecastVerdict(sequencesCheck, `the fullest is ${percent(share)} used`, forecasts, [
    {
      name: 'sequence_used_ratio',
      help: 'Used share of the sequence or AUTO_INCREMENT that is nearest to its end, on the primary.',
      value: share,
    },
  ]);
};
