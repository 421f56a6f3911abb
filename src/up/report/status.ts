/** What `agent status`, `agent stages` and `agent check` show of a running `agent up`. Pure. */

import { columns } from '../../lib/columns.ts';
import type { Style } from '../../lib/style.ts';
import type { Exit } from '../../model/errors.ts';
import type { Problem } from '../../model/overview.ts';
import type { Verdict } from '../../model/verdict.ts';
import { servicesSentence } from '../../status/overview/alone.ts';
import { roughly } from '../../status/overview/service-table.ts';
import { printable, problemLines } from '../../status/overview/text.ts';
import { fileList } from '../../status/reports/on-disk.ts';
import type { ServiceReport } from '../../status/reports/service.ts';
import { inOrder, type ShownStage, type StagesReport } from '../../status/reports/stages.ts';
import type { ServiceState, UpReport, UpService } from '../types.ts';

const isUp = ({ state, finished }: UpService): boolean => state === 'running' || finished === true;

const problemsOf = ({ services, refusedConfiguration, refusedFiles, pid }: UpReport): readonly Problem[] => [
  ...services.flatMap(
    ({ name, state, because, remedy = `read the lines of [${name}] in the output of agent up` }) =>
      state === 'failed'
        ? [{ severity: 'fail', because: `${name} failed: ${because}`, remedy } as const]
        : [],
  ),
  ...services.flatMap(({ name, state, because, remedy = `agent check ${name}` }) =>
    state === 'running' && because !== ''
      ? [{ severity: 'degraded', because: `${name}: ${because}`, remedy } as const]
      : [],
  ),
  ...(refusedConfiguration === undefined
    ? []
    : [
        {
          severity: 'degraded',
          because: `the last reload was refused: ${refusedConfiguration}`,
          remedy: `correct ${refusedFiles?.join(' and ') || 'that'}, then: kill -HUP ${pid}`,
        } as const,
      ]),
];

const headlineOf = (report: UpReport): 'healthy' | 'starting' | 'degraded' | 'down' => {
  const { services } = report;
  const has = (wanted: ServiceState): boolean => services.some(({ state }) => state === wanted);
  if (has('failed') && !services.some(isUp)) return 'down';
  if (problemsOf(report).length > 0) return 'degraded';
  return services.length === 0 || has('starting') ? 'starting' : 'healthy';
};

export const upExit = (report: UpReport): Exit =>
  (({ healthy: 'ok', starting: 'tempfail', degraded: 'failed', down: 'failed' }) as const)[
    headlineOf(report)
  ];

const tableLines = ({ services }: UpReport, style: Style, now: number): readonly string[] => {
  const colours = { running: style.good, starting: style.warn, failed: style.bad, stopped: style.dim };
  const passed = (checks: readonly Verdict[]): number => checks.filter((v) => v.outcome === 'pass').length;
  const all: readonly (readonly [title: string, cell: (service: UpService) => string])[] = [
    ['SERVICE', ({ name }) => printable(name)],
    ['STATE', ({ state, finished }) => (finished ? style.good('finished') : colours[state](state))],
    ['SINCE', ({ startedAt }) => (startedAt === undefined ? '' : `${roughly(now - startedAt)} ago`)],
    ['RESTARTS', ({ restarts }) => String(restarts)],
    [
      'CHECKS',
      ({ checks = [] }) => (checks.length === 0 ? '' : `${passed(checks)} of ${checks.length} pass`),
    ],
    ['PID', ({ pid }) => String(pid ?? '')],
    ['NOTE', (one) => (isUp(one) || one.state === 'failed' ? '' : printable(one.because))],
  ];
  const used = all.filter(([, cell]) => services.some((service) => cell(service) !== ''));
  const rows = services.map((service) => used.map(([, cell]) => cell(service)));
  return rows.length === 0 ? [] : [...columns([used.map(([title]) => style.strong(title)), ...rows]), ''];
};

