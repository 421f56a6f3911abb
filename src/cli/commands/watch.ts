/** Follows an operation that the daemon runs for an operator. Prints each step once, when it is first seen. */

import { again, poll } from '../../lib/poll.ts';
import type { Exit } from '../../model/errors.ts';
import { type CommandContext, flag, needsYes, type OptionSpec, optionMs, valued } from '../command.ts';

const defaultTimeoutMs = 3 * 60_000;
/** Polling interval, ms. */
const pollMs = 500;

export const dryRunOption = flag('dry-run', 'only show the plan; exit 0 instead of 2');

export const timeoutOption = (operation: string): OptionSpec =>
  valued(
    'timeout',
    'DURATION',
    `stop watching after this time, while the ${operation} continues; default 3m`,
  );

export const timeoutOf = ({ options }: CommandContext): number =>
  optionMs(options, 'timeout', '90s or 3m') ?? defaultTimeoutMs;

/** The exit code and message for an operation's result. */
export interface Ending {
  readonly exit: Exit;
  readonly text: string;
}

/** The exit code of an operation that has not begun. `isComplete`: the plan is all that was asked for, or nothing is left to do. */
export const planExit = (ctx: CommandContext, decision: string, isComplete: boolean): Exit => {
  if (decision === 'refuse') return 'refused';
  if (decision === 'unknown') return 'unknown';
  return isComplete ? 'ok' : needsYes(ctx);
};

export interface Watched<Report, Step> {
  readonly poll: () => Promise<Report>;
  readonly stepsOf: (report: Report) => { readonly steps: readonly Step[]; readonly elapsedMs: number };
  readonly stepText: (step: Step, report: Report) => string;
  readonly isOver: (report: Report) => boolean;
}

const elapsed = (ms: number): string => `${(ms / 1_000).toFixed(1).padStart(6)} s  `;

/** Polls until the operation is over or `--timeout` has passed. Returns the last report. */
export const watch = async <Report, Step>(
  ctx: CommandContext,
  first: Report,
  { poll: read, stepsOf, stepText, isOver }: Watched<Report, Step>,
): Promise<Report> => {
  const printed = new Set<Step>();
  let report = first;
  let isFirst = true;
  await poll({ everyMs: pollMs, withinMs: timeoutOf(ctx), signal: ctx.signal }, async (isLate) => {
    if (!isFirst) report = await read();
    isFirst = false;
    const { steps, elapsedMs } = stepsOf(report);
    for (const step of steps.filter((s) => !printed.has(s))) {
      printed.add(step);
      ctx.stderr.write(`${elapsed(elapsedMs)}${stepText(step, report)}\n`);
    }
    return isOver(report) || isLate() ? undefined : again;
  });
  return report;
};
