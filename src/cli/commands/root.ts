/** `agent root check | prepare | cancel`: this host's part in the replacement of its root volume. */

import type { Exit } from '../../model/errors.ts';
import { namedImageTags } from '../../model/image-tags.ts';
import { endsByItself, type RootReport } from '../../model/root-replacement.ts';
import { type Command, type CommandContext, emit, flag, repeated } from '../command.ts';
import { bugReporter } from '../failure.ts';
import { needDaemon, withQuery } from './daemon-client.ts';
import { version } from './version.ts';

/** More than the daemon takes to leave the in-sync set and to run a cycle, ms. */
const deadlineMs = 180_000;

const textOf = (action: string, { obstacles, prepared, savedIn }: RootReport): string => {
  if (obstacles.length > 0)
    return obstacles.map(({ because, remedy }) => `${because}\n  ${remedy}`).join('\n');
  if (prepared)
    return `the root volume can be replaced now${savedIn ? `; the agent's state is saved in ${savedIn}` : ''}`;
  return action === 'check'
    ? 'nothing would be lost with the root volume, and the cluster can spare this host'
    : 'this host takes its part in the cluster';
};

const exitOf = ({ obstacles }: RootReport): Exit => {
  if (obstacles.length === 0) return 'ok';
  return obstacles.every(endsByItself) ? 'tempfail' : 'refused';
};

/** An image must have the same, except for the release. */
const tagsOf = async (ctx: CommandContext) => {
  const { observeTags } = await import('../../image/run.ts');
  return namedImageTags(
    await observeTags(version.version, { ...ctx, doing: () => undefined, onBug: bugReporter(ctx) }),
  );
};

export const command: Command = {
  usage: [
    'check|prepare [--discard SERVICE]… [--new-configuration] [--downtime] [--degraded] [--force]',
    'cancel',
  ],
  about:
    'agent fleet image runs these on each host. You need them only to replace a root volume with another tool.\n' +
    'A host that still has its root volume 30 minutes after "prepare" cancels by itself.\n\n' +
    'Exits 4 if an operator has to act first, and 75 if the cluster cannot spare the host now or the host is making a backup.',
  actions: {
    check: 'list what keeps the root volume from being replaced',
    prepare: "leave the in-sync set, and save the agent's state on the data volume",
    cancel: 'undo "prepare"',
  },
  options: [
    repeated('discard', 'SERVICE', 'give up the data that this described service has on the root volume'),
    flag('new-configuration', 'give up the edits of the configuration that were made on this host'),
    flag('downtime', 'accept that clients cannot do without this host'),
    flag('degraded', 'accept a degraded cluster, if it can fail over and all its replicas stream'),
    flag('force', 'do not ask whether the cluster can spare this host, and do not wait for its backup'),
  ],
  reach: ({ args }) => ({ effect: args[0] === 'check' ? 'looks' : 'changes', on: 'host' }),
  run: async (ctx) => {
    const [action = ''] = ctx.args;
    const { discard, 'new-configuration': anew, downtime, degraded, force } = ctx.options;
    const query = { discard, 'new-configuration': anew, downtime, degraded, force };
    const method = action === 'check' ? 'GET' : 'POST';
    const report = await needDaemon<RootReport>(ctx, method, withQuery(`/root/${action}`, query), {
      deadlineMs,
    });
    const tags = action === 'check' ? await tagsOf(ctx) : undefined;
    emit(ctx, { ...report, tags }, () => textOf(action, report));
    return exitOf(report);
  },
};
