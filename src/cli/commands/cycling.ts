/** Asks this host's daemon for cycles until nothing waits any more, and prints the outcome. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Snapshot } from '../../engine/cycle/snapshot.ts';
import { styled } from '../../lib/style.ts';
import { type Exit, OperatorError, ProviderError } from '../../model/errors.ts';
import type { Selection } from '../../model/selection.ts';
import { outcomeExit, outcomeReport, outcomeText } from '../../status/reports/outcome.ts';
import type { StatusReport } from '../../status/reports/status.ts';
import { type CommandContext, emit, optionMs } from '../command.ts';
import { askDaemon, refusalOf } from './daemon-client.ts';

/** Delay between requested cycles while other hosts are waited for, ms. */
const betweenMs = 2_000;

export const limitOf = ({ options }: CommandContext, defaultMs: number): number =>
  optionMs(options, 'timeout', '90s or 15m') ?? defaultMs;

export const printOutcome = (ctx: CommandContext, outcome: Snapshot['outcome']): Exit => {
  const report = outcomeReport(outcome);
  emit(ctx, report, () => outcomeText(report, styled(ctx.colour)));
  return outcomeExit(outcome);
};

const pathOf = (selection: Selection | undefined): string => {
  if (selection === undefined) return '/cycle';
  const query = new URLSearchParams();
  for (const key of ['only', 'from'] as const) for (const name of selection[key]) query.append(key, name);
  return `/cycle-of?${query}`;
};

/** Explains a time-out of a question to the daemon. */
export const explainTimeout = async <T>(answer: Promise<T>): Promise<T> => {
  try {
    return await answer;
  } catch (error) {
    if (!(error instanceof ProviderError) || error.fault !== 'timeout') throw error;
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
  // After a reload, one of the daemon's own cycles may do the work first.
  for (let printed = '', changed = reloaded; ;) {
    const limits = { deadlineMs: Math.max(1, until - Date.now()) };
    const answer = await explainTimeout(askDaemon(ctx, 'POST', pathOf(selection), limits));
    if (answer === undefined) return undefined;
    if (answer.status !== 200) throw refusalOf(answer);
    const { stages, ...cycle } = answer.body as StatusReport & { readonly changed?: boolean };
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
