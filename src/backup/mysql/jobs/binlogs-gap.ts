/** Finds gaps between the stored binary logs and those of this host's server. */
import type { LogsReport } from '../../report/backup-logs.ts';
import { readReplayRoute } from '../binlogs/plan.ts';
import { isSamePoint, isUpTo, type Point, parsePoint, showPoint } from '../binlogs/point.ts';
import { type BackupCatalog, newestCompleteBackup } from '../full/catalog.ts';
import type { IncarnationId } from '../full/manifest.ts';
import type { Target } from './target.ts';

export type Hole = NonNullable<LogsReport['hole']>;

const holeTo = (from: Point | undefined, to: Point): Hole => ({
  from: from === undefined ? '' : showPoint(from),
  to: showPoint(to),
});

/** What the archive lacks after the newest backup: the last point that can be reached, and the last one that is missing. */
export interface Gap {
  readonly reached: Point | undefined;
  readonly missing: Point;
}

export const holeOf = ({ reached, missing }: Gap): Hole => holeTo(reached, missing);

/** How far the newest backup and the logs after it reach. Undefined while there is no backup. */
const archiveReach = async (catalog: BackupCatalog, incarnationId: IncarnationId, signal: AbortSignal) => {
  const newest = await newestCompleteBackup(catalog, incarnationId, signal);
  if (newest === undefined) return undefined;
  const { reach, missing } = await readReplayRoute(catalog.store, newest, signal);
  return { reached: reach?.position ?? parsePoint(newest.manifest.position), missing };
};

/** Finds a log that was never archived, or was removed or cut short since. */
export const gapInArchive = async (target: Target, signal: AbortSignal): Promise<Gap | undefined> => {
  const { reached, missing } =
    (await archiveReach(target.catalog, await target.incarnationId(), signal)) ?? {};
  return missing && { reached, missing };
};

/** The server may have purged logs that were not stored yet. `before`: the last transaction before its first log. */
export const holeBetween = (start: Point | undefined, before: Point | undefined): Hole | undefined =>
  before === undefined || before.number <= (start?.number ?? 0) ? undefined : holeTo(start, before);

/** Whether a log that starts after `before` certainly continues the stored ones. `start`: what the server has of those. */
export const isJoined = (stored: Point, start: Point | undefined, before: Point | undefined): boolean =>
  start !== undefined && isSamePoint(start, stored) && (before === undefined || isUpTo(before, start));

/** Another server may have stored what this one never had. Then the newest backup and its logs may not reach `last`. */
export const holeBefore = async (
  { catalog }: Pick<Target, 'catalog'>,
  incarnationId: IncarnationId,
  last: Point,
  signal: AbortSignal,
): Promise<Hole | undefined> => {
  const found = await archiveReach(catalog, incarnationId, signal);
  if (found === undefined) return undefined;
  const { reached } = found;
  return reached !== undefined && isUpTo(last, reached) ? undefined : holeTo(reached, last);
};
