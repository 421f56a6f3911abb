/** Follows an operation that the daemon runs for an operator. Prints each step once, when it is first seen. */

import { again, poll } from '../../lib/poll.ts';
import type { Exit } from '../../model/errors.ts';
import { type CommandContext, flag, needsYes, type OptionSpec, optionMs, valued } from '../command.ts';
import { needDaemon } from './daemon-client.ts';
import { patienceOf } from './patience.ts';

/** Without `--timeout`, the watch ends after this long without progress, ms. */
const stillMs = 3 * 60_000;
/** The least interval between messages about what is awaited, ms. */
const waitingEveryMs = 10_000;
/** Polling interval, ms. */
const pollMs = 500;

export const dryRunOption = flag('dry-run', 'only show the plan; exit 0 instead of 2');

export const timeoutOption = (operation: string): OptionSpec =>
  valued(
    'timeout',
    'DURATION',
    `stop watching after this time, while the ${operation} continues; default: after 3m without progress`,
  );

export const timeoutOf = ({ options }: CommandContext): number | undefined =>
  optionMs(options, 'timeout', '90s or 3m');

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
  /** What it waits for. A change is shown, but is no progress: it may be the countdown to another attempt. */
  readonly waitsOf?: (report: Report) => readonly string[];
}

const elapsed = (ms: number): string => `${(ms / 1_000).toFixed(1).padStart(6)} s  `;

/** Polls until the operation is over or the command's patience has ended. Returns the last report. */
export const watch = async <Report, Step>(
  ctx: CommandContext,
  first: Report,
  { poll: read, stepsOf, stepText, isOver, waitsOf }: Watched<Report, Step>,
): Promise<Report> => {
  const printed = new Set<Step>();
  let report = first;
  let isFirst = true;
  let shown = { waits: [] as readonly string[], at: Number.NEGATIVE_INFINITY };
  const say = (line: string): void => void ctx.stderr.write(`${elapsed(stepsOf(report).elapsedMs)}${line}\n`);
  const patience = patienceOf(ctx, stillMs, say);
  await poll({ everyMs: pollMs, signal: ctx.signal }, async () => {
    if (!isFirst) report = await read();
    isFirst = false;
    for (const step of stepsOf(report).steps.filter((s) => !printed.has(s))) {
      printed.add(step);
      patience.advanced();
      say(stepText(step, report));
    }
    if (isOver(report)) return undefined;
    const waits = waitsOf?.(report) ?? [];
    const news = waits.filter((line) => !shown.waits.includes(line));
    if (news.length > 0 && performance.now() - shown.at >= waitingEveryMs) {
      shown = { waits, at: performance.now() };
      news.forEach(say);
    }
    return (await patience.isOver()) ? undefined : again;
  });
  return report;
};

interface Begun<Step> {
  readonly begun?: {
    readonly steps: readonly Step[];
    readonly elapsedMs: number;
    readonly result?: string | undefined;
  };
}

/** Watches an operation whose progress the daemon reports at `path`. By default, it is over once it has a result. */
export const watchBegun = <Report extends Begun<Step>, Step>(
  ctx: CommandContext,
  path: string,
  first: Report,
  how: Pick<Watched<Report, Step>, 'stepText'> & Partial<Watched<Report, Step>>,
): Promise<Report> =>
  watch(ctx, first, {
    poll: () => needDaemon<Report>(ctx, 'GET', path),
    stepsOf: ({ begun }) => begun ?? { steps: [], elapsedMs: 0 },
    isOver: ({ begun }) => begun?.result !== undefined,
    ...how,
  });