const changeLines = ({ changedFiles = [], pid }: UpReport, style: Style): readonly string[] =>
  changedFiles.length === 0
    ? []
    : [
        '',
        `${style.warn('warning:')} changed on disk, and not in force: ${printable(fileList(changedFiles))}`,
        `   remedy: kill -HUP ${pid}`,
      ];

/** `now` is in ms since the Unix epoch. */
export const upText = (report: UpReport, style: Style, now: number): string => {
  const headline = headlineOf(report);
  const problems = problemsOf(report);
  const colour = { healthy: style.good, starting: style.warn, degraded: style.warn, down: style.bad }[
    headline
  ];
  const wanted = report.services.filter(({ leftOut }) => leftOut !== true);
  const sentence =
    wanted.length === 0
      ? 'Nothing is started yet.'
      : servicesSentence(wanted.filter(isUp).length, wanted.length);
  return [
    ...tableLines(report, style, now),
    `${colour(`agent up is ${headline}.`)} ${sentence}`,
    ...(problems.length === 0 ? [] : ['', ...problems.flatMap((problem) => problemLines(problem, style))]),
    ...changeLines(report, style),
    '',
    style.dim(`pid ${report.pid} · ${report.file}`),
  ].join('\n');
};

const stageOf = (service: UpService): ShownStage => {
  const { name, state, because, remedy, dependsOn = [], required = true, tookMs, isWorking } = service;
  const starting = isWorking === true ? 'running' : 'waiting';
  const others = { running: 'completed', failed: 'failed', stopped: 'skipped', starting } as const;
  return {
    name,
    service: name,
    dependsOn,
    required,
    state: isUp(service) ? 'completed' : others[state],
    reason: because || (isUp(service) ? 'as wanted' : ''),
    ...(remedy === undefined ? {} : { remedy }),
    ...(tookMs === undefined ? {} : { durationMs: tookMs }),
    failures: state === 'failed' ? 1 : 0,
  };
};

/** One stage for each service. */
export const upStages = ({ services, pid, file }: UpReport): StagesReport => ({
  schema: 'hostkeel/stages/1',
  agent: { pid, command: 'agent up', config: file },
  stages: inOrder(services.map(stageOf)),
});

/** The results of a service's last checks. If these do not reflect its state, the check `ready` stands in. */
export const upVerdicts = (service: UpService): readonly Verdict[] => {
  const { name, state, because, checks = [], leftOut } = service;
  if (leftOut === true) return [];
  const checksShowState =
    checks.length > 0 && (state === 'running' || checks.some(({ outcome }) => outcome === 'fail'));
  const ready: Verdict = {
    service: name,
    check: 'ready',
    level: 'process',
    outcome: isUp(service) ? 'pass' : state === 'starting' ? 'unknown' : 'fail',
    expected: 'it has become ready',
    found: service.finished === true ? 'finished' : state,
    because,
    doesNotProve: 'that the checks pass which do not decide readiness',
    durationMs: 0,
  };
  return checksShowState ? checks.map((verdict) => ({ ...verdict, service: name })) : [ready];
};

export const upServiceReport = (service: UpService): ServiceReport => {
  const {
    name,
    state,
    because,
    remedy = `agent logs ${name}`,
    pid,
    startedAt,
    restarts,
    checks = [],
  } = service;
  const severity = state === 'failed' ? 'fail' : 'degraded';
  const hasProblem = state === 'failed' || (state === 'running' && because !== '');
  return {
    schema: 'hostkeel/service/1',
    name,
    state: service.finished ? 'finished' : state,
    health: isUp(service) && !hasProblem ? 'pass' : severity,
    pid,
    invocation: pid === undefined ? undefined : `${pid}@${startedAt}`,
    startedAt,
    restarts,
    ready: isUp(service),
    checks,
    pending: hasProblem || because === '' ? [] : [because],
    problems: hasProblem ? [{ severity, because: `${name}: ${because}`, remedy }] : [],
  };
};
