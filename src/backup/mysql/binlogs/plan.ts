/**
 * Plans a point-in-time restore: a backup and the binary logs after it. An unreachable time is refused here, before the
 * restore begins.
 */
import { showMoment } from '../../../lib/moment.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { Store } from '../../store/port.ts';
import { type CatalogEntry, pick, restorableManifests } from '../full/catalog.ts';
import { begunAt } from '../full/election.ts';
import type { IncarnationId, Manifest } from '../full/manifest.ts';
import { binlogCatalog, type DatedLog, type LogsEnd, listLogs, readEnd, readLogs } from './catalog.ts';
import type { StoredLog } from './entry.ts';
import { type Point, parsePoint, showPoint } from './point.ts';
import { firstLogAfterGap, type Reach, reachOf, routeFrom, type Step } from './route.ts';

/**
 * How long before a replica's backup to look for logs, ms. The replica may lag by an hour, so the log with its position was
 * stored earlier.
 */
const earlierMs = 6 * 3_600_000;

export interface ReplayRoute {
  readonly steps: readonly Step[];
  /** Undefined if no log continues the backup. */
  readonly reach: Reach | undefined;
  readonly logs: readonly StoredLog[];
  /** The end of a gap after these steps, if the archive continues beyond it. */
  readonly missing?: Point;
}

export interface Dated {
  /** When the backup was stored, by the target's clock. */
  readonly at: number;
  readonly manifest: Manifest;
}

export const dated = (listing: readonly CatalogEntry[], manifest: Manifest): Dated => ({
  at: listing.find(({ id }) => id === manifest.id)?.at ?? 0,
  manifest,
});

/** The archived logs of one incarnation from some time on, and where the last run that archived any has ended. */
export interface Archive {
  readonly logs: readonly DatedLog[];
  readonly end: LogsEnd | undefined;
}

/** Logs stored before the primary was backed up are in the backup, or belong to another history. */
const logsFrom = (backup: Dated): number => begunAt(backup) - (backup.manifest.fromWriter ? 0 : earlierMs);

/** Reads the logs that these backups of one incarnation may need. The archive's end is read first, because it is written after its log. */
export const readArchive = async (
  store: Store,
  backups: readonly [Dated, ...Dated[]],
  signal: AbortSignal,
): Promise<Archive> => {
  const catalog = binlogCatalog(store, backups[0].manifest);
  const since = Math.min(...backups.map(logsFrom));
  const end = await readEnd(catalog, signal);
  const found = (await listLogs(catalog, signal)).filter((log) => log.at >= since);
  return { logs: await readLogs(catalog, found, signal), end };
};

/** The logs of the same GTID history as a backup that was stored at `at`. */
const ofHistory = (at: number, logs: readonly StoredLog[]): readonly StoredLog[] => {
  const own = logs.reduce((most, { since = 0 }) => (since <= at ? Math.max(most, since) : most), 0);
  return logs.filter(({ since = 0 }) => since === own);
};

/** The archive's end, unless it belongs to another history: a later one, or the one before a RESET that this backup follows. */
const endFor = ({ at, manifest }: Dated, { end }: Archive, logs: readonly StoredLog[]): Point | undefined => {
  if (end === undefined || (end.since ?? 0) > at) return undefined;
  const mayBeReset = manifest.fromWriter && logs.length === 0 && (end.at ?? 0) < Date.parse(manifest.began);
  return mayBeReset ? undefined : end.position;
};

/** How far the archived logs lead from a backup. */
export const replayRouteIn = (archive: Archive, backup: Dated): ReplayRoute => {
  const position = parsePoint(backup.manifest.position);
  // No log continues from a position that cannot be read.
  if (position === undefined && backup.manifest.position !== '')
    return { steps: [], reach: undefined, logs: [] };
  const since = logsFrom(backup);
  const logs = ofHistory(
    backup.at,
    archive.logs.filter(({ at }) => at >= since),
  );
  const steps = routeFrom(position, logs);
  const reach = reachOf(steps);
  const end = endFor(backup, archive, logs);
  const reached = reach?.position ?? position;
  const missing =
    firstLogAfterGap(reached, logs)?.before ??
    ((end?.number ?? 0) > (reached?.number ?? 0) ? end : undefined);
  return { steps, reach, logs, ...(missing && { missing }) };
};

export const readReplayRoute = async (
  store: Store,
  backup: Dated,
  signal: AbortSignal,
): Promise<ReplayRoute> => replayRouteIn(await readArchive(store, [backup], signal), backup);

