/** Watches whether MariaDB has answered commits without a replica, as it does when a client kills one that waits. */

import type { Sql } from '../../../host/sql/port.ts';
import { lastReadings } from '../../../model/last-reading.ts';
import { perServer } from '../../common/per-server.ts';
import type { KilledCommits, ServerState } from '../observed.ts';

interface Watched {
  /** The last start of the server that took writes. */
  readonly start: string;
  readonly count: number;
  /** What it had executed when that count was first seen. */
  readonly executed: string;
}

const memoryOf = perServer<{ watched?: Watched }>(() => ({}));

/** Undefined unless this agent has seen the server as a primary. `server` is undefined while it is down. */
export const observeKilledCommits = (
  sql: Sql,
  socket: string,
  start: string,
  server: ServerState | undefined,
): KilledCommits | undefined => {
  const memory = memoryOf(sql, socket);
  const now = server && { start, count: server.semiSync?.unacknowledged ?? 0, executed: server.executed };
  const isNew = memory.watched?.start === start ? memory.watched.count !== now?.count : !server?.readOnly;
  if (now && isNew) memory.watched = now;
  const { watched } = memory;
  if (watched === undefined) return undefined;
  const readings = [now && { ...now, isFinal: true }, lastReadings.get(sql)];
  const last = readings.find((one) => one?.start === watched.start);
  const later = last !== undefined && last.count > watched.count;
  return {
    upTo: watched.executed,
    hadSome: watched.count > 0,
    ...((later || last?.isFinal) && { later }),
  };
};
