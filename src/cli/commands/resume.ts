/** `agent resume [--cluster | --retry [STAGE]]`: ends a pause, or a stage's backoff. */

import type { Exit } from '../../model/errors.ts';
import { UsageError } from '../../model/usage-error.ts';
import type { ClusterPauseReport } from '../../status/reports/cluster-pause.ts';
import type { PeersReport } from '../../status/reports/peers.ts';
import { type Command, type CommandContext, emit, flag, optionFlag } from '../command.ts';
import { callerOf } from '../record.ts';
import { askDaemon, needDaemon, withQuery } from './daemon-client.ts';
import { clusterMs } from './pause.ts';

const resumeCluster = async (ctx: CommandContext): Promise<Exit> => {
  const path = `/cluster-resume?${new URLSearchParams({ by: callerOf(ctx) })}`;
  const answer = await needDaemon<ClusterPauseReport>(ctx, 'POST', path, { deadlineMs: clusterMs });
  emit(ctx, answer, () => 'resumed, on the whole cluster');
  if (answer.recoveries === 'enabled') return 'ok';
  const why = answer.because === undefined ? '' : `: ${answer.because}`;
  ctx.stderr.write(`recoveries are still ${answer.recoveries}${why}; see agent check\n`);
  return 'tempfail';
};

/** Mentions a pause of the cluster: an operator who resumes one agent may have meant to resume the cluster. */
const mentionClusterPause = async (ctx: CommandContext): Promise<void> => {
  const answer = await askDaemon(ctx, 'GET', '/peers');
  const pause = answer?.status === 200 ? (answer.body as PeersReport).clusterPause : undefined;
  if (pause === undefined) return;
  ctx.stderr.write(
    `the cluster is paused by ${pause.by} until ${pause.until}; to end that pause: agent resume --cluster\n`,
  );
};

export const command: Command = {
  usage: ['', '--cluster', '--retry [STAGE]'],
  about:
    "Ends the pause of this host's agent. With --cluster it also ends a pause of the whole cluster, no\n" +
    'matter who requested it. With --retry it runs a failed stage again without waiting for its backoff;\n' +
    'without STAGE, all failed stages.',
  options: [
    flag('cluster', 'enable automatic recovery in the whole cluster again'),
    flag('retry', 'retry failed stages now'),
  ],
  maxArgs: 1,
  reach: ({ options }) => ({
    effect: 'changes',
    on: options['cluster'] ? 'member' : 'host',
    safeOptions: ['retry'],
  }),
  run: async (ctx) => {
    const stage = ctx.args[0];
    const retry = optionFlag(ctx.options, 'retry');
    // A pause holds all stages. It cannot be ended for just one.
    if (stage !== undefined && !retry)
      throw new UsageError(`resume: "${stage}" needs --retry: agent resume --retry ${stage}`, 'resume');
    if (optionFlag(ctx.options, 'cluster')) {
      if (retry) throw new UsageError('resume: --cluster and --retry cannot be combined', 'resume');
      return resumeCluster(ctx);
    }
    await needDaemon(ctx, 'POST', retry ? withQuery('/retry', { stage }) : '/resume');
    if (retry) {
      const text = `will be tried again now${stage === undefined ? '' : `: ${stage}`}`;
      emit(ctx, { schema: 'hostkeel/retry/1', stage }, () => text);
      return 'ok';
    }
    // The same schema as for `agent pause`, without a pause in it.
    emit(ctx, { schema: 'hostkeel/pause/1' }, () => 'resumed');
    await mentionClusterPause(ctx);
    return 'ok';
  },
};
