/**
 * `agent drill [--lose HOST | --graceful [--to HOST]]`: simulates a failover or switchover on every host; changes nothing.
 */

import { parseDuration, showDuration } from '../../lib/quantity.ts';
import { type Exit, OperatorError } from '../../model/errors.ts';
import { cutBounds } from '../../operations/drill/cut.ts';
import { type DrillReport, drillText } from '../../operations/drill/report.ts';
import { type Command, emit, flag, optionFlag, optionText, valued } from '../command.ts';
import { withYes } from '../reach.ts';
import { needDaemon, withQuery } from './daemon-client.ts';
import { naming } from './naming.ts';

/** Timeout, ms. A drill takes a whole cycle. */
const deadlineMs = 60_000;

const exits: { readonly [outcome in DrillReport['outcome']]: Exit } = {
  'one-writer': 'ok',
  blocked: 'failed',
  unknown: 'unknown',
  refused: 'refused',
};

const cutMsOf = (text: string | undefined): number | undefined => {
  if (text === undefined) return undefined;
  const ms = parseDuration(text) ?? 0;
  const { leastMs, mostMs } = cutBounds;
  if (ms >= leastMs && ms <= mostMs) return ms;
  throw new OperatorError(
    'usage',
    `--cut "${text}": expected a duration from ${showDuration(leastMs)} to ${showDuration(mostMs)}`,
    'use --cut 30s, which is long enough for a failover',
  );
};

export const command: Command = {
  usage: ['[--lose HOST]', '--graceful [--to HOST]', '--live [--cut DURATION] [--yes]'],
  about:
    "Simulates a failover by running the agents' real decision logic on their current status. For each\n" +
    'host it shows what the agent would do, how long it would wait for fencing, which actions would run,\n' +
    'and what would block it. It changes nothing. Exits 0 if the failover would end with one primary, 1\n' +
    'if not, 3 if that is unknown, 4 if there is nothing to simulate.\n\n' +
    'With --live the drill is real. The primary writes numbered rows during two switchovers and a\n' +
    'kill of the server, then reports each write outage and any lost commit. Exits 0 if no commit was\n' +
    'lost, 1 if one was, 3 if the drill did not finish, 4 if it is refused. Without --yes it shows the\n' +
    'plan and exits 2.',
  options: [
    valued(
      'lose',
      'HOST',
      'simulate the loss of this host (name, address or instance id); default the primary',
    ),
    flag('graceful', 'simulate a switchover instead of a loss'),
    valued('to', 'HOST', 'with --graceful: the new primary'),
    flag('live', 'run real switchovers and kill the server; needs --yes'),
    valued(
      'cut',
      'DURATION',
      'with --live: also cut the primary off from its peers for this time, such as 30s',
    ),
    flag('yes', 'with --live: run the drill'),
  ],
  reach: ({ options }) => ({
    effect: withYes(options, 'looks'),
    on: 'member',
    safeOptions: ['lose', 'graceful', 'to', 'live', 'cut', 'yes'],
  }),
  run: naming(async (ctx) => {
    const lose = optionText(ctx.options, 'lose');
    const to = optionText(ctx.options, 'to');
    const graceful = optionFlag(ctx.options, 'graceful');
    const live = optionFlag(ctx.options, 'live');
    const cut = optionText(ctx.options, 'cut');
    const asksLive = cut !== undefined || optionFlag(ctx.options, 'yes');
    if (live ? graceful || lose !== undefined || to !== undefined : asksLive)
      throw new OperatorError(
        'usage',
        '--live takes only --cut and --yes, and those are only for --live',
        'run agent drill --live --yes',
      );
    if (live) return (await import('./drill-live.ts')).liveDrill(ctx, cutMsOf(cut));
    if (graceful ? lose !== undefined : to !== undefined)
      throw new OperatorError(
        'usage',
        '--lose is for a loss, --to for a switchover',
        'use --lose HOST, or --graceful --to HOST',
      );
    const path = withQuery('/drill', { lose, to, graceful });
    const report = await needDaemon<DrillReport>(ctx, 'POST', path, { deadlineMs });
    emit(ctx, report, () => drillText(report));
    return exits[report.outcome];
  }),
};
