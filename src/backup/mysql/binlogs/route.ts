/** Which stored logs lead from a backup to a later moment. Pure. */
import { endOf, holds, type StoredLog } from './entry.ts';
import { isSamePoint, type Point, showPoint } from './point.ts';

/** The part of a log that is replayed: from the transaction that follows `after`, up to `upTo`. */
export interface Step {
  readonly log: StoredLog;
  readonly after: Point | undefined;
  readonly upTo: Point;
}

const isIn = (log: StoredLog, point: Point): boolean => holds({ runs: log.runs }, point);

/** Finds a log's predecessor: one that ends where it begins, or overlaps it. Each begins earlier, so the walk ends. */
const finder = (logs: readonly StoredLog[]) => {
  const byEnd = new Map(logs.map((log) => [textOf(endOf(log)), log]));
  return ({ before }: StoredLog): StoredLog | undefined =>
    before && (byEnd.get(textOf(before)) ?? logs.find((log) => isIn(log, before)));
};

const textOf = (point: Point | undefined): string => (point === undefined ? '' : showPoint(point));

/** `dead`: logs already known not to lead back to the backup. */
const walkBack = (
  end: StoredLog,
  position: Point | undefined,
  previous: (log: StoredLog) => StoredLog | undefined,
  dead: Set<StoredLog>,
): readonly Step[] | undefined => {
  const later: Step[] = [];
  let upTo = endOf(end);
  for (let log: StoredLog | undefined = end; log !== undefined && upTo !== undefined; log = previous(log)) {
    if (dead.has(log)) break;
    if (holds(log, position)) {
      // A backup of a server that was lost may have transactions that the others never had.
      if ((position?.number ?? 0) > upTo.number) return undefined;
      return [{ log, after: position, upTo }, ...later.toReversed()];
    }
    later.push({ log, after: log.before, upTo });
    upTo = log.before;
  }
  for (const { log } of later) dead.add(log);
  return undefined;
};

/** The newest log may come from a lagging server. Other logs then continue from its end. */
const onwards = (upTo: Point, logs: readonly StoredLog[]): readonly Step[] => {
  const steps: Step[] = [];
  for (let after = upTo; ;) {
    const log = logs.findLast((one) => holds(one, after) && (endOf(one)?.number ?? 0) > after.number);
    const end = log && endOf(log);
    if (log === undefined || end === undefined) return steps;
    steps.push({ log, after, upTo: end });
    after = end;
  }
};

/**
 * Walks back from the newest log to `position`, which gives the history that the cluster really continued with. Transactions
 * that only a lost server had are a dead end. The route stops before a gap, and is empty if no log continues from
 * `position`. `logs`: newest last.
 */
export const routeFrom = (position: Point | undefined, logs: readonly StoredLog[]): readonly Step[] => {
  const previous = finder(logs);
  const dead = new Set<StoredLog>();
  for (const end of logs.toReversed()) {
    const steps = walkBack(end, position, previous, dead);
    const upTo = steps?.at(-1)?.upTo;
    if (steps === undefined || upTo === undefined) continue;
    return [...steps, ...onwards(upTo, logs)].filter((step) => !isSamePoint(step.after, step.upTo));
  }
  return [];
};

export interface Reach {
  /** ms since 1970: everything before this second can be restored. */
  readonly at: number;
  /** The first second after all stored transactions. The second before it may be stored only in part. */
  readonly end: number;
  readonly position: Point;
}

export const reachOf = (steps: readonly Step[]): Reach | undefined => {
  const last = steps.at(-1);
  if (last === undefined) return undefined;
  const end = Date.parse(last.log.last) + 1_000;
  // This holds however late the log was closed: a lagging replica may have lacked part of that second.
  return { at: end - 1_000, end, position: last.upTo };
};

/** The first log after a gap: it starts later than `reached`. */
export const firstLogAfterGap = (
  reached: Point | undefined,
  logs: readonly StoredLog[],
): StoredLog | undefined => logs.find(({ before }) => (before?.number ?? 0) > (reached?.number ?? 0));
