/** `agent remove SERVICE [--yes] …`: takes a service that has left the configuration off this host. */

import { OperatorError } from '../../model/errors.ts';
import type { RemovalRequest } from '../../model/footprint.ts';
import { type RemovalReport, removalCommand, removalText } from '../../status/reports/removal.ts';
import {
  type Command,
  type CommandContext,
  emit,
  flag,
  optionFlag,
  optionList,
  repeated,
} from '../command.ts';
import { withYes } from '../reach.ts';
import { askIfRunning } from './daemon-client.ts';

/** A large directory takes long to remove, ms. */
const answerMs = 60 * 60_000;

const removalRequestOf = ({ args: [service], options }: CommandContext): RemovalRequest => {
  if (service === undefined)
    throw new OperatorError('usage', 'no service is named', 'agent status lists those that can be removed');
  const confirmed = optionList(options, 'confirm');
  const data = optionFlag(options, 'data');
  if (confirmed.length > 0 && !data)
    throw new OperatorError(
      'usage',
      '--confirm is for --data',
      'add --data, or leave out --confirm to keep the data',
    );
  const dependencies = optionFlag(options, 'with-dependencies');
  return { service, dependencies, data, confirmed, go: optionFlag(options, 'yes') };
};

/** Without a daemon this process takes the agent's lock, and does the work. */
const withoutDaemon = async (ctx: CommandContext, request: RemovalRequest): Promise<RemovalReport> => {
  const [{ lockAgent }, { openAgent }, { removeService }] = await Promise.all([
    import('../../host/lock/agent.ts'),
    import('../../daemon/wiring/open.ts'),
    import('../wiring/remove.ts'),
  ]);
  using _lock = lockAgent(ctx.paths, 'agent remove');
  const { adapters, state, agent } = await openAgent({ ...ctx, acts: true });
  const { config } = await agent.assembly(ctx.signal);
  return await removeService(request, { adapters, state, paths: ctx.paths, config }, ctx.signal);
};

export const command: Command = {
  usage: [
    'SERVICE [--with-dependencies] [--yes]',
    'SERVICE [--with-dependencies] --data [--confirm NAME]… [--yes]',
  ],
  about:
    'Applies to a service with the profile service, postgresql or router that is no longer in the\n' +
    'configuration. It lists the unit and files of the service, and with --yes stops and removes them.\n' +
    'Packages and users stay. Data is deleted only with --data and --confirm, and only if the agent\n' +
    'created it. The command may be interrupted and run again.\n\n' +
    'Exits 4 if it is refused, and 2 without --yes.',
  options: [
    flag('yes', 'remove the service'),
    flag(
      'with-dependencies',
      'also remove its dependencies, unless they are configured or another service needs them',
    ),
    flag('data', 'also delete the data, permanently'),
    repeated('confirm', 'NAME', 'with --data: name each service whose data is to be deleted'),
  ],
  maxArgs: 1,
  reach: ({ options }) => ({ effect: withYes(options, 'works'), on: 'host' }),
  run: async (ctx) => {
    const request = removalRequestOf(ctx);
    const asked = { body: request, deadlineMs: answerMs };
    const report =
      (await askIfRunning<RemovalReport>(ctx, 'POST', '/remove', asked)) ??
      (await withoutDaemon(ctx, request));
    emit(ctx, report, () => removalText(report));
    if (report.done) return 'ok';
    ctx.stderr.write(`nothing was done; to do it: ${removalCommand(request, report)}\n`);
    return 'pending';
  },
};
