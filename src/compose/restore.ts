/** `agent backup verify` and `agent restore`: restore a backup into a separate directory, beside whatever runs here. */
import { setPriority } from 'node:os';
import { resolve } from 'node:path';
import { nameOf, type Transaction } from '../data/backup/logs/kind.ts';
import type { Plan } from '../data/backup/logs/plan.ts';
import { planTo } from '../data/backup/logs/plan-to.ts';
import { showPoint } from '../data/backup/logs/point.ts';
import { type Replayed, replayLogs } from '../data/backup/logs/replay.ts';
import { logShelf } from '../data/backup/logs/shelf.ts';
import type { To } from '../data/backup/logs/to.ts';
import { UnreplayableError } from '../data/backup/logs/unreplayable.ts';
import { isOfLife, type Manifest } from '../data/backup/manifest.ts';
import { noteProved, proofShelf } from '../data/backup/proofs.ts';
import { checkRestore, kindOf, type RestoreOptions, restoreTo } from '../data/backup/restore.ts';
import type { Room } from '../data/backup/room.ts';
import { lookAt, newest, pick, wholeOf } from '../data/backup/shelf.ts';
import { type VerifyOptions, verifyBackup } from '../data/backup/verify.ts';
import { hostZstd } from '../data/codec/zstd.ts';
import type { Lock } from '../host/lock/agent.ts';
import { messageOf } from '../lib/message.ts';
import { showMoment } from '../lib/moment.ts';
import { OperatorError } from '../model/errors.ts';
import type { BackupReport, Until } from '../report/backup.ts';
import { planText } from '../report/restore-plan.ts';
import { type BackupOptions, lineOf, needTools, niceness, openTarget, type Target } from './backup-target.ts';
import { lockForPerson } from './proof-lock.ts';
import { planAhead } from './restore-plan.ts';

interface FetchOptions extends BackupOptions {
  /** If undefined, the newest backup of this incarnation of the cluster. */
  readonly id: string | undefined;
  /** The point to restore to; undefined for the backup alone. */
  readonly to?: To | undefined;
  readonly doing: (words: string) => void;
}

interface Own extends Target, Pick<Plan, 'steps' | 'whole' | 'isCut'> {}

const backupFor = async (
  { id, to, signal }: FetchOptions,
  { shelf, life }: Target,
): Promise<Plan & { readonly isMore: boolean }> => {
  const shelved = await lookAt(shelf, signal);
  const isMore = id === undefined && wholeOf(shelved, await life()).others.length > 0;
  if (to !== undefined)
    return { ...(await planTo(shelf, shelved, { id, to, life: await life() }, signal)), isMore };
  const { where } = shelf.store;
  const manifest = id === undefined ? newest(shelved, await life(), where) : pick(shelved, id, where);
  return { manifest, steps: [], whole: Number.POSITIVE_INFINITY, isMore };
};

/** `take` gets the lock. Only one may run at a time, because each run removes what another may have left behind. */
const fetched = async <T>(
  options: FetchOptions,
  use: (restore: RestoreOptions, own: Own) => Promise<T>,
  take: (options: FetchOptions) => Promise<Lock> = lockForPerson,
): Promise<readonly [BackupReport, T]> => {
  const { signal, doing } = options;
  const target = await openTarget(options);
  const { settings, shelf, report } = target;
  const lock = await take(options);
  try {
    const { manifest, isMore, ...plan } = await backupFor(options, target);
    const { steps } = plan;
    await needTools(manifest.dialect);
    setPriority(niceness);
    doing(`backup ${manifest.id}${isMore ? '; agent backup list shows those of other incarnations' : ''}`);
    // A log may be encrypted although its backup is not, if the key was added in between.
    const isSealed = [manifest, ...steps.map(({ log }) => log)].some(
      ({ encryption }) => encryption !== undefined,
    );
    const keys = isSealed ? await target.keys() : { secret: undefined };
    const common = { ...keys, shelf, manifest, zstd: await hostZstd(), signal, doing };
    return [
      report([lineOf(manifest)]),
      await use({ ...common, like: settings.server.datadir }, { ...target, ...plan }),
    ];
  } finally {
    lock.release();
  }
};

export interface ProveOptions extends FetchOptions, Pick<VerifyOptions, 'scratch' | 'remedy' | 'by'> {}

/** Records the verification for all hosts, if `backup.verify` is set. A backup of another incarnation does not count. */
const tellProved = async (
  manifest: Manifest,
  { settings, shelf, life }: Target,
  signal: AbortSignal,
): Promise<void> => {
  if (settings.verify === undefined) return;
  const own = await life();
  if (isOfLife(manifest, own)) await noteProved(proofShelf(shelf, own), manifest.id, signal);
};

