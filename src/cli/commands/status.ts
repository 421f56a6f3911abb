/** `agent status [--verbose] [--watch]`: an overview of the cluster, then its problems. */

import { readVitals } from '../../host/vitals/read.ts';
import { repeat } from '../../lib/poll.ts';
import { styled } from '../../lib/style.ts';
import { type Exit, OperatorError } from '../../model/errors.ts';
import { checkExit } from '../../status/reports/check.ts';
import { overviewWith, statusWith } from '../../status/reports/on-disk.ts';
import { besideHealth } from '../../status/reports/sentence.ts';
import type { StatusReport } from '../../status/reports/status.ts';
import { statusOverviewText, statusText } from '../../status/reports/status-text.ts';
import { vitalsText } from '../../status/reports/vitals.ts';
import { type Command, type CommandContext, emit, flag, optionFlag } from '../command.ts';
import { askOverview, needDaemon } from './daemon-client.ts';
import { compareDiskWithDaemon } from './on-disk.ts';
import { homeOption, showUp } from './up-status.ts';

const watchMs = 1_000;

const show = async (ctx: CommandContext): Promise<Exit> => {
  const [service] = ctx.args;
  if (service !== undefined) return (await import('./service-status.ts')).showService(ctx, service);
  const up = await showUp(ctx);
  if (up !== undefined) return up;
  const style = styled(ctx.colour);
  // First, so that the cycle which is shown is no older than the files that are called applied.
  const disk = await compareDiskWithDaemon(ctx);
  const asked = needDaemon<StatusReport>(ctx, 'GET', '/status');
  const [host, overview] = await Promise.all([
    asked.then(
      (status) => statusWith(status, disk),
      (error: unknown) => ({ error }),
    ),
    askOverview(ctx).then((found) => found && overviewWith(found, disk)),
  ]);
  if ('error' in host) {
    if (overview === undefined || ctx.format === 'json') throw host.error;
    ctx.stdout.write(statusOverviewText(overview, undefined, style));
    return 'tempfail';
  }
  if (overview === undefined) {
    emit(ctx, host, () => statusText(host, style, Date.now()));
    return 'ok';
  }
  const { schema: _, ...cluster } = overview;
  const details = optionFlag(ctx.options, 'verbose')
    ? `\n${statusText({ ...host, sentence: besideHealth(host.sentence, overview) }, style, Date.now(), overview)}`
    : '';
  const vitals = optionFlag(ctx.options, 'verbose') ? await readVitals(ctx.signal) : undefined;
  const report = { ...host, cluster, vitals };
  emit(
    ctx,
    report,
    () => statusOverviewText(overview, host, style) + details + (vitals ? vitalsText(vitals) : ''),
  );
  return checkExit(overview);
};

/** Drawn in one write, so that nothing flickers. An agent that restarts is shown as that, and waited for. */
const redraw = async (ctx: CommandContext): Promise<Exit> => {
  let frame = '';
  const stdout = { write: (text: string) => (frame += text) };
  const exit = await show({ ...ctx, stdout }).catch((error: unknown): Exit => {
    if (
      !(error instanceof OperatorError) ||
      ctx.format === 'json' ||
      ['noperm', 'usage'].includes(error.exit)
    )
      throw error;
    frame = `${error.message}\n  remedy: ${error.remedy}\n`;
    return error.exit;
  });
  const before = ctx.colour ? '\u001b[H\u001b[2J' : `--- ${new Date().toISOString()}\n`;
  ctx.stdout.write(ctx.format === 'json' ? frame : before + frame);
  return exit;
};

export const command: Command = {
  usage: ['[--verbose] [--watch]', 'SERVICE [--watch]'],
  about:
    'Prints a table of the members, a one-sentence summary, and each problem with its remedy. On a host\n' +
    'without a cluster the table lists the services. It warns if the configuration on disk differs from\n' +
    'the one in force.\n\n' +
    'With SERVICE, shows its process, checks and problems on this host, and exits by its health.\n\n' +
    'Exits 0 if all is healthy, 1 if the cluster is degraded or down, 3 if its state is unknown to this\n' +
    "host, 75 until the agent's first cycle has finished, 69 if the agent is not running.",
  options: [
    flag('verbose', "also show this host's stages, digests, instance ids and vitals"),
    flag('watch', 'refresh every second until interrupted'),
    homeOption,
  ],
  maxArgs: 1,
  reach: ({ args }) => ({
    effect: 'looks',
    on: args.length === 0 ? 'member' : 'host',
    safeOptions: ['verbose', 'watch'],
  }),
  run: async (ctx) => {
    if (!optionFlag(ctx.options, 'watch')) return show(ctx);
    await repeat({ everyMs: watchMs, signal: ctx.signal }, () =>
      redraw(ctx).catch((error: unknown) => {
        if (!ctx.signal.aborted) throw error;
      }),
    );
    return 'ok';
  },
};
