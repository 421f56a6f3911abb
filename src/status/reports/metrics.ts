/** Formats metrics as Prometheus text: one prefix, base units, few labels. Numeric state codes are never reused. */
import { highestUrgency } from '../../model/forecast.ts';
import type { Verdict } from '../../model/verdict.ts';

export interface Sample {
  readonly name: string;
  readonly help: string;
  readonly type: 'gauge' | 'counter';
  readonly values: readonly {
    readonly labels?: { readonly [name: string]: string };
    readonly value: number;
  }[];
}

/** A metric without a value is not shown. */
export const gauge = (name: string, help: string, value: number | Sample['values'] = []): Sample => ({
  name,
  help,
  type: 'gauge',
  values: typeof value === 'number' ? [{ value }] : value,
});

export const seconds = (ms: number): number => Math.round(ms) / 1_000;

/** A code once given keeps its meaning for ever. */
export const stageCodes = { completed: 0, skipped: 1, waiting: 2, failed: 3 } as const;
export const outcomeCodes = { pass: 0, degraded: 1, fail: 2, unknown: 3 } as const;

const escaped = (value: string): string =>
  value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');

const labelText = (labels: { readonly [name: string]: string } = {}): string => {
  const pairs = Object.entries(labels).map(([k, v]) => `${k}="${escaped(v)}"`);
  return pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
};

export const metricsText = (samples: readonly Sample[]): string =>
  samples
    .filter((s) => s.values.length > 0)
    .map((s) => {
      const name = `hostkeel_${s.name}`;
      const lines = s.values.map((v) => `${name}${labelText(v.labels)} ${v.value}`);
      return `# HELP ${name} ${s.help}\n# TYPE ${name} ${s.type}\n${lines.join('\n')}\n`;
    })
    .join('');

/** One series for each check; codes: 0 pass, 1 degraded, 2 fail, 3 unknown. */
export const verdictSample = (verdicts: readonly Verdict[]): Sample =>
  gauge(
    'check_outcome',
    'Outcome of a health check: 0 pass, 1 degraded, 2 fail, 3 unknown.',
    verdicts.map((v) => ({
      labels: { service: v.service, check: v.check, level: v.level },
      value: outcomeCodes[v.outcome],
    })),
  );

const measuresOf = ({ measure, measures = [], backupFailed }: Verdict) => [
  ...measures,
  ...(measure === undefined ? [] : [measure]),
  ...(backupFailed === undefined
    ? []
    : [
        {
          name: 'backup_failed',
          help: '1 if a backup failed on this host and there is no newer one, or if the host cannot read the target.',
          value: Number(backupFailed),
        },
      ]),
];

const forecastSample = (verdicts: readonly Verdict[]): Sample =>
  gauge(
    'forecast',
    'What a check foresees: 0 nothing, 1 a stop with time to act, 2 a stop that is near, 3 the server refuses writes.',
    verdicts.flatMap(({ service, check, forecasts }) =>
      forecasts === undefined ? [] : [{ labels: { service, check }, value: highestUrgency(forecasts) }],
    ),
  );

/** The checks' measurements that have their own metric. The format allows each name once, however many services have it. */
export const measureSamples = (verdicts: readonly Verdict[]): readonly Sample[] => {
  const samples = new Map<string, Sample>();
  for (const verdict of verdicts)
    for (const { name, help, value } of measuresOf(verdict)) {
      const values = [...(samples.get(name)?.values ?? []), { labels: { service: verdict.service }, value }];
      samples.set(name, gauge(name, help, values));
    }
  return [...samples.values(), forecastSample(verdicts)].filter(({ values }) => values.length > 0);
};
