/** `agent upgrade`: gives all servers of the cluster a new version, finishes that, or takes it back. */

import { again, poll } from '../../lib/poll.ts';
import type { Exit } from '../../model/errors.ts';
import { docPage } from '../../model/remedies.ts';
import type { UpgradeReport, UpgradeRequest } from '../../model/upgrade.ts';
import { UsageError } from '../../model/usage-error.ts';
import {
  type Command,
  type CommandContext,
  emit,
  flag,
  needsYes,
  optionFlag,
  optionMs,
  optionText,
  valued,
} from '../command.ts';
import { withYes } from '../reach.ts';
import { needDaemon, withQuery } from './daemon-client.ts';
import { refuseOnPostgresql } from './mysql-only.ts';
import { naming } from './naming.ts';

// zod loads only here: help and completion must not wait for it.
const reports = () => import('../../operations/upgrade/report.ts');
const packages = () => import('../../upgrade/packages.ts');

const pollMs = 1_000;
/** ms. An answer may take a whole cycle, and the agent may restart while it is watched. */
const deadlineMs = 120_000;

const current = (ctx: CommandContext) => needDaemon<UpgradeReport>(ctx, 'GET', '/upgrade', { deadlineMs });

const isUnderWay = ({ state }: UpgradeReport): boolean => state === 'running' || state === 'kept';

const newestRelease = async ({ paths, signal }: CommandContext, to: string | undefined): Promise<string> => {
  const { systemPackages } = await import('../../host/packages/index.ts');
  const { systemProcesses } = await import('../../host/processes/system.ts');
  await systemPackages(paths.root, systemProcesses()).refresh({ signal, deadlineMs: 600_000 });
  return (await (await packages()).findRelease(to, signal)).version;
};

const requestOf = async (ctx: CommandContext): Promise<UpgradeRequest> => {
  const given = optionText(ctx.options, 'to');
  const goal = (['finish', 'rollback'] as const).find((name) => optionFlag(ctx.options, name)) ?? 'upgrade';
  const request = { goal, backups: !optionFlag(ctx.options, 'no-backup') } as const;
  const now = await current(ctx);
  if (isUnderWay(now)) return `${now.to}.`.startsWith(`${given}.`) ? request : { ...request, to: given };
  return goal !== 'upgrade' && given === undefined
    ? request
    : { ...request, to: await newestRelease(ctx, given) };
};

const hasFailed = ({ hosts }: UpgradeReport): boolean => hosts.some(({ failure }) => failure !== undefined);

/** Prints each host's activity when it changes. A failure from before the command is not reported until it has happened again. */
const watch = async (
  ctx: CommandContext,
  first: UpgradeReport,
  timeoutMs: number,
): Promise<UpgradeReport> => {
  const began = Date.now();
  const shown = new Map<string, string>();
  let report = first;
  let answered = began;
  let awaitsRetry = hasFailed(first);
  let isFirst = true;
  return poll({ everyMs: pollMs, signal: ctx.signal }, async () => {
    try {
      if (!isFirst) {
        report = await current(ctx);
        answered = Date.now();
      }
    } catch (error) {
      if (Date.now() - answered > deadlineMs) throw error;
    }
    isFirst = false;
    const elapsedMs = Date.now() - began;
    for (const { instance, activity } of report.hosts) {
      if ((shown.get(instance) ?? '') !== activity)
        ctx.stderr.write(
          `${(elapsedMs / 1_000).toFixed(0).padStart(5)} s  ${instance}: ${activity || 'has no step left'}\n`,
        );
      shown.set(instance, activity);
    }
    awaitsRetry &&= hasFailed(report) && elapsedMs < deadlineMs;
    if (report.state !== 'running' || (hasFailed(report) && !awaitsRetry) || elapsedMs >= timeoutMs)
      return report;
    return again;
  });
};

const conflicts = [
  ['finish', 'rollback'],
  ['rollback', 'to'],
] as const;

const run = async (ctx: CommandContext): Promise<Exit> => {
  if (['check', 'scratch', 'service'].some((name) => ctx.options[name]))
    return (await import('./upgrade-check.ts')).runCheck(ctx);
  await refuseOnPostgresql(
    ctx,
    'a major upgrade of PostgreSQL is a move into a new cluster, and a minor upgrade needs only the new package on each host',
    `rehearse with agent upgrade --check, then follow ${docPage('postgresql/upgrades')}`,
  );
  const both = conflicts.find((names) => names.every((name) => ctx.options[name]));
  if (both !== undefined) throw new UsageError(`--${both[0]} and --${both[1]} exclude each other`);
  (await packages()).checkVersion(optionText(ctx.options, 'to'));
  const timeoutMs = optionMs(ctx.options, 'timeout', '90s or 2h') ?? Number.POSITIVE_INFINITY;
  const go = optionFlag(ctx.options, 'yes');
  const { upgradeText } = await reports();
  const { goal, to, backups } = await requestOf(ctx);
  const path = withQuery('/upgrade', { goal, to: to || undefined, backups, go });
  const asked = await needDaemon<UpgradeReport>(ctx, 'POST', path, { deadlineMs });
  const { plan, ...first } = asked;
  if (!go || first.state !== 'running') {
    const isCurrent = plan === undefined && to !== undefined;
    emit(ctx, asked, () =>
      isCurrent
        ? `nothing to do: every server runs ${to}, the newest such release in this host's repositories`
        : upgradeText(asked),
    );
    return plan === undefined ? 'ok' : needsYes(ctx);
  }
  if (plan !== undefined) ctx.stderr.write(`${upgradeText({ ...asked, hosts: [] }).trim()}\n\n`);
  const last = await watch(ctx, first, timeoutMs);
  emit(ctx, last, () => upgradeText(last));
  if (last.state === 'running') return hasFailed(last) ? 'failed' : 'tempfail';
  return last.state === 'rolled-back' && first.goal !== 'rollback' ? 'failed' : 'ok';
};

export const command: Command = {
  usage: [
    '[--to VERSION] [--finish] [--yes] [--no-backup] [--timeout DURATION]',
    '--check [--to VERSION] [--scratch DIR]',
    '--rollback [--yes] [--timeout DURATION]',
  ],
  about:
    "Upgrades the cluster's MySQL or MariaDB servers from the hosts' package repositories. It takes a\n" +
    'backup, upgrades one replica at a time, and switches over. The old primary keeps its version until\n' +
    '--finish or --rollback. Run it on any host. The agents do the work, and go on if it is interrupted.\n\n' +
    'Without --yes it shows the plan and exits 2, or shows the upgrade that is under way. Exits 1 if a\n' +
    'step has failed (it is retried), 4 if it is refused, 75 after the timeout.\n\n' +
    'PostgreSQL has only --check, which rehearses the move into a major version, by default --to 17.',
  options: [
    valued(
      'to',
      'VERSION',
      'a series or a release, such as 11.8; default the newest release of the installed series',
    ),
    flag('check', 'rehearse on a restored backup, and name what would break; exits 1 if something would'),
    valued('scratch', 'DIR', 'with --check: a directory with room for all data, or data-volume'),
    valued('service', 'NAME', 'with --check: the service, if several have backups'),
    flag('yes', 'start, or go on watching'),
    flag('finish', 'upgrade the old primary too, which ends the way back'),
    flag('rollback', 'switch back to the old version, and rebuild the upgraded hosts with it'),
    flag('no-backup', 'take no backup'),
    valued('timeout', 'DURATION', 'stop watching after this time, while the upgrade continues'),
  ],
  reach: ({ options }) => ({ effect: withYes(options, 'works'), on: 'member' }),
  run: naming(run),
};
