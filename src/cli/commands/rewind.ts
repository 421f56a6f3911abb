/** `agent rewind --to END [--from ID] [--yes]`: takes the whole live cluster back to a moment. */

import type { RewindOptions } from '../../backup/jobs/rewind.ts';
import {
  clusterRewindText,
  type RewindReport,
  rewindText,
  type ServiceRewindReport,
  serviceRewindText,
} from '../../backup/report/rewind.ts';
import { messageOf } from '../../lib/message.ts';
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
import { UsageError } from '../usage-error.ts';
import { askOverview, needDaemon, tryDaemon } from './daemon-client.ts';
import { toOf, toOption } from './to-option.ts';
import { dryRunOption, timeoutOf, timeoutOption, watch } from './watch.ts';

type Wanted = Pick<RewindOptions, 'id' | 'to' | 'doing'>;

interface RewindProgress {
  readonly steps: readonly string[];
  readonly isDone: boolean;
}

/** Reads the progress of a rewind. The agent restarts during it, and does not answer then. */
const poll = async (
  ctx: CommandContext,
  { incarnation }: Pick<RewindReport, 'incarnation'>,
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

const watchRewind = (ctx: CommandContext, poll: () => Promise<RewindProgress>): Promise<RewindProgress> => {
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

/** What differs between MySQL, and a cluster or a single server of PostgreSQL. */
interface Rewinding {
  readonly plan: RewindReport | ServiceRewindReport;
  readonly text: string;
  readonly order: () => Promise<void>;
  readonly poll: () => Promise<RewindProgress>;
  /** Absent: the new primary's agent starts the first backup. */
  readonly backUp?: () => Promise<unknown>;
  readonly doneText: string;
}

const userOf = ({ env }: CommandContext): string => env['SUDO_USER'] ?? env['USER'] ?? 'root';

const ofCluster = async (ctx: CommandContext, wanted: Wanted): Promise<Rewinding> => {
  const { backUpUnlessDone, orderRewind, planFor } = await import('../../backup/jobs/rewind.ts');
  const options = { ...ctx, ...wanted };
  const plan = await planFor(options);
  return {
    plan,
    text: rewindText(plan),
    order: () => orderRewind(options, plan, userOf(ctx)),
    poll: () => poll(ctx, plan),
    backUp: () => backUpUnlessDone(options),
    doneText: `${plan.cluster} is rewound; once you no longer need the old data, run agent rebuild --forget on each host`,
  };
};

/** Undefined if the command is about MySQL. */
const ofService = async (ctx: CommandContext, wanted: Wanted): Promise<Rewinding | undefined> => {
  const open = await (await import('../../backup/pgbackrest/jobs/open.ts')).findRepository(
    ctx,
    optionText(ctx.options, 'service'),
  );
  if (open === undefined) return undefined;
  const { isRewound, orderRewind, planRewind } = await import('../../backup/pgbackrest/jobs/rewind.ts');
  const { backUp } = await import('../../backup/pgbackrest/jobs/backup.ts');
  if (open.repository.isShared) {
    const cluster = await import('../../backup/pgbackrest/jobs/rewind-cluster.ts');
    const plan = await cluster.planClusterRewind(ctx, open, wanted);
    return {
      plan,
      text: clusterRewindText(plan),
      order: () => cluster.orderClusterRewind(ctx, open, { ...wanted, plan, by: userOf(ctx) }),
      poll: () => poll(ctx, plan),
      doneText: `${plan.cluster} is rewound; once you no longer need the old data, run rm -r ${plan.kept} on each host`,
    };
  }
  const plan = await planRewind(open, wanted);
  return {
    plan,
    text: serviceRewindText(plan),
    order: () => orderRewind(open, wanted),
    poll: async () => ({ steps: [], isDone: await isRewound(open) }),
    backUp: () => backUp(open, 'due'),
    doneText: `${plan.service} is rewound; once you no longer need the old data, run rm -r ${plan.kept}`,
  };
};

export const command: Command = {
  usage: ['--to END [--from ID] [--dry-run]', '--to END [--from ID] --yes [--timeout DURATION]'],
  about:
    'Restores the data of all hosts to a point in time, from a backup and the archived binary logs. It\n' +
    'shows which transactions would be discarded. With --yes it archives those, stops all servers, keeps\n' +
    'their data in lost+found, and restores. After the loss of all hosts, --to latest restores the\n' +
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
    const doing = (line: string): void => void ctx.stderr.write(`${line}\n`);
    const wanted = { id: optionText(ctx.options, 'from'), to, doing };
    const rewinding = (await ofService(ctx, wanted)) ?? (await ofCluster(ctx, wanted));
    const { plan, text, doneText } = rewinding;
    const isDry = optionFlag(ctx.options, 'dry-run');
    if (isDry || !optionFlag(ctx.options, 'yes')) {
      emit(ctx, plan, () => text);
      return isDry ? 'ok' : needsYes(ctx);
    }
    doing(text);
    await rewinding.order();
    // Otherwise the agent would read the order at its next cycle. It may restart before it answers.
    await tryDaemon(ctx, 'POST', '/cycle', { deadlineMs: 2_000 });
    const { isDone } = await watchRewind(ctx, rewinding.poll).catch((error: unknown) => {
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
