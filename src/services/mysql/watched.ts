/**
 * Since when a server's GTIDs have only grown. After a RESET, or with older data, the same GTIDs stand for other transactions, and once as many
 * were written again no comparison shows it: so this process remembers what it saw last.
 */
import type { Sql } from '../../host/sql/port.ts';
import type { Instant } from '../../model/time.ts';
import type { Dialect } from './dialect/dialect.ts';

/** ms without a look after which nobody knows what happened meanwhile: several cycles of the agent, or the restart of a server. */
const gapMs = 300_000;

export interface Look {
  /** Whose data it is, by its marker. */
  readonly server: string;
  readonly executed: string;
  readonly at: Instant;
}

export interface Watched extends Look {
  /** On the monotonic clock, ms. */
  readonly from: number;
}

export const watchOn = (
  { errant }: Pick<Dialect, 'errant'>,
  before: Watched | undefined,
  look: Look,
): Watched => {
  const goesOn =
    before?.server === look.server &&
    look.at.mono - before.at.mono <= gapMs &&
    errant(before.executed, look.executed)?.length === 0;
  return { ...look, from: goesOn ? before.from : look.at.mono };
};

/** Of this process, by whom it asked and over which socket. */
const watched = new WeakMap<Sql, Map<string, Watched>>();

/** ms since 1970, by the clock as it is now: it may have been set right meanwhile. */
export const watchedSince = (sql: Sql, socket: string, dialect: Dialect, look: Look): number => {
  const own = watched.get(sql) ?? new Map<string, Watched>();
  const now = watchOn(dialect, own.get(socket), look);
  watched.set(sql, own.set(socket, now));
  return look.at.wall - (look.at.mono - now.from);
};
