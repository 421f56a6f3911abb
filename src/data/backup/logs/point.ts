/**
 * A place in the history of a cluster's data: behind one of its transactions. MariaDB names that transaction, MySQL all up to it. Their
 * `number` goes up by one with each transaction, whoever writes. Pure.
 */
import { type Gtid, lastShared, parseGtid, showGtid } from '../../mariadb/gtid.ts';
import { type Executed, isWithin, parseExecuted, sharedBy, showExecuted } from '../../mysql/executed.ts';

export type Point = Gtid | Executed;

export const isExecuted = (point: Point): point is Executed => 'set' in point;

/** Undefined for whatever is no single place: where nothing was written, or MariaDB's position in several domains. */
export const parsePoint = (text: string): Point | undefined => parseGtid(text) ?? parseExecuted(text);

export const showPoint = (point: Point): string =>
  isExecuted(point) ? showExecuted(point) : showGtid(point);

export const isSamePoint = (a: Point | undefined, b: Point | undefined): boolean =>
  a === b || (a !== undefined && b !== undefined && a.number === b.number && showPoint(a) === showPoint(b));

/** Of two places in one history: whether all before `earlier` is before `later`, too. */
export const isUpTo = (earlier: Point, later: Point): boolean =>
  isExecuted(earlier) && isExecuted(later) ? isWithin(earlier, later) : earlier.number <= later.number;

/** Transactions in a row: of MariaDB those of one server. */
export interface Run {
  readonly first: Point;
  readonly last: Point;
}

export const isInRun = ({ first, last }: Run, point: Point): boolean => {
  if (isExecuted(first) || isExecuted(last) || isExecuted(point))
    return isUpTo(first, point) && isUpTo(point, last);
  const isOfServer = point.domain === first.domain && point.server === first.server;
  return isOfServer && point.number >= first.number && point.number <= last.number;
};

export const goesOn = ({ last }: Run, next: Point): boolean =>
  last.number + 1 === next.number && (isExecuted(last) || isExecuted(next) || last.server === next.server);

/** Of each server in these runs the last transaction up to the one with this number. MySQL's places say that themselves. */
export const lastOfEach = (runs: readonly Run[], most: number): readonly Point[] =>
  runs
    .filter(({ first, last }) => !isExecuted(last) && first.number <= most)
    .map(({ last }) => ({ ...last, number: Math.min(last.number, most) }));

/** Up to where a server's own history is the one that leads to `reached`. `state`: the last that it has of each server, or all. */
export const sharedWith = (state: readonly Point[], reached: Point): Point | undefined => {
  if (!isExecuted(reached))
    return lastShared(
      state.filter((point): point is Gtid => !isExecuted(point)),
      reached,
    );
  const [own] = state.filter(isExecuted);
  return own && sharedBy(own, reached);
};

/** Whether `own` is in the history that leads to `position`, with the last of each server in `state`. */
export const isInHistory = (own: Point, position: Point, state: readonly Point[]): boolean =>
  isUpTo(own, position) &&
  (isExecuted(own) ||
    [position, ...state].some(
      (point) =>
        !isExecuted(point) &&
        point.domain === own.domain &&
        point.server === own.server &&
        point.number >= own.number,
    ));
