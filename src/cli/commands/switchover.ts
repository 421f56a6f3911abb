/** `agent switchover [--to HOST] [--dry-run] [--yes] [--timeout DURATION]`: makes another host the primary. */

import { OperatorError } from '../../model/errors.ts';
import { type SwitchoverReport, stepText, switchoverText } from '../../operations/switchover/report.ts';
import { type Command, type CommandContext, emit, flag, optionFlag, valued } from '../command.ts';
import { withYes } from '../reach.ts';
import { needDaemon, withQuery } from './daemon-client.ts';
import { naming } from './naming.ts';
import { dryRunOption, type Ending, planExit, timeoutOf, timeoutOption, watchBegun } from './watch.ts';

/** How long to watch the remaining steps once the primary has moved, ms. */
const restMs = 30_000;
/** Timeout, ms. The plan takes a whole cycle. */
const planMs = 60_000;

const isOver = ({ begun }: SwitchoverReport, watchedMs: number): boolean => {
  const { result, steps = [] } = begun ?? {};
  if (result === 'done') return steps.includes('follows') || watchedMs >= restMs;
  if (result === 'failed') return steps.includes('undone');
  return result === 'overtaken';
};

const watchSwitchover = (ctx: CommandContext, first: SwitchoverReport): Promise<SwitchoverReport> => {
  let doneAt: number | undefined;
  return watchBegun(ctx, '/switchover', first, {
    stepText,
    isOver: (report) => {
      if (report.begun?.result === 'done') doneAt ??= Date.now();
      return isOver(report, doneAt === undefined ? 0 : Date.now() - doneAt);
    },
  });
};

const endOf = ({ begun, from, to, epoch }: SwitchoverReport): Ending => {
  const { result, steps = [], answer } = begun ?? {};
  const why = answer === undefined || answer.kind === 'done' ? '' : `: ${answer.because}`;
  if (result === 'done') {
    const rest = steps.includes('follows') ? '' : `; ${from?.instance} is not known to replicate from it yet`;
    return { exit: 'ok', text: `${to?.instance} is the primary${rest}` };
  }
  if (result === 'overtaken')
    return { exit: 'failed', text: `another host became the primary${why}; see agent failovers` };
  if (result === 'failed') {
    const now = steps.includes('undone')
      ? `${from?.instance} remains the primary of epoch ${begun?.reclaimed ?? epoch}`
      : `${from?.instance} is not writable again yet; agent explain on that host shows why`;
    const rest = answer?.kind === 'failed' ? `\n  remedy: ${answer.remedy}` : '';
    return { exit: 'failed', text: `the switchover failed, ${now}${why}${rest}` };
  }
  return { exit: 'tempfail', text: 'the switchover continues in the background; see agent failovers' };
};

export const command: Command = {
  usage: ['[--to HOST] [--dry-run] [--timeout DURATION]', '--yes [--to HOST] [--force] [--timeout DURATION]'],
  about:
    'Checks whether a switchover is safe, and shows the plan. With --yes it switches over and shows each\n' +
    'step. Writes are refused for a few seconds.\n\n' +
    'Exits 0 when the new primary is writable, 1 if the switchover failed, 4 if it is refused, 3 if its\n' +
    'safety is unknown, 75 after the timeout. Without --yes it exits 2 if it could start.',
  options: [
    valued(
      'to',
      'HOST',
      'the new primary (name, address or instance id); default the replica that is least behind',
    ),
    dryRunOption,
    flag('yes', 'start the switchover'),
    flag(
      'force',
      "disconnect clients that would block the switchover, skip PostgreSQL's checkpoint, give up slots without a copy, and accept a target whose data differs",
    ),
    timeoutOption('switchover'),
  ],
  reach: ({ options }) => ({
    effect: withYes(options, 'looks'),
    on: 'member',
    safeOptions: ['to', 'dry-run'],
  }),
  run: naming(async (ctx) => {
    timeoutOf(ctx);
    const dry = optionFlag(ctx.options, 'dry-run');
    const go = optionFlag(ctx.options, 'yes') && !dry;
    const path = withQuery('/switchover', { to: ctx.options['to'], go, force: ctx.options['force'] });
    const planned = await needDaemon<SwitchoverReport>(ctx, 'POST', path, { deadlineMs: planMs });
    if (planned.begun === undefined) {
      emit(ctx, planned, () => switchoverText(planned));
      return planExit(ctx, planned.decision, dry);
    }
    ctx.stderr.write(`${switchoverText(planned)}\n`);
    // Running it again after an interruption would switch over a second time.
    const report = await watchSwitchover(ctx, planned).catch((error: unknown) => {
      if (ctx.signal.aborted)
        throw new OperatorError('tempfail', 'interrupted; the switchover goes on', 'agent status --watch');
      throw error;
    });
    const { exit, text } = endOf(report);
    emit(ctx, report, () => text);
    return exit;
  }),
};