/** The timer's run holds its own lock. */
const noLock = async (): Promise<Lock> => ({ release: () => undefined });

const cutBehind = ({ id }: Manifest): OperatorError =>
  new OperatorError(
    'failed',
    `backup ${id} restores, but a binary log behind it is missing: later moments cannot be had`,
    'make a new backup: agent backup now',
  );

export const proveBackup = async (options: ProveOptions): Promise<BackupReport> => {
  const { scratch, remedy, by, signal, doing } = options;
  const prove = async (restore: RestoreOptions, own: Own) => {
    const { sql, cluster, host } = own;
    const { done, finish } = replayed(options.to, restore, own);
    const { tables } = await verifyBackup({ ...restore, finish, sql, cluster, host, scratch, remedy, by });
    if (own.isCut) throw cutBehind(restore.manifest);
    await tellProved(restore.manifest, own, signal).catch((error: unknown) => {
      // An operator still gets the result. A host that is in no group, for example, cannot tell the others.
      if (by === 'timer') throw error;
      doing(`the hosts do not hear of this proof: ${messageOf(error)}`);
    });
    const until = upTo(own.whole, restore.manifest, done.now);
    return { tables, ...(until && { until }) };
  };
  const [report, proof] = await fetched(options, prove, by === 'timer' ? noLock : lockForPerson);
  return { ...report, ...proof };
};

export interface RestoreToOptions extends FetchOptions {
  readonly into: string;
  /** Only report what would be done. */
  readonly isDry?: boolean;
}

/** How far the restored data goes; undefined if it is the backup alone. */
const upTo = (whole: number, { position }: Manifest, { last, next }: Replayed = {}): Until | undefined => {
  const at = Number.isFinite(whole) ? whole : last && last.at * 1_000;
  if (at === undefined) return undefined;
  const told = (transaction: Transaction) => ({
    position: nameOf(transaction),
    at: new Date(transaction.at * 1_000).toISOString(),
  });
  return {
    at: new Date(at).toISOString(),
    position: last === undefined ? position : showPoint(last),
    ...(last && { last: told(last) }),
    ...(next && { next: told(next) }),
  };
};

/** Where a replay stops. */
const endOf = (to: To | undefined) => ({
  moment: typeof to === 'object' && 'moment' in to ? to.moment : Number.POSITIVE_INFINITY,
  through: typeof to === 'object' && 'gtid' in to ? to.gtid : undefined,
});

/** If a log cannot be replayed, no retry gets further. So the remedy names the last point that can be restored. */
const orBefore = async <T>(run: () => Promise<T>): Promise<T> => {
  try {
    return await run();
  } catch (error) {
    if (!(error instanceof UnreplayableError) || error.at === undefined) throw error;
    const second = showMoment(error.at).replace(' UTC', '');
    const instead = `take what was written before: --to '${second}', or without --to the backup alone`;
    throw new OperatorError(error.exit, error.message, instead);
  }
};

const replayed = (to: To | undefined, restore: RestoreOptions, { steps, sql }: Own) => {
  const done: { now?: Replayed } = {};
  const bytes = steps.reduce((sum, { log }) => sum + log.dataBytes, 0);
  const run = async (directory: string, room: Room): Promise<void> => {
    const shelf = logShelf(restore.shelf.store, restore.manifest);
    const logs = { ...restore, ...endOf(to), kind: kindOf(restore).logs, shelf, steps, room, sql };
    done.now = await orBefore(() => replayLogs(directory, logs));
  };
  return { done, finish: { bytes, run } };
};

export const restoreBackup = async (options: RestoreToOptions): Promise<BackupReport> => {
  const into = resolve(options.into);
  const { to, isDry = false, doing } = options;
  const restoring = async (restore: RestoreOptions, own: Own) => {
    const { done, finish } = replayed(to, restore, own);
    const whole = { ...restore, finish };
    const plan = await planAhead(into, whole, { ...own, to });
    for (const line of planText(plan, restore.manifest)) doing(line);
    if (isDry) {
      await checkRestore(into, whole);
      return { plan };
    }
    await restoreTo(into, whole);
    const until = upTo(own.whole, restore.manifest, done.now);
    return { plan, directory: into, ...(until && { until }) };
  };
  // A dry run is no reason to abort a scheduled verification.
  const [report, more] = await fetched(options, restoring, isDry ? noLock : lockForPerson);
  return { ...report, ...more };
};
