/** `agent rewind --to END [--from ID] [--yes]`: takes the whole live cluster back to a moment. */

import type { Rewinding } from '../../backup/backups.ts';
import { messageOf } from '../../lib/message.ts';
import { UsageError } from '../../model/usage-error.ts';
import type { StatusReport } from '../../status/reports/status.ts';
import {
  type Command,
  type CommandContext,
  emit,
  flag,
  needsYes,
  optionFlag,
  optionText,
  valued,
} from '../command.ts';
import { askOverview, needDaemon, tryDaemon } from './daemon-client.ts';
import { toOf, toOption } from './to-option.ts';
import { dryRunOption, timeoutOf, timeoutOption, watch } from './watch.ts';
import { backupsOf, doingOf } from './with-backups.ts';

interface RewindProgress {
  readonly steps: readonly string[];
  readonly isDone: boolean;
}

/** Reads the progress of a rewind. The agent restarts during it, and does not answer then. */
const clusterProgress = async (
  ctx: CommandContext,
  { incarnation }: { readonly incarnation: string },
): Promise<RewindProgress> => {
  const own = await tryDaemon(ctx, 'GET', '/status');
  if (own?.status !== 200 || (own.body as Partial<StatusReport>).members?.incarnation !== incarnation)
    return { steps: [], isDone: false };
  const { members = [], durability } = (await askOverview(ctx).catch(() => undefined)) ?? {};
  const primary = members.find(({ state }) => state === 'writable');
  const streaming = members.filter(({ streams }) => streams === true);
  return {
    steps: [
      'all servers are stopped and their data is moved aside; one host restores the backup',
      ...members.filter((member) => member.primary).map(({ name }) => `${name} has the restored data`),
      ...streaming.map(({ name }) => `${name} has a copy, and replicates`),
    ],
    isDone:
      primary !== undefined && durability?.commitsWait !== true && streaming.length === members.length - 1,
  };
};

const watchRewind = (ctx: CommandContext, { end }: Rewinding): Promise<RewindProgress> => {
  const poll = async () =>
    typeof end === 'function' ? { steps: [], isDone: await end() } : clusterProgress(ctx, end);
  const began = Date.now();
  return watch<RewindProgress, string>(
    ctx,
    { steps: ['the rewind is ordered, and continues without this command'], isDone: false },
    {
      poll,
      stepsOf: ({ steps }) => ({ steps, elapsedMs: Date.now() - began }),
      stepText: (step) => step,
      isOver: ({ isDone }) => isDone,
    },
  );
};

export const command: Command = {
  usage: ['--to END [--from ID] [--dry-run]', '--to END [--from ID] --yes [--timeout DURATION]'],
  about:
    'Restores the data of all hosts to a point in time, from a backup and the archived logs. It\n' +
    'shows which transactions would be discarded. With --yes it archives those, stops all servers, keeps\n' +
    'their data on the same disk, and restores. After the loss of all hosts, --to latest restores the\n' +
    'cluster in the same group. A single PostgreSQL server runs during its restore, and then restarts.\n\n' +
    'Exits 0 when all servers have the data, 4 if it is refused, 75 after the timeout. Without --yes it\n' +
    'exits 2 if it could start.',
  options: [
    {
      ...toOption,
      summary:
        "restore up to latest, or to just before a time: '2026-12-24 08:15:00' (UTC, or with +01:00), '5 minutes ago'",
    },
    valued('from', 'ID', 'the backup to start from; default the newest before that time'),
    valued('service', 'NAME', 'the service, if several have backups'),
    dryRunOption,
    flag('yes', 'start the rewind'),
    timeoutOption('rewind'),
  ],
  run: async (ctx) => {
    timeoutOf(ctx);
    const to = toOf(ctx);
    if (to === undefined || (typeof to === 'object' && 'gtid' in to))
      throw new UsageError(
        "rewind needs a point in time: --to '2026-12-24 08:15:00' (UTC), --to '5 minutes ago', or --to latest",
      );
    await needDaemon(ctx, 'GET', '/names');
    const doing = doingOf(ctx);
    const rewinding = await (await backupsOf(ctx)).planRewind({
      id: optionText(ctx.options, 'from'),
      to,
      doing,
    });
    const { plan, text, doneText } = rewinding;
    const isDry = optionFlag(ctx.options, 'dry-run');
    if (isDry || !optionFlag(ctx.options, 'yes')) {
      emit(ctx, plan, () => text);
      return isDry ? 'ok' : needsYes(ctx);
    }
    doing(text);
    await rewinding.order(ctx.env['SUDO_USER'] ?? ctx.env['USER'] ?? 'root');
    // Otherwise the agent would read the order at its next cycle. It may restart before it answers.
    await tryDaemon(ctx, 'POST', '/cycle', { deadlineMs: 2_000 });
    const { isDone } = await watchRewind(ctx, rewinding).catch((error: unknown) => {
      // The usual remedy after Ctrl-C, to run it again, would order a second rewind.
      if (ctx.signal.aborted) return { isDone: false };
      throw error;
    });
    if (isDone)
      await rewinding
        .backUp?.()
        .catch((error: unknown) => doing(`no backup was made: ${messageOf(error)}; run agent backup now`));
    const report = { ...plan, result: isDone ? 'done' : 'running' };
    emit(ctx, report, () =>
      isDone
        ? doneText
        : 'the rewind continues in the background; see agent status, and run agent backup now when it is done',
    );
    return isDone ? 'ok' : 'tempfail';
  },
};
