/** Chooses the backup, and the binary logs after it, that a new cluster starts from. Backups of any incarnation qualify. */
import { showMoment, wholeSecond } from '../../../lib/moment.ts';
import type { Begin } from '../../../model/backup.ts';
import type { JoiningBackup } from '../../../model/copy.ts';
import { OperatorError } from '../../../model/errors.ts';
import { reloadAgent } from '../../../model/remedies.ts';
import { binlogCatalog, listLogs, readLogs } from '../binlogs/catalog.ts';
import { nameOf } from '../binlogs/kind.ts';
import { mostOlder, type ReplayRoute, readReplayRoute } from '../binlogs/plan.ts';
import { lastOfEach, type Point, parsePoint, showPoint } from '../binlogs/point.ts';
import type { Replayed } from '../binlogs/replay.ts';
import { reachOf, type Step } from '../binlogs/route.ts';
import { UnreplayableError } from '../binlogs/unreplayable.ts';
import { type BackupCatalog, type CatalogEntry, type CompleteBackup, isComplete, pick } from './catalog.ts';
import type { RestoredGtidState } from './kind.ts';
import type { Manifest } from './manifest.ts';
import { hasFailed } from './verification.ts';

/** What is restored, in this order. */
export interface Start {
  /** Transactions from this second on are left out: ms since 1970, or infinite to leave out none. */
  readonly moment: number;
  readonly manifest: Manifest;
  readonly steps: readonly Step[];
  /** A binary log was never stored, so the later ones cannot be replayed. */
  readonly isCut: boolean;
  /** ms since 1970. `end`: the first second after all that leads on from the backup. `newest`: the last transaction of any log. */
  readonly archive?: { readonly end: number | undefined; readonly newest: number };
  /** The option `clone` has chosen it, and not `backup.begin`. */
  readonly isClone?: boolean;
}

/** A log with no transaction before `moment` is not even fetched: it may be the damaged one. */
const startOf = (
  { manifest }: CompleteBackup,
  { steps, reach, missing, logs }: ReplayRoute,
  moment: number,
): Start => {
  const end = steps.findIndex(({ log }) => Date.parse(log.first) >= moment);
  const wanted = end < 0 ? steps : steps.slice(0, end);
  const isCut = missing !== undefined && wanted.length === steps.length && moment > (reach?.end ?? 0);
  const newest = logs.reduce((most, { last }) => Math.max(most, Date.parse(last)), 0);
  return { manifest, moment, steps: wanted, isCut, archive: { end: reach?.end, newest } };
};

/** The start that reaches furthest. No log continues a backup with transactions that only a lost server had, so older ones are tried. */
const furthest = async (
  catalog: BackupCatalog,
  whole: readonly CompleteBackup[],
  newest: CompleteBackup,
  moment: number,
  signal: AbortSignal,
): Promise<Start> => {
  const way = await readReplayRoute(catalog.store, newest, signal);
  const ended = Date.parse(newest.manifest.ended);
  const isLater = way.logs.some(({ last }) => Date.parse(last) > ended);
  if (way.reach !== undefined || !isLater) return startOf(newest, way, moment);
  const { incarnation } = newest.manifest;
  const older = whole.filter((one) => one.at < newest.at && one.manifest.incarnation === incarnation);
  for (const one of older.toReversed().slice(0, mostOlder)) {
    const other = await readReplayRoute(catalog.store, one, signal);
    if ((other.reach?.at ?? 0) > ended) return startOf(one, other, moment);
  }
  return startOf(newest, way, moment);
};

/** If the newest backup has failed its verification: an earlier one whose logs lead past it. */
const aroundFailed = async (
  catalog: BackupCatalog,
  whole: readonly CompleteBackup[],
  newest: CompleteBackup,
  moment: number,
  signal: AbortSignal,
): Promise<Start | undefined> => {
  const { incarnation, position } = newest.manifest;
  const isBefore = (one: CompleteBackup): boolean =>
    one.at < newest.at && one.manifest.incarnation === incarnation;
  const other = hasFailed(newest) ? whole.findLast((one) => isBefore(one) && !hasFailed(one)) : undefined;
  if (other === undefined) return undefined;
  const way = await readReplayRoute(catalog.store, other, signal);
  const reached = way.reach?.position ?? parsePoint(other.manifest.position);
  const start = startOf(other, way, moment);
  return !start.isCut && (reached?.number ?? 0) >= (parsePoint(position)?.number ?? 0) ? start : undefined;
};

const endOf = ({ manifest }: CompleteBackup): number => Date.parse(manifest.ended);

/** Rounded up, because a restore time is given in whole seconds. */
const showEnd = (one: CompleteBackup): string => showMoment(Math.ceil(endOf(one) / 1_000) * 1_000);

/** The newest backup that contains nothing from `moment` or later. */
const newestBefore = (whole: readonly CompleteBackup[], moment: number): CompleteBackup | undefined => {
  const found = whole.findLast((one) => endOf(one) <= moment);
  const [oldest] = whole;
  if (found !== undefined || oldest === undefined) return found;
  throw new OperatorError(
    'refused',
    `${showMoment(moment)} is before the end of backup ${oldest.manifest.id}`,
    `choose a time from ${showEnd(oldest)} on in backup.begin, or an older backup`,
  );
};

