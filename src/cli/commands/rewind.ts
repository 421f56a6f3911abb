/** `agent rewind --to END [--from ID] [--yes]`: takes the whole live cluster back to a moment. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Rewinding } from '../../backup/backups.ts';
import { messageOf } from '../../lib/message.ts';
import { UsageError } from '../../model/usage-error.ts';
import { printable } from '../../status/overview/text.ts';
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
import { withYes } from '../reach.ts';
import { callerOf } from '../record.ts';
import { askOverview, needDaemon, tryDaemon } from './daemon-client.ts';
import { toOf, toOption } from './to-option.ts';
import { dryRunOption, timeoutOf, timeoutOption, watch } from './watch.ts';
import { backupsOf, doingOf } from './with-backups.ts';

const backupPollMs = 2_000;

interface RewindProgress {
  readonly steps: readonly string[];
  readonly waits?: readonly string[];
  /** All servers have the data. */
  readonly isDone: boolean;
  readonly lacksBackup?: boolean;
}

/** Reads the progress of a rewind. The agent restarts during it, and does not answer then. */
const clusterProgress = async (
  ctx: CommandContext,
  { incarnation }: { readonly incarnation: string },
): Promise<RewindProgress> => {
  const own = await tryDaemon(ctx, 'GET', '/status');
  if (own?.status !== 200) return { steps: [], isDone: false };
  const { members = [], problems = [], durability } = (await askOverview(ctx).catch(() => undefined)) ?? {};
  const waits = problems.filter(({ cause }) => cause === undefined).map(({ because }) => printable(because));
  if ((own.body as Partial<StatusReport>).members?.incarnation !== incarnation)
    return { steps: [], waits, isDone: false };
  const primary = members.find(({ state }) => state === 'writable');
  const streaming = members.filter(({ streams }) => streams === true);
  // The change to lossless commits interrupts the writes once more.
  const isDurable = durability?.wanted !== 'lossless' || durability.inForce === 'lossless';
  return {
    steps: [
      'all servers are stopped and their data is moved aside; one host restores the backup',
      ...members.filter((member) => member.primary).map(({ name }) => `${name} has the restored data`),
      ...streaming.map(({ name }) => `${name} has a copy, and replicates`),
    ],
    waits,
    isDone:
      primary !== undefined &&
      isDurable &&
      durability?.commitsWait !== true &&
      streaming.length === members.length - 1,
  };
};

const watchRewind = (ctx: CommandContext, { end, isBackedUp }: Rewinding): Promise<RewindProgress> => {
  let done: RewindProgress | undefined;
  const poll = async (): Promise<RewindProgress> => {
    // Each look at the backups lists the target.
    if (done !== undefined) await sleep(backupPollMs, undefined, { signal: ctx.signal });
    const now =
      done ??
      (typeof end === 'function' ? { steps: [], isDone: await end() } : await clusterProgress(ctx, end));
    if (!now.isDone || isBackedUp === undefined) return now;
    done = {
      steps: [...now.steps, 'all servers have the data, and an agent makes a backup of it'],
      isDone: true,
    };
    return { ...done, lacksBackup: !(await isBackedUp().catch(() => false)) };
  };
  const began = Date.now();
  return watch<RewindProgress, string>(
    ctx,
    { steps: ['the rewind is ordered, and continues without this command'], isDone: false },
    {
      poll,
      stepsOf: ({ steps }) => ({ steps, elapsedMs: Date.now() - began }),
      stepText: (step) => step,
      isOver: ({ isDone, lacksBackup }) => isDone && !lacksBackup,
      waitsOf: ({ waits = [] }) => waits,
    },
  );
};

export const command: Command = {
  usage: ['--to END [--from ID] [--dry-run]', '--to END [--from ID] --yes [--timeout DURATION]'],
  about:
    'Restores the data of all hosts to a point in time, from a backup and the archived logs. It\n' +
    'shows which transactions would be discarded. With --yes it archives those, stops all servers, keeps\n' +
    'their data on the same disk, and restores. After the loss of all hosts, --to latest restores the\n' +
    'cluster in the same group. A single PostgreSQL server runs during its restore, and then restarts.\n' +
    'A closed terminal does not end the command; Ctrl-C cancels a rewind that is not ordered yet.\n\n' +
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
  reach: ({ options }) => ({
    effect: withYes(options, 'works'),
    // One of several services may be a single server, which each host has for itself.
    on: options['service'] === undefined ? 'member' : 'host',
    safeOptions: ['to', 'from', 'service', 'dry-run', 'yes', 'timeout'],
  }),
  run: async (ctx) => {
    timeoutOf(ctx);
    const to = toOf(ctx);
    if (to === undefined || (typeof to === 'object' && 'gtid' in to))
      throw new UsageError(
        "rewind needs a point in time: --to '2026-12-24 08:15:00' (UTC), --to '5 minutes ago', or --to latest",
      );
    const isDry = optionFlag(ctx.options, 'dry-run');
    const goes = optionFlag(ctx.options, 'yes') && !isDry;
    // A backup or a restore of hours may come before the order. Ctrl-C still cancels it, but a lost connection does not.
    if (goes) process.on('SIGHUP', () => undefined);
    await needDaemon(ctx, 'GET', '/names');
    const doing = doingOf(ctx);
    const rewinding = await (await backupsOf(ctx)).planRewind({
      id: optionText(ctx.options, 'from'),
      to,
      doing,
    });
    const { plan, text, doneText } = rewinding;
    if (!goes) {
      emit(ctx, plan, () => text);
      return isDry ? 'ok' : needsYes(ctx);
    }
    doing(text);
    await rewinding.order(callerOf(ctx));
    // Otherwise the agent would read the order at its next cycle. It may restart before it answers.
    await tryDaemon(ctx, 'POST', '/cycle', { deadlineMs: 2_000 });
    const { isDone, lacksBackup } = await watchRewind(ctx, rewinding).catch(
      (error: unknown): RewindProgress => {
        // The usual remedy after Ctrl-C, to run it again, would order a second rewind.
        if (ctx.signal.aborted) return { steps: [], isDone: false };
        throw error;
      },
    );
    if (lacksBackup) doing('the backup continues in the background; see agent backup list');
    if (isDone)
      await rewinding
        .backUp?.()
        .catch((error: unknown) => doing(`no backup was made: ${messageOf(error)}; run agent backup now`));
    const report = { ...plan, result: isDone ? 'done' : 'running' };
    emit(ctx, report, () =>
      isDone ? doneText : 'the rewind continues in the background, and a backup follows it; see agent status',
    );
    return isDone ? 'ok' : 'tempfail';
  },
};
