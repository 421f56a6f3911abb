/** One service on this host: `agent status SERVICE`. */
import { columns } from '../../lib/columns.ts';
import { counted, type Style } from '../../lib/style.ts';
import type { Exit } from '../../model/errors.ts';
import type { Problem } from '../../model/overview.ts';
import type { Outcome, Verdict } from '../../model/verdict.ts';
import { roughly } from '../overview/service-table.ts';
import { printable, problemLines } from '../overview/text.ts';
import { checkExit, shownOutcome } from './check.ts';

export interface ServiceReport {
  readonly schema: 'hostkeel/service/1';
  readonly name: string;
  readonly state: string;
  readonly health: Outcome;
  readonly unit?: string | undefined;
  readonly pid?: number | undefined;
  /** Differs for each start. */
  readonly invocation?: string | undefined;
  /** ms since the Unix epoch. */
  readonly startedAt?: number | undefined;
  /** By its restart policy. */
  readonly restarts?: number | undefined;
  /** This start has been seen to come up. */
  readonly ready: boolean;
  readonly checks: readonly Verdict[];
  /** What it waits for, and what is postponed. */
  readonly pending: readonly string[];
  readonly problems: readonly Problem[];
}

export const serviceExit = ({ state, health }: ServiceReport): Exit =>
  state === 'starting' ? 'tempfail' : checkExit({ outcome: health });

/** `now` is in ms since the Unix epoch. */
export const serviceText = (report: ServiceReport, style: Style, now: number): string => {
  const { name, state, health, unit, pid, startedAt, restarts, checks, pending, problems } = report;
  const colour = { pass: style.good, degraded: style.warn, unknown: style.warn, fail: style.bad }[health];
  const details = [
    unit,
    pid && `pid ${pid}`,
    startedAt && `started ${roughly(now - startedAt)} ago`,
    restarts && counted(restarts, 'restart'),
  ];
  const rows = checks.map(({ check, outcome, found }) => [
    printable(check),
    shownOutcome(outcome, style),
    printable(found),
  ]);
  return [
    [[colour(`${printable(name)}: ${state}`), ...details].filter(Boolean).join(' · ')],
    rows.length === 0 ? [] : columns([['CHECK', 'OUTCOME', 'FOUND'].map(style.strong), ...rows]),
    pending.map((line) => printable(line)),
    problems.flatMap((problem) => problemLines(problem, style)),
    [style.dim(`its log: agent logs ${printable(name)}`)],
  ]
    .flatMap((lines) => (lines.length === 0 ? [] : lines.join('\n')))
    .join('\n\n');
};
