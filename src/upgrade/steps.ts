/** Runs one step of an upgrade on this host, and saves its result for the daemon. Each step can be repeated after a kill. */
import { dirname } from 'node:path';
import type { BackupOptions } from '../backup/backups.ts';
import { backUpNow } from '../backup/mysql/jobs/backup-now.ts';
import { mariadbPrograms } from '../backup/mysql/servers/mariadb/programs.ts';
import { type Adapters, createAdapters } from '../engine/wiring/adapters.ts';
import { systemPackages } from '../host/packages/index.ts';
import { complaint, succeeded } from '../host/processes/failed.ts';
import { messageOf } from '../lib/message.ts';
import type { CallContext } from '../model/call.ts';
import { OperatorError } from '../model/errors.ts';
import {
  type UpgradeJob,
  type UpgradeProgress,
  type UpgradeStep,
  upgradeFile,
  upgradeUnit,
} from '../model/upgrade.ts';
import { changesSeries, isUpgraded, parseProgress, wantedRelease } from '../operations/upgrade/order.ts';
import { seriesName } from '../operations/upgrade/request.ts';
import { isCrossed, remedyOf, undecidedDefaults } from './changed-defaults.ts';
import { readOptionFiles } from './check/settings.ts';
import { keepInstalledRelease, keptRelease } from './kept-release.ts';
import { checkLogins } from './logins.ts';
import { findRelease, usesDpkg } from './packages.ts';

interface StepInput extends UpgradeJob, Adapters {
  readonly options: BackupOptions;
  readonly ctx: CallContext;
  readonly progress: UpgradeProgress;
  readonly save: (change: Partial<UpgradeProgress>) => Promise<void>;
}

/** ms. A slow shutdown and a check of all tables take as long as the data needs. */
const limitsMs = { data: Number.POSITIVE_INFINITY, packages: 1_800_000, query: 30_000 };
const root = { owner: 'root', group: 'root' };
const seeLog = `on that host: journalctl -u ${upgradeUnit}`;

const execute = async ({ processes, ctx }: StepInput, ...argv: readonly string[]): Promise<void> => {
  const result = await processes.run(argv, {}, { ...ctx, deadlineMs: limitsMs.data });
  process.stdout.write(`${result.stdout}${result.stderr}`);
  if (!succeeded(result))
    throw new OperatorError('failed', `${argv.join(' ')}: ${complaint(result)}`, seeLog);
};

const query = async ({ sql, socket, ctx }: StepInput, statement: string) =>
  (await sql.query({ socket }, [[statement]], { ...ctx, deadlineMs: limitsMs.query })).flat();

/** A failover may have promoted the server since the step was planned. */
const isWritable = async (input: StepInput): Promise<boolean> =>
  ['0', 'OFF'].includes(String((await query(input, 'SELECT @@global.read_only AS value'))[0]?.['value']));

/** Preparations belong to a host's first download: commits may be waiting for a later `--finish`. */
const isFirstDownload = ({ order, progress }: StepInput): boolean =>
  order.goal !== 'rollback' && progress.done['download'] === undefined;

const checkDefaults = async ({ dialect, order, ctx }: StepInput): Promise<void> => {
  if (!changesSeries(order)) return;
  const settings = await readOptionFiles(
    dialect === 'mariadb' ? mariadbPrograms.server : '/usr/sbin/mysqld',
    ctx.signal,
  );
  const open = undecidedDefaults(settings).filter((one) =>
    isCrossed(one, dialect, order.from, wantedRelease(order)),
  );
  if (open.length > 0)
    throw new OperatorError('refused', open.map(({ because }) => because).join('; '), remedyOf(open));
};

const fetched = async (
  { packages, ctx }: StepInput,
  names: readonly string[],
): Promise<readonly string[]> => {
  await packages.install(names, ctx, 'download');
  return names;
};

const fromRepository = async (
  input: StepInput,
  version: string,
  below?: string,
): Promise<readonly string[]> => {
  await input.packages.refresh(input.ctx);
  return fetched(input, (await findRelease(version, input.ctx.signal, below)).packages);
};

/** For a rollback to a release that no repository has: what this host has kept, or else another release before the new one. */
const substitute = async (input: StepInput): Promise<readonly string[]> => {
  const { order } = input;
  const kept = await keptRelease();
  const series = seriesName(order.from);
  return kept !== undefined && seriesName(kept.version) === series && !isUpgraded(order, kept.version)
    ? fetched(input, kept.files)
    : fromRepository(input, series, order.to);
};

/** A failure holds up no upgrade, which may be a security update. The report tells of it. */
const keepWayBack = async ({ ctx, save }: StepInput): Promise<void> => {
  try {
    await keepInstalledRelease(ctx.signal);
    await save({ lacksOldPackages: undefined });
  } catch (error) {
    ctx.signal.throwIfAborted();
    process.stdout.write(`the installed packages are not kept for a rollback: ${messageOf(error)}\n`);
    await save({ lacksOldPackages: true });
  }
};

