/** `agent backup verify` and `agent restore`: restore a backup into a separate directory, beside whatever runs here. */

import { resolve } from 'node:path';
import type { Lock } from '../../../host/lock/agent.ts';
import { messageOf } from '../../../lib/message.ts';
import { showMoment } from '../../../lib/moment.ts';
import { styled } from '../../../lib/style.ts';
import { OperatorError } from '../../../model/errors.ts';
import { defaultScratch } from '../../../model/scratch.ts';
import type { BackupOptions } from '../../backups.ts';
import { type BackupReport, rangesText, type Until } from '../../report/backup.ts';
import { planText } from '../../report/restore-plan.ts';
import { holding } from '../../runner/job.ts';
import { binlogCatalog } from '../binlogs/catalog.ts';
import { nameOf, type Transaction } from '../binlogs/kind.ts';
import type { Plan } from '../binlogs/plan.ts';
import { planTo } from '../binlogs/plan-to.ts';
import { showPoint } from '../binlogs/point.ts';
import { type Replayed, replayLogs } from '../binlogs/replay.ts';
import { reachOf } from '../binlogs/route.ts';
import { limitsOf, type RestoreGoal } from '../binlogs/to.ts';
import { UnreplayableError } from '../binlogs/unreplayable.ts';
import type { Keys } from '../codec/key.ts';
import { hostZstd } from '../codec/zstd.ts';
import { type CatalogEntry, newest, pick, readCatalog, restorableManifests } from '../full/catalog.ts';
import { belongsToIncarnation, type Manifest, manifestName } from '../full/manifest.ts';
import { checkRestore, kindOf, type RestoreOptions, restoreTo } from '../full/restore.ts';
import type { Room } from '../full/room.ts';
import { preferringUsable } from '../full/usable.ts';
import { type Verification, writeVerification } from '../full/verification.ts';
import { type VerifyOptions, verifyBackup } from '../full/verify.ts';
import { verifyCatalog, writeLastVerified } from '../full/verify-election.ts';
import { isLaterSeries, onOwnSeries } from '../servers/series.ts';
import { restorable } from './backup-now.ts';
import { planAhead } from './restore-plan.ts';
import { lineOf, lowerOwnPriority, needTools, openTarget, type Target, unattendedKeys } from './target.ts';
import { lockForOperator } from './verify-lock.ts';

export interface FetchOptions extends BackupOptions {
  /** If undefined, the newest backup of this incarnation of the cluster. */
  readonly id: string | undefined;
  /** The data goes into the live cluster. */
  readonly isLive?: boolean;
  /** The point to restore to; undefined for the backup alone. */
  readonly to?: RestoreGoal | undefined;
  readonly doing: (words: string) => void;
  /** Who started the run. Default: an operator. */
  readonly by?: VerifyOptions['by'];
}

export interface RestoreContext extends Target, Pick<Plan, 'steps' | 'whole' | 'isCut'> {
  readonly listing: readonly CatalogEntry[];
  /** The report on the chosen backup alone. */
  readonly chosen: BackupReport;
}

const backupFor = async (
  { id, to, signal }: FetchOptions,
  { catalog, incarnationId }: Target,
  listing: readonly CatalogEntry[],
): Promise<Plan & { readonly isMore: boolean }> => {
  const isMore = id === undefined && restorableManifests(listing, await incarnationId()).others.length > 0;
  if (to !== undefined)
    return {
      ...(await planTo(catalog, listing, { id, to, incarnationId: await incarnationId() }, signal)),
      isMore,
    };
  const { where } = catalog.store;
  const manifest =
    id === undefined ? newest(listing, await incarnationId(), where) : pick(listing, id, where);
  return { manifest, steps: [], whole: Number.POSITIVE_INFINITY, isMore };
};

/** The keys for a restore. An operator who only looks at unencrypted data gets a warning, and needs no readable secret. */
const keysFor = async (
  { by, isLive, doing }: FetchOptions,
  target: Target,
  stored: readonly Pick<Manifest, 'id' | 'encryption'>[],
): Promise<Keys> => {
  if (by === 'timer' || isLive) return unattendedKeys(target);
  const plain = stored.filter(({ encryption }) => encryption === undefined);
  const keys =
    plain.length < stored.length
      ? await target.keys()
      : await target.keys().catch(() => ({ secret: undefined }));
  if (plain[0] !== undefined && keys.secret !== undefined)
    doing(`${plain[0].id} is not encrypted, so the key does not prove who made it`);
  return keys;
};

