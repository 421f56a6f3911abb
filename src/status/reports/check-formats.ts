/** Formats check results for other programs: monitoring plugins, test reports, Prometheus text files. Pure. */

import { counted } from '../../lib/style.ts';
import type { Exit } from '../../model/errors.ts';
import type { Outcome, Verdict } from '../../model/verdict.ts';
import type { CheckReport } from './check.ts';
import { measureSamples, metricsText, seconds, verdictSample } from './metrics.ts';

export interface CheckFormat {
  readonly text: (report: CheckReport) => string;
  /** Only for a format that has its own exit codes. */
  readonly exit?: (report: CheckReport) => Exit;
}

const nameOf = ({ service, check }: Verdict): string => `${service}/${check}`;

/** State and exit code of the monitoring plugins' guidelines. */
const states: { readonly [outcome in Outcome]: readonly [state: string, exit: Exit] } = {
  pass: ['OK', 'ok'],
  degraded: ['WARNING', 'failed'],
  // `pending` is used only because its exit code is 2.
  fail: ['CRITICAL', 'pending'],
  unknown: ['UNKNOWN', 'unknown'],
};

/** A | would begin the performance data. */
const plain = (text: string): string => text.replaceAll('|', '/').replaceAll(/\s+/g, ' ');

/** A pager shows the first line, so it has the worst finding. Each other check that did not pass gets its own line. */
const nagiosText = ({ outcome, verdicts }: CheckReport): string => {
  const [state] = states[outcome];
  const bad = verdicts
    .filter((v) => v.outcome !== 'pass')
    .toSorted((a, b) => Number(b.outcome === outcome) - Number(a.outcome === outcome))
    .map((v) => plain(`${states[v.outcome][0]} ${nameOf(v)}: ${v.because}`));
  const [first, ...rest] = bad;
  const all = `${verdicts.length - bad.length} of ${counted(verdicts.length, 'check')} passed`;
  const times = verdicts.map((v) => `'${nameOf(v)}'=${seconds(v.durationMs)}s`).join(' ');
  const head = `${state} - ${first === undefined ? '' : `${first}; `}${all}`;
  return [times === '' ? head : `${head} | ${times}`, ...rest].join('\n');
};

const entities: { readonly [character: string]: string } = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  '\n': '&#10;',
};

/** XML 1.0 has no way to write most control characters. */
const xml = (text: string): string =>
  text.replaceAll(/[^\P{Cc}\t\n]/gu, '\ufffd').replaceAll(/[&<>"\n]/g, (c) => entities[c] ?? c);

const testCase = (v: Verdict): string => {
  const head = `    <testcase classname="${xml(v.service)}" name="${xml(v.check)}" time="${seconds(v.durationMs)}"`;
  if (v.outcome === 'pass') return `${head}/>`;
  const kind = v.outcome === 'unknown' ? 'error' : 'failure';
  const detail = `expected ${v.expected}, found ${v.found}`;
  return `${head}><${kind} type="${v.outcome}" message="${xml(v.because)}">${xml(detail)}</${kind}></testcase>`;
};

/** An unknown check is an error, and a degraded one a failure. Both are red, as in the exit code. */
const junitText = ({ verdicts }: CheckReport): string => {
  const errors = verdicts.filter((v) => v.outcome === 'unknown').length;
  const failures = verdicts.filter((v) => v.outcome === 'fail' || v.outcome === 'degraded').length;
  const time = seconds(verdicts.reduce((sum, v) => sum + v.durationMs, 0));
  const counts = `tests="${verdicts.length}" failures="${failures}" errors="${errors}" time="${time}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${counts}>`,
    `  <testsuite name="hostkeel" ${counts}>`,
    ...verdicts.map(testCase),
    '  </testsuite>',
    '</testsuites>',
  ].join('\n');
};

export const checkFormats: { readonly [name: string]: CheckFormat } = {
  junit: { text: junitText },
  nagios: { text: nagiosText, exit: ({ outcome }) => states[outcome][1] },
  prometheus: { text: ({ verdicts }) => metricsText([verdictSample(verdicts), ...measureSamples(verdicts)]) },
};