const download = async (input: StepInput): Promise<void> => {
  const { order, save } = input;
  if (isFirstDownload(input)) await checkDefaults(input);
  const packages = await fromRepository(input, wantedRelease(order)).catch((error: unknown) => {
    if (order.goal !== 'rollback') throw error;
    return substitute(input).catch((second: unknown) => {
      process.stdout.write(`no other packages lead back either: ${messageOf(second)}\n`);
      throw error;
    });
  });
  if (isFirstDownload(input)) await keepWayBack(input);
  await save({ packages });
};

const backUp = async ({ options }: StepInput): Promise<void> => {
  await backUpNow({ ...options, here: false, unencrypted: false, onBytes: () => undefined });
};

/** A new series need not be able to recover from a crash of the old one, nor to merge its change buffer. */
const stop = async (input: StepInput): Promise<void> => {
  const { order, unit, units, ctx } = input;
  const keepsData = order.goal !== 'rollback';
  if (await (keepsData ? isWritable(input) : isWritable(input).catch(() => false)))
    throw new OperatorError('refused', 'the server has become the primary', 'none is needed');
  if (keepsData) await query(input, `SET GLOBAL innodb_fast_shutdown = ${changesSeries(order) ? 0 : 1}`);
  await execute(input, 'systemctl', 'stop', unit);
  const [state] = await units.states([unit], ctx);
  if (keepsData && state?.result !== 'success')
    throw new OperatorError(
      'failed',
      `${unit} did not shut down cleanly: ${state?.result}`,
      `on that host: journalctl -u ${unit}`,
    );
};

/** The packages' scripts can neither start the server nor see its data, which some would move away or open. */
const install = async (input: StepInput): Promise<void> => {
  const { order, unit, datadir, files, units, processes, options, progress, ctx, save } = input;
  const path = `/run/systemd/system/${unit}.d/hostkeel-upgrade.conf`;
  await save({ installing: wantedRelease(order) });
  await files.ensureDirectory({ path: dirname(path), mode: 0o755, ...root });
  await files.write({ path, mode: 0o644, ...root, content: [`[Unit]\nConditionPathExists=!${path}\n`] });
  try {
    await units.daemonReload(ctx);
    await execute(input, 'systemctl', 'stop', unit);
    await systemPackages(options.paths.root, processes, [datadir]).install(progress.packages, ctx, 'replace');
  } finally {
    await files.remove(path);
  }
  await units.daemonReload(ctx);
  // The result must not reach the disk before the packages do. Unlike dpkg, rpm does not flush them.
  if (!usesDpkg()) await execute(input, 'sync', '--file-system', '/usr', '/etc', '/var/lib');
};

/** MySQL has upgraded its tables at its start. MariaDB reads some system tables only at a start, so it needs another. */
const tables = async (input: StepInput): Promise<void> => {
  const { dialect, order, socket, unit } = input;
  if (dialect === 'mysql') {
    if (changesSeries(order)) await checkLogins((statement) => query(input, statement));
    return;
  }
  await execute(
    input,
    'mariadb-upgrade',
    '--no-defaults',
    '--skip-write-binlog',
    '--silent',
    '--user=root',
    `--socket=${socket}`,
  );
  if (changesSeries(order) && !(await isWritable(input))) await execute(input, 'systemctl', 'restart', unit);
};

const steps: { readonly [step in UpgradeStep]: (input: StepInput) => Promise<void> } = {
  download,
  backup: backUp,
  stop,
  install,
  tables,
  'backup-after': backUp,
};

export const runStep = async (job: UpgradeJob, options: BackupOptions): Promise<void> => {
  const { step, order } = job;
  const adapters = createAdapters(options.paths, options.env);
  let progress = parseProgress(await adapters.files.read(upgradeFile), order);
  const save: StepInput['save'] = async (change) => {
    progress = { ...progress, ...change };
    await adapters.files.write({
      path: upgradeFile,
      mode: 0o600,
      ...root,
      content: [`${JSON.stringify(progress)}\n`],
    });
  };
  const ctx = { signal: options.signal, deadlineMs: limitsMs.packages };
  try {
    await steps[step]({ ...job, ...adapters, options, ctx, progress, save });
  } catch (error) {
    const remedy = error instanceof OperatorError ? error.remedy : seeLog;
    // A shutdown of the host is no failure of the step.
    if (!options.signal.aborted)
      await save({ failed: { step, because: messageOf(error).slice(0, 600), remedy, at: Date.now() } });
    throw error;
  }
  await save({ done: { ...progress.done, [step]: order.number }, failed: undefined });
};
