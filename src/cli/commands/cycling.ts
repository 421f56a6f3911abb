/** Asks this host's daemon for cycles until nothing waits any more, and prints the outcome. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Snapshot } from '../../engine/cycle/snapshot.ts';
import { styled } from '../../lib/style.ts';
import { type Exit, hasFault, OperatorError } from '../../model/errors.ts';
import type { Selection } from '../../model/selection.ts';
import { outcomeExit, outcomeReport, outcomeText } from '../../status/reports/outcome.ts';
import type { StatusReport } from '../../status/reports/status.ts';
import { type CommandContext, emit, optionMs } from '../command.ts';
import { askIfRunning, withQuery } from './daemon-client.ts';

/** Delay between requested cycles while other hosts are waited for, ms. */
const betweenMs = 2_000;

type CycleReport = StatusReport & { readonly changed?: boolean };

export const limitOf = ({ options }: CommandContext, defaultMs: number): number =>
  optionMs(options, 'timeout', '90s or 15m') ?? defaultMs;

export const printOutcome = (ctx: CommandContext, outcome: Snapshot['outcome']): Exit => {
  const report = outcomeReport(outcome);
  emit(ctx, report, () => outcomeText(report, styled(ctx.colour)));
  return outcomeExit(outcome);
};

/** Explains a time-out of a question to the daemon. */
export const explainTimeout = async <T>(answer: Promise<T>): Promise<T> => {
  try {
    return await answer;
  } catch (error) {
    if (!hasFault(error, 'timeout')) throw error;
    throw new OperatorError(
      'tempfail',
      'the running agent did not finish its cycle before the timeout',
      'the cycle continues: see agent status, or use a longer --timeout',
      { cause: error },
    );
  }
};

/** Requests cycles until `isOver` or the time `until`. Undefined if no daemon runs. */
export const byDaemon = async (
  ctx: CommandContext,
  until: number,
  isOver: (exit: Exit, outcome: Snapshot['outcome']) => boolean | Promise<boolean>,
  {
    selection,
    reloaded = false,
    conclude = printOutcome,
  }: {
    readonly selection?: Selection | undefined;
    readonly reloaded?: boolean;
    readonly conclude?: typeof printOutcome;
  } = {},
): Promise<Exit | undefined> => {
  const path = selection === undefined ? '/cycle' : withQuery('/cycle-of', { ...selection });
  // After a reload, one of the daemon's own cycles may do the work first.
  for (let printed = '', changed = reloaded; ;) {
    const limits = { deadlineMs: Math.max(1, until - Date.now()) };
    const answer = await explainTimeout(askIfRunning<CycleReport>(ctx, 'POST', path, limits));
    if (answer === undefined) return undefined;
    const { stages, ...cycle } = answer;
    changed ||= cycle.changed === true || stages.some((s) => s.done.length > 0);
    const outcome: Snapshot['outcome'] = { stages, changed };
    const exit = outcomeExit(outcome);
    if ((await isOver(exit, outcome)) || Date.now() >= until) return conclude(ctx, outcome);
    const { sentence } = outcomeReport(outcome);
    if (sentence !== printed) ctx.stderr.write(`${sentence}\n`);
    printed = sentence;
    // Cycles back to back would ask the cloud and every peer without a break.
    await sleep(betweenMs, undefined, { signal: ctx.signal });
  }
};
