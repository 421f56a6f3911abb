/** `agent promote --writer-gone [--dry-run] [--yes] …`: the last resort when the primary is gone and no failover happens. */

import { OperatorError } from '../../model/errors.ts';
import { type PromotionReport, promotionStepText, promotionText } from '../../operations/promotion/report.ts';
import { objectionText } from '../../operations/switchover/report.ts';
import { type Command, emit, flag, optionFlag, valued } from '../command.ts';
import { withYes } from '../reach.ts';
import { needDaemon, withQuery } from './daemon-client.ts';
import { naming } from './naming.ts';
import { dryRunOption, type Ending, planExit, timeoutOf, timeoutOption, watchBegun } from './watch.ts';

/** Timeout, ms. The decision takes a whole cycle. */
const planMs = 60_000;

const endOf = ({ begun, epoch, to, reasons }: PromotionReport): Ending => {
  switch (begun?.result) {
    case 'done':
      return { exit: 'ok', text: `${to?.instance} is the primary of epoch ${epoch}` };
    case 'overtaken':
      return {
        exit: 'failed',
        text: `another host holds epoch ${epoch}, or a higher one; see agent failovers`,
      };
    case 'dropped':
      return {
        exit: 'refused',
        text: [
          'no epoch was claimed, because the promotion is now refused:',
          ...reasons.map(objectionText),
        ].join('\n'),
      };
    default: {
      const waiting = begun?.waiting === undefined ? '' : ` (${begun.waiting})`;
      return {
        exit: 'tempfail',
        text: `the promotion continues in the background${waiting}; see agent failovers`,
      };
    }
  }
};

export const command: Command = {
  usage: [
    '--writer-gone [--to HOST] [--dry-run] [--give-up-transactions]',
    '--writer-gone --yes [--to HOST] [--give-up-transactions] [--timeout DURATION]',
  ],
  about:
    'Run it on the host to be promoted, when no automatic failover happens. It checks that EC2 reports\n' +
    'the recorded primary as stopped or terminated, that a majority of the voters answers, and that no\n' +
    'voter has transactions that this host lacks. It then shows the plan, or every unmet condition.\n\n' +
    'With --yes this host claims the next epoch and becomes writable, as after any failover. With static\n' +
    'members nothing can confirm that the primary is gone: --yes is your confirmation, and the agent\n' +
    'waits for the old lease to expire. Running the command again continues the promotion.\n\n' +
    'Exits 0 when this host is writable, 1 if another host claimed the epoch, 4 if it is refused, 3 if\n' +
    'its safety cannot be determined, 75 after the timeout. Without --yes it exits 2 if it could start.',
  options: [
    flag('writer-gone', 'confirm that the recorded primary is permanently gone; required'),
    valued('to', 'HOST', 'refuse unless this host is HOST (name, address or instance id)'),
    dryRunOption,
    flag('yes', 'promote this host'),
    flag('give-up-transactions', 'promote even if this host lacks transactions, which are listed'),
    timeoutOption('promotion'),
  ],
  reach: ({ options }) => ({ effect: withYes(options, 'works'), on: 'host' }),
  run: naming(async (ctx) => {
    if (!optionFlag(ctx.options, 'writer-gone'))
      throw new OperatorError(
        'usage',
        'agent promote is only for a primary that is permanently gone',
        'confirm that with --writer-gone; if the primary is alive, use agent switchover',
      );
    timeoutOf(ctx);
    const dry = optionFlag(ctx.options, 'dry-run');
    const path = withQuery('/promotion', {
      to: ctx.options['to'],
      'give-up': ctx.options['give-up-transactions'],
      go: optionFlag(ctx.options, 'yes') && !dry,
    });
    const planned = await needDaemon<PromotionReport>(ctx, 'POST', path, { deadlineMs: planMs });
    if (planned.begun === undefined) {
      emit(ctx, planned, () => promotionText(planned));
      return planExit(ctx, planned.decision, dry);
    }
    ctx.stderr.write(`${promotionText(planned)}\n`);
    const report = await watchBegun(ctx, '/promotion', planned, { stepText: promotionStepText });
    const { exit, text } = endOf(report);
    emit(ctx, report, () => text);
    return exit;
  }),
};
