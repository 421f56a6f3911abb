/** The commits that wait for replicas, by positions in the WAL (the answer rule in docs/internals/protocol.md). Pure. */

import type { Row } from '../../../host/sql/port.ts';
import type { CommitWaits } from '../../../model/commit-waits.ts';

/** `synchronous_standby_names` lists the in-sync voters, and only those have a priority. */
const readingOf = (acks: number): string => `SELECT (NOT pg_is_in_recovery())::int AS writable,
  CASE WHEN NOT pg_is_in_recovery() THEN pg_current_wal_flush_lsn() - '0/0' END AS written,
  (SELECT max(flush_lsn) - '0/0' FROM pg_stat_replication WHERE sync_priority > 0 AND flush_lsn IS NOT NULL
    GROUP BY application_name ORDER BY 1 DESC OFFSET ${Math.max(0, acks - 1)} LIMIT 1) AS replicated`;

const waiting = `SELECT host(client_addr) AS address, client_port AS port, backend_xid AS commit
  FROM pg_stat_get_activity(NULL) WHERE wait_event = 'SyncRep'`;

/** A backend flushes its commit before it waits. */
const haveAllOf = ({ written }: Row, { replicated }: Row): boolean =>
  written != null && replicated != null && BigInt(replicated) >= BigInt(written);

export const commitWaits = (server: Pick<CommitWaits, 'socket' | 'port' | 'acks'>): CommitWaits => ({
  ...server,
  reading: readingOf(server.acks),
  waiting,
  isStalled: (earlier, now) => !haveAllOf(earlier, now),
  isReplicated: ({ during }, now) => haveAllOf(during, now),
});
