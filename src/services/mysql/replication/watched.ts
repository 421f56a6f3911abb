/**
 * Tracks since when a server's GTIDs have only grown. After a RESET, or with older data, the same GTIDs name other
 * transactions. Once as many have been written again, no comparison shows that. So this process remembers what it saw last.
 */

import type { Sql } from '../../../host/sql/port.ts';
import type { Instant } from '../../../model/time.ts';
import { perServer } from '../../common/per-server.ts';
import type { Dialect } from '../dialect/dialect.ts';

/** A longer gap between readings restarts the watch, in ms. It covers several agent cycles, or a restart of the server. */
const gapMs = 300_000;

export interface GtidReading {
  /** The data's id, from its marker. */
  readonly server: string;
  readonly executed: string;
  readonly at: Instant;
}

export interface Watched extends GtidReading {
  /** When the watch began, in ms on the monotonic clock. */
  readonly from: number;
}

export const watchOn = (
  { errant }: Pick<Dialect, 'errant'>,
  before: Watched | undefined,
  reading: GtidReading,
): Watched => {
  const goesOn =
    before?.server === reading.server &&
    reading.at.mono - before.at.mono <= gapMs &&
    errant(before.executed, reading.executed)?.length === 0;
  return { ...reading, from: goesOn ? before.from : reading.at.mono };
};

const memoryOf = perServer<{ last?: Watched }>(() => ({}));

/** Since when the server is watched, with this reading. In Unix ms by the current wall clock, which may have been corrected meanwhile. */
export type Watch = (dialect: Pick<Dialect, 'errant'>, reading: GtidReading) => number;

/**
 * Call this before the server is asked. The cycle and the roles' loop read it at the same time, so a reading is compared only with
 * one that had ended before it began.
 */
export const beginWatch = (sql: Sql, socket: string): Watch => {
  const memory = memoryOf(sql, socket);
  const before = memory.last;
  return (dialect, reading) => {
    const own = watchOn(dialect, before, reading);
    const from = Math.max(own.from, memory.last?.from ?? own.from);
    memory.last = { ...own, from };
    return reading.at.wall - (reading.at.mono - from);
  };
};