/** Chooses what `backup.begin` restores. Undefined if no backup was ever made: the cluster is the first with its name. */
export const chooseStart = async (
  catalog: BackupCatalog,
  listing: readonly CatalogEntry[],
  { which, alone, moment = Number.POSITIVE_INFINITY }: Begin,
  signal: AbortSignal,
): Promise<Start | undefined> => {
  const { where } = catalog.store;
  const all = listing.filter(isComplete);
  const id = which === 'latest' ? undefined : pick(listing, which, where).id;
  const whole = id === undefined ? all : all.filter((one) => one.id === id);
  const newest = newestBefore(whole, moment);
  if (newest !== undefined) {
    if (alone) return { manifest: newest.manifest, moment, steps: [], isCut: false };
    if (id === undefined)
      return (
        (await aroundFailed(catalog, whole, newest, moment, signal)) ??
        furthest(catalog, whole, newest, moment, signal)
      );
    return startOf(newest, await readReplayRoute(catalog.store, newest, signal), moment);
  }
  const damaged = listing.findLast(({ unfinished }) => unfinished !== true);
  if (damaged === undefined) return undefined;
  throw new OperatorError(
    'failed',
    `no backup in ${where} can be restored: ${damaged.id}: ${damaged.problem}`,
    'put the backup files back, or remove backup.begin to start an empty cluster',
  );
};

/**
 * The setting to suggest when a replay fails at `at` (ms since 1970): everything written earlier. If `at` is in
 * the second in which the backup ended, no time separates the two, so the backup alone is suggested.
 */
const beginBefore = ({ manifest: { id, ended }, isClone }: Start, at: number): string => {
  const second = wholeSecond(at);
  const moment = second < Date.parse(ended) ? undefined : showMoment(second).replace(' UTC', '');
  if (isClone) return `clone.backup to ${id}, and clone.to to "${moment ?? 'backup'}"`;
  return `backup.begin to "${id} ${moment === undefined ? 'alone' : `to ${moment}`}"`;
};

const stoppedAt = (start: Start, at: number, because: string): OperatorError =>
  new OperatorError(
    'failed',
    `${because}; to begin with what was written before, set ${beginBefore(start, at)}`,
    `do so on all hosts, and reload their agents: ${reloadAgent}`,
  );

/** Refuses to start a new cluster from an archive with a gap. An operator has to accept the loss in `backup.begin`. */
export const refuseCut = (start: Start): void => {
  if (!start.isCut) return;
  const reach = reachOf(start.steps);
  const last = reach === undefined ? start.manifest.position : showPoint(reach.position);
  throw stoppedAt(start, reach?.end ?? 0, `a binary log after ${last} is missing`);
};

/**
 * If the binary logs cannot be replayed, adds to the error what the cluster can start from instead: no retry would get
 * further. Any other failure may pass on a retry, and is no reason to give up data.
 */
export const orBefore = async <T>(start: Start, run: () => Promise<T>): Promise<T> => {
  try {
    return await run();
  } catch (error) {
    if (!(error instanceof UnreplayableError) || error.at === undefined) throw error;
    throw stoppedAt(start, error.at, error.message);
  }
};

/**
 * Checks that this host may list and read the binary logs after the newest backup. Otherwise the first to find out would be
 * a cluster that has no data.
 */
export const tryLogs = async (
  { store }: BackupCatalog,
  listing: readonly CatalogEntry[],
  signal: AbortSignal,
): Promise<void> => {
  const newest = listing.findLast(isComplete);
  if (newest === undefined) return;
  const catalog = binlogCatalog(store, newest.manifest);
  await readLogs(catalog, (await listLogs(catalog, signal)).slice(-1), signal);
};

/** For each server that wrote in this step, its last transaction up to `end`, the last one replayed. */
const writtenIn = ({ log, upTo }: Step, end: Point): readonly Point[] =>
  lastOfEach(log.runs, upTo.number < end.number ? upTo : end);

export const gtidStateAfter = ({ manifest, steps }: Start, { last }: Replayed): RestoredGtidState => {
  const replayed = last === undefined ? [] : steps.flatMap((step) => writtenIn(step, last)).map(showPoint);
  return {
    position: last === undefined ? manifest.position : showPoint(last),
    before: manifest.stateBefore,
    after: [manifest.position, ...replayed].join(','),
  };
};

/** What the agent compares with the primary. `began`: when this host began to fetch the backup, ms since 1970. */
export const joiningWith = (manifest: Manifest, began: number, spareBytes: number): JoiningBackup => ({
  position: manifest.position,
  before: manifest.stateBefore,
  // The backup's data may end long before its upload does.
  made: Date.parse(manifest.began),
  began,
  spareBytes,
});

/** Describes what was restored, for the record and for an operator who asks what was lost. */
export const describeStart = ({ manifest }: Start, { last }: Replayed): string => {
  const { id, position, ended } = manifest;
  return last === undefined
    ? `backup ${id} of ${showMoment(Date.parse(ended))}, up to ${position}`
    : `backup ${id} and its binary logs, up to ${nameOf(last)} of ${showMoment(last.at * 1_000)}`;
};
