/** What the checks found: `agent check`. */
import { columns } from '../../lib/columns.ts';
import { showDuration } from '../../lib/quantity.ts';
import { counted, type Style } from '../../lib/style.ts';
import type { Exit } from '../../model/errors.ts';
import { forecastWarnings } from '../../model/forecast.ts';
import type { Outcome, Verdict } from '../../model/verdict.ts';
import { printable } from '../overview/text.ts';

/** The word of a check's outcome in its colour. */
export const shownOutcome = (outcome: Verdict['outcome'], style: Style): string =>
  ({ pass: style.good, degraded: style.warn, fail: style.bad, unknown: style.warn })[outcome](outcome);

export interface CheckReport {
  readonly schema: 'hostkeel/check/1';
  /** The worst outcome of all checks; `unknown` if there were none. */
  readonly outcome: Outcome;
  readonly verdicts: readonly Verdict[];
}

// A certain failure outweighs a check whose result is unknown.
const byWeight: readonly Outcome[] = ['fail', 'unknown', 'degraded', 'pass'];

export const worst = (verdicts: readonly Verdict[]): Outcome =>
  byWeight.find((o) => verdicts.some((v) => v.outcome === o)) ?? 'unknown';

export const checkReport = (verdicts: readonly Verdict[]): CheckReport => ({
  schema: 'hostkeel/check/1',
  outcome: worst(verdicts),
  verdicts,
});

/** A lost host or a stalled disk leaves other checks of a cluster without an answer. What is proved counts. */
export const clusterReport = (verdicts: readonly Verdict[]): CheckReport => {
  const proved = verdicts.filter(({ outcome }) => outcome === 'fail' || outcome === 'degraded');
  return { ...checkReport(verdicts), ...(proved.length > 0 && { outcome: worst(proved) }) };
};

/** `degraded` is not healthy: 1, like `fail`. */
export const checkExit = ({ outcome }: { readonly outcome: Outcome }): Exit =>
  (({ pass: 'ok', degraded: 'failed', fail: 'failed', unknown: 'unknown' }) as const)[outcome];

const row = (v: Verdict, style: Style): readonly string[] => [
  `${v.service}/${v.check}`,
  v.level,
  shownOutcome(v.outcome, style),
  printable(v.expected),
  printable(v.found),
  showDuration(v.durationMs),
];

const detail = (v: Verdict, style: Style): readonly string[] =>
  v.outcome === 'pass'
    ? []
    : [
        `${shownOutcome(v.outcome, style)} ${v.service}/${v.check}: ${printable(v.because)}`,
        ...(v.remedy !== undefined && v.forecasts !== undefined ? [`  remedy: ${printable(v.remedy)}`] : []),
        `  does not prove: ${v.doesNotProve}`,
      ];

const warnings = (v: Verdict, style: Style): readonly string[] =>
  forecastWarnings(v).flatMap(({ because, remedy }) => [
    `${style.warn('warning')} ${v.service}/${v.check}: ${printable(because)}`,
    `  remedy: ${printable(remedy)}`,
  ]);

/** A table of all, then the reasons of those that did not pass, and what the checks foresee. */
export const checkText = (report: CheckReport, style: Style): string => {
  const { verdicts } = report;
  if (verdicts.length === 0) return 'no check was made: no service has one here\n';
  const head = ['CHECK', 'LEVEL', 'OUTCOME', 'EXPECTED', 'FOUND', 'TOOK'].map(style.strong);
  const reasons = [
    ...verdicts.flatMap((v) => detail(v, style)),
    ...verdicts.flatMap((v) => warnings(v, style)),
  ];
  const passed = verdicts.filter((v) => v.outcome === 'pass').length;
  return `${[
    ...columns([head, ...verdicts.map((v) => row(v, style))]),
    ...(reasons.length === 0 ? [] : ['', ...reasons]),
    '',
    `${shownOutcome(report.outcome, style)}: ${passed} of ${counted(verdicts.length, 'check')} passed`,
  ].join('\n')}\n`;
};
