/** `agent rebuild [--yes] [--discard] …`: replaces the data of this host's server with a copy from the other hosts. */

import { type Exit, OperatorError } from '../../model/errors.ts';
import { objectionText } from '../../operations/switchover/report.ts';
import {
  goingText,
  type RebuildReport,
  rebuildStepText,
  rebuildText,
  waitingText,
} from '../../status/reports/rebuild.ts';
import { type Command, type CommandContext, emit, flag, optionFlag } from '../command.ts';
import { withYes } from '../reach.ts';
import { needDaemon, withQuery } from './daemon-client.ts';
import { naming } from './naming.ts';
import { dryRunOption, type Ending, planExit, timeoutOf, timeoutOption, watchBegun } from './watch.ts';

/** Timeout, ms. The plan takes a whole cycle, and measuring a large data directory takes time too. */
const planMs = 90_000;

const ask = (ctx: CommandContext, path: string, go: boolean): Promise<RebuildReport> => {
  const { discard, anyway, copy } = ctx.options;
  return needDaemon(ctx, 'POST', withQuery(path, { discard, anyway, copy, go }), { deadlineMs: planMs });
};

const endOf = ({ begun, reasons, kept }: RebuildReport): Ending => {
  if (begun?.result === 'done') {
    const old =
      kept.length === 0
        ? ''
        : `; once you no longer need the old data in ${kept.at(-1)}: agent rebuild --forget`;
    return { exit: 'ok', text: `this server replicates from the primary again${old}` };
  }
  if (begun?.result === 'dropped')
    return {
      exit: 'refused',
      text: ['no data was touched, because the rebuild is now refused:', ...reasons.map(objectionText)].join(
        '\n',
      ),
    };
  const waiting = begun?.waiting === undefined ? '' : ` (${begun.waiting})`;
  if (begun?.result === 'failed')
    return {
      exit: 'failed',
      text: `the applier of the new server has stopped at an error${waiting}; to start over with a copy of the primary: agent rebuild --copy --yes`,
    };
  return { exit: 'tempfail', text: `the rebuild continues in the background${waiting}; see agent status` };
};

const show = (ctx: CommandContext, report: RebuildReport, dry: boolean): Exit => {
  emit(ctx, report, () => rebuildText(report));
  const { decision, kept, forgets = false } = report;
  const isNothing = decision === 'well' || (decision === 'forget' && kept.length === 0);
  return planExit(ctx, decision, dry || isNothing || forgets);
};

export const command: Command = {
  usage: [
    '[--dry-run] [--discard] [--anyway] [--copy]',
    '--yes [--discard] [--anyway] [--copy] [--timeout DURATION]',
    '--forget [--yes] [--discard]',
  ],
  about:
    'Run it on a replica that has errant transactions, differs from the primary, or can no longer\n' +
    'replicate. It shows which transactions would be lost, where the old data goes, and which host is the\n' +
    'donor. With --yes it replaces the data and shows each step. Running the command again continues the\n' +
    'rebuild. The old data stays on this host until --forget removes it.\n\n' +
    'Exits 0 when the server has caught up, 1 if its applier fails before that, 4 if it is refused, 3 if\n' +
    'its safety cannot be determined, 75 after the timeout. Without --yes it exits 2 if it could start.',
  options: [
    dryRunOption,
    flag('yes', 'start the rebuild, or with --forget the removal'),
    flag('discard', 'delete the old data instead of keeping it, as on a disk without room for both'),
    flag('anyway', 'rebuild even a healthy replica'),
    flag('copy', "copy the primary's data, even if its logs or a replica could supply it"),
    flag('forget', 'remove the old data that earlier rebuilds kept'),
    timeoutOption('rebuild'),
  ],
  reach: ({ options }) => ({
    effect: withYes(options, 'works'),
    on: 'host',
    safeOptions: ['dry-run', 'yes', 'anyway', 'copy', 'timeout'],
  }),
  run: naming(async (ctx) => {
    timeoutOf(ctx);
    const other = ['anyway', 'copy'].find((name) => optionFlag(ctx.options, name));
    if (optionFlag(ctx.options, 'forget') && other !== undefined)
      throw new OperatorError('usage', `--${other} and --forget cannot be combined`, 'leave one of them out');
    const dry = optionFlag(ctx.options, 'dry-run');
    const go = optionFlag(ctx.options, 'yes') && !dry;
    if (optionFlag(ctx.options, 'forget')) return show(ctx, await ask(ctx, '/rebuild-forget', go), dry);
    const planned = await ask(ctx, '/rebuild', go);
    if (planned.begun === undefined) return show(ctx, planned, dry);
    if (!go) {
      emit(ctx, planned, () => goingText(planned));
      return dry ? 'ok' : 'tempfail';
    }
    ctx.stderr.write(`${rebuildText(planned)}\n`);
    const report = await watchBegun(ctx, '/rebuild', planned, {
      stepText: rebuildStepText,
      waitsOf: ({ begun }) => (begun?.waiting === undefined ? [] : [waitingText(begun.waiting)]),
    });
    const { exit, text } = endOf(report);
    emit(ctx, report, () => text);
    return exit;
  }),
};