/** Picks the backup and calls `use` under the lock from `take`. Runs must not overlap, because each removes the leftovers of others. */
export const withChosenBackup = async <T>(
  options: FetchOptions,
  use: (restore: RestoreOptions, own: RestoreContext) => Promise<T>,
  take: (options: FetchOptions) => Promise<Lock> = lockForOperator,
): Promise<T> => {
  const { signal, doing } = options;
  const target = await openTarget(options);
  const { settings, catalog, report } = target;
  return holding(await take(options), async () => {
    const listing = await readCatalog(catalog, signal);
    const { manifest, isMore, ...plan } = await preferringUsable(listing, signal, (some) =>
      backupFor(options, target, some),
    );
    const { steps } = plan;
    await needTools(manifest.dialect);
    await lowerOwnPriority();
    doing(`backup ${manifest.id}${isMore ? '; agent backup list shows those of other incarnations' : ''}`);
    const failed = listing.find(({ id }) => id === manifest.id)?.verification?.failed;
    if (failed !== undefined)
      doing(`it has failed its last verification: ${failed}; agent backup list shows the others`);
    const keys = await keysFor(options, target, [manifest, ...steps.map(({ log }) => log)]);
    const common = { ...keys, catalog, manifest, zstd: await hostZstd(), signal, doing };
    const chosen = report([lineOf(manifest)]);
    return use({ ...common, like: settings.server.datadir }, { ...target, ...plan, listing, chosen });
  });
};

export interface VerifyRunOptions extends Omit<FetchOptions, 'by'>, Pick<VerifyOptions, 'remedy' | 'by'> {
  /** Absent: as configured. */
  readonly scratch: string | undefined;
}

/** Publishes to all hosts that no scheduled verification is due. A backup of another incarnation does not count. */
const publishVerified = async (
  manifest: Manifest,
  { settings, catalog, incarnationId }: Target,
  signal: AbortSignal,
): Promise<void> => {
  if (settings.verify === undefined) return;
  const own = await incarnationId();
  if (belongsToIncarnation(manifest, own))
    await writeLastVerified(verifyCatalog(catalog, own), manifest.id, signal);
};

/** The timer's run holds its own lock. */
export const noLock = async (): Promise<Lock> => ({ release: () => undefined });

const gapAfterBackup = ({ id }: Manifest): OperatorError =>
  new OperatorError(
    'failed',
    `backup ${id} restores, but a binary log after it is missing: later times cannot be restored`,
    'make a new backup: agent backup now',
  );

type Result = Pick<Verification, 'failed' | 'replayStops'>;

/** The result to record for a failed verification. Undefined if the cause is on this host, such as a full disk. */
const resultOf = (error: unknown, { hasBegun, stop }: Replaying): Result | undefined => {
  if (!(error instanceof OperatorError) || error.exit !== 'failed') return undefined;
  if (!hasBegun) return { failed: error.message.replace(/^backup \S+: /, '') };
  return stop?.at === undefined
    ? undefined
    : { replayStops: { at: new Date(stop.at).toISOString(), because: stop.message } };
};

/** Records the result, unless retention has removed the backup meanwhile. A verification without logs keeps the last result for them. */
const noteResult = async (
  { to, signal }: VerifyRunOptions,
  { catalog, listing }: RestoreContext,
  id: string,
  result: Result,
): Promise<void> => {
  if ((await catalog.store.read(`${catalog.folder}/${id}/${manifestName}`, signal)) === undefined) return;
  const { replayStops } = (to === undefined && listing.find((one) => one.id === id)?.verification) || {};
  await writeVerification(
    catalog,
    id,
    { v: 1, at: new Date().toISOString(), replayStops, ...result },
    signal,
  );
};

export const runVerification = async (options: VerifyRunOptions): Promise<BackupReport> => {
  const { remedy, by, signal, doing } = options;
  const verify = async (restore: RestoreOptions, own: RestoreContext) => {
    const { sql, cluster, host } = own;
    const { done, finish } = replayed(options.to, restore, own);
    const { id } = restore.manifest;
    const onPublishError = (error: unknown): void => {
      // An operator still gets the result. A host that is in no group, for example, cannot publish it.
      if (by === 'timer') throw error;
      doing(`cannot publish this verification to the other hosts: ${messageOf(error)}`);
    };
    const scratch = options.scratch ?? own.settings.scratch ?? defaultScratch;
    const verifying = verifyBackup({ ...restore, finish, sql, cluster, host, scratch, remedy, by });
    const { tables } = await verifying.catch(async (error: unknown) => {
      const result = signal.aborted ? undefined : resultOf(error, done);
      if (result !== undefined) await noteResult(options, own, id, result).catch(() => undefined);
      throw error;
    });
    await noteResult(options, own, id, {}).catch(onPublishError);
    if (own.isCut) throw gapAfterBackup(restore.manifest);
    await publishVerified(restore.manifest, own, signal).catch(onPublishError);
    const until = upTo(own.whole, restore.manifest, done.now);
    return { ...own.chosen, tables, ...(until && { until }) };
  };
  return withChosenBackup(options, verify, by === 'timer' ? noLock : lockForOperator);
};

