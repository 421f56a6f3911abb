/** Where a member's server writes, and how it lists the commits that wait. Pure. */
import type { ServerDisk } from '../../../model/server-disk.ts';
import type { Input } from '../options.ts';
import { account, placesOf } from '../places.ts';
import { memberPlacesOf } from './places.ts';

/** A bulk load waits for the WAL again and again, and a procedure commits many times, all in one statement. */
const query = `SELECT wait_event, extract(epoch FROM now() - query_start) AS seconds,
  CASE wait_event WHEN 'SyncRep' THEN backend_xid::text ELSE pg_current_wal_flush_lsn()::text END AS progress
  FROM pg_stat_get_activity(NULL) WHERE backend_type = 'client backend' AND wait_event ~* '^(SyncRep$|WAL)'`;

export const serverDisk = (input: Input): ServerDisk => {
  const { unit, data } = placesOf(input);
  return {
    unit,
    user: account,
    paths: [data, `${data}/pg_wal`],
    failover: input.options.disk_failover ?? true,
    waiting: {
      target: memberPlacesOf(input).target,
      query,
      read: ({ wait_event, seconds, progress }) => ({
        waitsFor: wait_event === 'SyncRep' ? 'replicas' : 'log',
        seconds: Number(seconds),
        progress: String(progress),
      }),
    },
  };
};
