/** What a restore to a moment takes: a backup, and the logs behind it. What cannot be had is refused here, before it is begun. */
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

/** A replica may be an hour behind when it is read, and the log that its position is in was stored before; ms. */
const earlierMs = 6 * 3_600_000;

export interface Way {
  readonly steps: readonly Step[];
  /** Undefined where no log goes on from the backup. */
  readonly reach: Reach | undefined;
  readonly logs: readonly StoredLog[];
}

/** Those of the history that a backup is of which was stored then. */
const ofHistory = (at: number, logs: readonly StoredLog[]): readonly StoredLog[] => {
  const own = Math.max(0, ...logs.map(({ since = 0 }) => since).filter((since) => since <= at));
  return logs.filter(({ since = 0 }) => since === own);
};

/** How far one gets from a backup. `at`: when it was stored, by the target's clock. */
export const wayFrom = async (
  store: Store,
  { at, manifest }: { readonly at: number; readonly manifest: Manifest },
  signal: AbortSignal,
): Promise<Way> => {
  const position = parsePoint(manifest.position);
  // Of several domains: none of their logs is stored.
  if (position === undefined && manifest.position !== '') return { steps: [], reach: undefined, logs: [] };
  // What was stored before the writer was read is in the backup, or of a history that it does not have.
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
  // A second is the least that one can name.
  const earliest = showMoment(Math.ceil(endedAt(first) / 1_000) * 1_000);
  return refuse(
    `${showMoment(moment)} is before the end of ${id === undefined ? 'the oldest backup' : 'backup'} ${first.id}`,
    `name a moment from ${earliest} on, or an older backup with --from`,
  );
};

/** What is missing behind the last log that leads on. */
export const holeText = ({ position }: Manifest, { reach, logs }: Way): string => {
  const next = beyondHole(reach?.position ?? parsePoint(position), logs);
  return next?.before === undefined ? '' : `; what came then, up to ${showPoint(next.before)}, is missing`;
};

export interface Wish {
  /** Of a backup; undefined for the newest that ended before the moment. */
  readonly id: string | undefined;
  /** ms since 1970. */
  readonly moment: number;
  readonly life: Life;
}

/** With the first that has nothing before the moment: there the replay ends. */
const stepsUntil = (steps: readonly Step[], moment: number): readonly Step[] => {
  const end = steps.findIndex(({ log }) => Date.parse(log.first) >= moment);
  return end < 0 ? steps : steps.slice(0, end + 1);
};

export interface Plan {
  readonly manifest: Manifest;
  /** The binary logs that are replayed on it. */
  readonly steps: readonly Step[];
  /** ms since 1970: everything before it is there. Infinite where no moment ends the replay. */
  readonly whole: number;
  /** Behind the last one a log was never stored. */
  readonly isCut?: boolean;
}

const planBy = (manifest: Manifest, { steps, reach }: Way, moment: number): Plan | undefined =>
  reach === undefined || moment > reach.end
    ? undefined
    : { manifest, steps: stepsUntil(steps, moment), whole: Math.min(moment, reach.at) };

/** How many backups before the newest one are tried: each may have thousands of logs behind it. */
export const mostOlder = 2;

/** Of a backup that has what only a lost server wrote, no log goes on: one that was made before leads further. */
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
  // What was written last may only not be stored yet: whoever does without it loses it.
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