export interface RestoreToOptions extends FetchOptions {
  readonly into: string;
  /** Only report what would be done. */
  readonly isDry?: boolean;
}

/** How far the restored data goes; undefined if it is the backup alone. */
export const upTo = (
  whole: number,
  { position }: Manifest,
  { last, next }: Replayed = {},
): Until | undefined => {
  const at = Number.isFinite(whole) ? whole : last && last.at * 1_000;
  if (at === undefined) return undefined;
  const summarize = (transaction: Transaction) => ({
    position: nameOf(transaction),
    at: new Date(transaction.at * 1_000).toISOString(),
  });
  return {
    at: new Date(at).toISOString(),
    position: last === undefined ? position : showPoint(last),
    ...(last && { last: summarize(last) }),
    ...(next && { next: summarize(next) }),
  };
};

/** How far a replay has come. */
interface Replaying {
  hasBegun?: true;
  stop?: UnreplayableError;
  now?: Replayed;
}

/** If a log cannot be replayed, no retry gets further. So the remedy names the last point that can be restored. */
const orBefore = async <T>(done: Replaying, restore: RestoreOptions, run: () => Promise<T>): Promise<T> => {
  try {
    return await run();
  } catch (error) {
    if (!(error instanceof UnreplayableError) || error.at === undefined) throw error;
    done.stop = error;
    const second = showMoment(error.at).replace(' UTC', '');
    const instead = `restore up to the failure: --to '${second}', or without --to the backup alone`;
    const { serverVersion } = restore.manifest;
    const isUpgraded = isLaterSeries(await kindOf(restore).version(restore.signal), serverVersion);
    throw new OperatorError(
      error.exit,
      error.message,
      isUpgraded ? `${instead}; or ${onOwnSeries(serverVersion)}` : instead,
    );
  }
};

export const replayed = (
  to: RestoreGoal | undefined,
  restore: RestoreOptions,
  { steps, sql }: RestoreContext,
) => {
  const done: Replaying = {};
  const bytes = steps.reduce((sum, { log }) => sum + log.dataBytes, 0);
  const run = async (directory: string, room: Room): Promise<void> => {
    const catalog = binlogCatalog(restore.catalog.store, restore.manifest);
    const logs = { ...restore, ...limitsOf(to), kind: kindOf(restore).logs, catalog, steps, room, sql };
    done.hasBegun = true;
    done.now = await orBefore(done, restore, () => replayLogs(directory, logs));
  };
  return { done, finish: { bytes, run } };
};

/** Refuses `latest` if the archive has a gap, because the restore would lack later transactions. */
export const refuseArchiveGap = (
  { id, position }: Manifest,
  { isCut, steps }: Pick<RestoreContext, 'isCut' | 'steps'>,
): void => {
  if (isCut !== true) return;
  const reach = reachOf(steps);
  const instead =
    reach === undefined
      ? `--from ${id}, without --to`
      : `--to '${showMoment(reach.end).replace(' UTC', '')}'`;
  throw new OperatorError(
    'refused',
    `the archive continues after ${reach === undefined ? position : showPoint(reach.position)}, but the next binary log is missing or damaged`,
    `while a server still has it, agent backup logs archives it again; otherwise restore up to the gap: ${instead}`,
  );
};

export const restoreBackup = async (options: RestoreToOptions): Promise<BackupReport> => {
  const into = resolve(options.into);
  const { to, isDry = false, doing } = options;
  const restoring = async (restore: RestoreOptions, own: RestoreContext) => {
    const { done, finish } = replayed(to, restore, own);
    const whole = { ...restore, finish };
    const incarnationId = isDry ? await own.incarnationId().catch(() => undefined) : undefined;
    const ranges =
      incarnationId && (await restorable(own.catalog, own.listing, incarnationId, options.signal)).ranges;
    for (const line of rangesText(ranges ?? [], styled(false))) doing(line);
    refuseArchiveGap(restore.manifest, own);
    const plan = await planAhead(into, whole, { ...own, to });
    for (const line of planText(plan, restore.manifest)) doing(line);
    if (isDry) {
      await checkRestore(into, whole);
      return { ...own.chosen, plan, ...(ranges && { ranges }) };
    }
    await restoreTo(into, whole);
    const until = upTo(own.whole, restore.manifest, done.now);
    return { ...own.chosen, plan, directory: into, ...(until && { until }) };
  };
  // A dry run is no reason to abort a scheduled verification.
  return withChosenBackup(options, restoring, isDry ? noLock : lockForOperator);
};