const endedAt = ({ ended }: Manifest): number => Date.parse(ended);

export const refuse = (because: string, remedy: string): never => {
  throw new OperatorError('refused', because, remedy);
};

const choose = (
  listing: readonly CatalogEntry[],
  { id, moment, incarnationId, where }: TimeRestoreRequest & { readonly where: string },
): Manifest => {
  const { own } = restorableManifests(listing, incarnationId);
  const found = id === undefined ? own.findLast((m) => endedAt(m) <= moment) : pick(listing, id, where);
  const first = id === undefined ? own[0] : found;
  if (found !== undefined && endedAt(found) <= moment) return found;
  if (first === undefined)
    return refuse(
      `${where} has no backup of this cluster to restore from`,
      'agent backup list shows the available backups',
    );
  // Rounded up, because a restore time is given in whole seconds.
  const earliest = showMoment(Math.ceil(endedAt(first) / 1_000) * 1_000);
  return refuse(
    `${showMoment(moment)} is before the end of ${id === undefined ? 'the oldest backup' : 'backup'} ${first.id}`,
    `choose a time from ${earliest} on, or an older backup with --from`,
  );
};

/** Describes the gap after the last usable log; empty if there is none. */
export const archiveGapText = ({ missing }: ReplayRoute): string =>
  missing === undefined ? '' : `; the next transactions, up to ${showPoint(missing)}, are missing`;

export interface RestorePlanRequest {
  /** A backup's id or a prefix of it; undefined for the newest backup that leads to the target. */
  readonly id: string | undefined;
  readonly incarnationId: IncarnationId;
}

/** `moment`: ms since 1970. */
type TimeRestoreRequest = RestorePlanRequest & { readonly moment: number };

/** The steps up to `moment`, including the first log that has nothing before it: the replay ends there. */
const stepsUntil = (steps: readonly Step[], moment: number): readonly Step[] => {
  const end = steps.findIndex(({ log }) => Date.parse(log.first) >= moment);
  return end < 0 ? steps : steps.slice(0, end + 1);
};

export interface Plan {
  readonly manifest: Manifest;
  /** The binary logs that are replayed on it. */
  readonly steps: readonly Step[];
  /** Everything before this time is restored: ms since 1970. Infinite if no time ends the replay. */
  readonly whole: number;
  /** A log after the last step was never stored. */
  readonly isCut?: boolean;
}

const planBy = (manifest: Manifest, { steps, reach }: ReplayRoute, moment: number): Plan | undefined =>
  reach === undefined || moment > reach.end
    ? undefined
    : { manifest, steps: stepsUntil(steps, moment), whole: Math.min(moment, reach.at) };

/** How many backups older than the newest are tried. Each may have thousands of logs after it. */
export const mostOlder = 2;

export const planFor = async (
  store: Store,
  listing: readonly CatalogEntry[],
  request: TimeRestoreRequest,
  signal: AbortSignal,
): Promise<Plan> => {
  const manifest = choose(listing, { ...request, where: store.where });
  const wayOf = (one: Manifest) => readReplayRoute(store, dated(listing, one), signal);
  const way = await wayOf(manifest);
  const plan = planBy(manifest, way, request.moment);
  if (plan !== undefined) return plan;
  // Older backups reach further if the newest has transactions that only a lost server had, since no log continues it.
  if (request.id === undefined && way.logs.some(({ last }) => Date.parse(last) + 1_000 >= request.moment)) {
    const { own } = restorableManifests(listing, request.incarnationId);
    for (const older of own.slice(0, own.indexOf(manifest)).toReversed().slice(0, mostOlder)) {
      const other = planBy(older, await wayOf(older), request.moment);
      if (other !== undefined) return other;
    }
  }
  const { reach } = way;
  const asked = showMoment(request.moment);
  const hole = archiveGapText(way);
  // The latest writes may just not be stored yet. A restore without them would lose them.
  const first =
    hole === ''
      ? 'if the cluster is still running, run agent backup logs on a replica and retry; otherwise '
      : '';
  if (reach === undefined)
    return refuse(
      `no archived binary log continues from backup ${manifest.id}, which ended before ${asked}${hole}`,
      `${first}restore the backup alone: agent restore --from ${manifest.id} --into DIR`,
    );
  return refuse(
    `${asked} is after the end of the archive: backup ${manifest.id} and its binary logs go up to ${showPoint(reach.position)}${hole}`,
    `${first}choose a time up to ${showMoment(reach.end)}, which includes everything archived`,
  );
};
