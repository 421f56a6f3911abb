/**
 * Plans a point-in-time restore: a backup and the binary logs after it. An unreachable time is refused here, before the
 * restore begins.
 */
import { showMoment } from '../../../lib/moment.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { Store } from '../../store/port.ts';
import type { Life, Manifest } from '../manifest.ts';
import { pick, type Shelved, wholeOf } from '../shelf.ts';
import { begunAt } from '../turn.ts';
import type { StoredLog } from './entry.ts';
import { parsePoint, showPoint } from './point.ts';
import { beyondHole, type Reach, reachOf, routeFrom, type Step } from './route.ts';
import { listLogs, logShelf, readLogs } from './shelf.ts';

/**
 * How long before a replica's backup to look for logs, ms. The replica may lag by an hour, so the log with its position was
 * stored earlier.
 */
const earlierMs = 6 * 3_600_000;

export interface Way {
  readonly steps: readonly Step[];
  /** Undefined if no log continues the backup. */
  readonly reach: Reach | undefined;
  readonly logs: readonly StoredLog[];
}

/** The logs of the same GTID history as a backup that was stored at `at`. */
const ofHistory = (at: number, logs: readonly StoredLog[]): readonly StoredLog[] => {
  const own = Math.max(0, ...logs.map(({ since = 0 }) => since).filter((since) => since <= at));
  return logs.filter(({ since = 0 }) => since === own);
};

/** How far the stored logs lead from a backup. `at`: when the backup was stored, by the target's clock. */
export const wayFrom = async (
  store: Store,
  { at, manifest }: { readonly at: number; readonly manifest: Manifest },
  signal: AbortSignal,
): Promise<Way> => {
  const position = parsePoint(manifest.position);
  // A position in several GTID domains: no logs are stored for it.
  if (position === undefined && manifest.position !== '') return { steps: [], reach: undefined, logs: [] };
  // Logs stored before the primary was backed up are in the backup, or belong to another history.
  const since = begunAt({ at, manifest }) - (manifest.fromWriter ? 0 : earlierMs);
  const shelf = logShelf(store, manifest);
  const found = (await listLogs(shelf, signal)).filter((log) => log.at >= since);
  const logs = ofHistory(at, await readLogs(shelf, found, signal));
  const steps = routeFrom(position, logs);
  return { steps, reach: reachOf(steps), logs };
};

const endedAt = ({ ended }: Manifest): number => Date.parse(ended);

const refuse = (because: string, remedy: string): never => {
  throw new OperatorError('refused', because, remedy);
};

const choose = (
  shelved: readonly Shelved[],
  { id, moment, life, where }: Wish & { readonly where: string },
): Manifest => {
  const { own } = wholeOf(shelved, life);
  const found = id === undefined ? own.findLast((m) => endedAt(m) <= moment) : pick(shelved, id, where);
  const first = id === undefined ? own[0] : found;
  if (found !== undefined && endedAt(found) <= moment) return found;
  if (first === undefined)
    return refuse(
      `${where} has no backup of this cluster to begin with`,
      'agent backup list shows what is there',
    );
  // Rounded up, because a restore time is given in whole seconds.
  const earliest = showMoment(Math.ceil(endedAt(first) / 1_000) * 1_000);
  return refuse(
    `${showMoment(moment)} is before the end of ${id === undefined ? 'the oldest backup' : 'backup'} ${first.id}`,
    `name a moment from ${earliest} on, or an older backup with --from`,
  );
};

/** Describes the gap after the last usable log; empty if there is none. */
export const holeText = ({ position }: Manifest, { reach, logs }: Way): string => {
  const next = beyondHole(reach?.position ?? parsePoint(position), logs);
  return next?.before === undefined ? '' : `; what came then, up to ${showPoint(next.before)}, is missing`;
};

export interface Wish {
  /** A backup's id; undefined for the newest backup that ended before `moment`. */
  readonly id: string | undefined;
  /** ms since 1970. */
  readonly moment: number;
  readonly life: Life;
}

/** Includes the first log that has nothing before `moment`: the replay ends there. */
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

const planBy = (manifest: Manifest, { steps, reach }: Way, moment: number): Plan | undefined =>
  reach === undefined || moment > reach.end
    ? undefined
    : { manifest, steps: stepsUntil(steps, moment), whole: Math.min(moment, reach.at) };

/** How many backups older than the newest are tried. Each may have thousands of logs after it. */
export const mostOlder = 2;

/** No log continues a backup with transactions that only a lost server had. An older backup then reaches further. */
const planByOlder = async (
  newest: Manifest,
  { logs }: Way,
  { moment, life }: Wish,
  shelved: readonly Shelved[],
  wayOf: (manifest: Manifest) => Promise<Way>,
): Promise<Plan | undefined> => {
  if (!logs.some(({ last }) => Date.parse(last) + 1_000 >= moment)) return undefined;
  const { own } = wholeOf(shelved, life);
  const older = own
    .slice(
      0,
      own.findIndex(({ id }) => id === newest.id),
    )
    .toReversed();
  for (const manifest of older.slice(0, mostOlder)) {
    const plan = planBy(manifest, await wayOf(manifest), moment);
    if (plan !== undefined) return plan;
  }
  return undefined;
};

export const planFor = async (
  store: Store,
  shelved: readonly Shelved[],
  wish: Wish,
  signal: AbortSignal,
): Promise<Plan> => {
  const manifest = choose(shelved, { ...wish, where: store.where });
  const wayOf = (one: Manifest): Promise<Way> => {
    const at = shelved.find(({ id }) => id === one.id)?.at ?? 0;
    return wayFrom(store, { at, manifest: one }, signal);
  };
  const way = await wayOf(manifest);
  const plan =
    planBy(manifest, way, wish.moment) ??
    (wish.id === undefined ? await planByOlder(manifest, way, wish, shelved, wayOf) : undefined);
  if (plan !== undefined) return plan;
  const [{ reach }, asked] = [way, showMoment(wish.moment)];
  const hole = holeText(manifest, way);
  // The latest writes may just not be stored yet. A restore without them would lose them.
  const first =
    hole === ''
      ? 'while the cluster lives, run agent backup logs on a replica and then this again; else '
      : '';
  if (reach === undefined)
    return refuse(
      `no binary log goes on from backup ${manifest.id}, which ended before ${asked}${hole}`,
      `${first}restore it as it is: agent restore --from ${manifest.id} --into DIR`,
    );
  return refuse(
    `${asked} is after what is stored: backup ${manifest.id} and its binary logs go up to ${showPoint(reach.position)}${hole}`,
    `${first}name a moment up to ${showMoment(reach.end)}: that has all of it`,
  );
};
