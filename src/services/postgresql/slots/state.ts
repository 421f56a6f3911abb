/** A server's replication slots, and the query that reads them on every supported version. Pure. */

export interface Slot {
  readonly name: string;
  readonly isLogical: boolean;
  readonly isTemporary: boolean;
  readonly failover: boolean;
  /** It is a copy of a primary's slot. It stays marked so after a promotion. */
  readonly synced: boolean;
  /** The server has removed WAL or rows that it needs. */
  readonly isLost: boolean;
  /** The LSN from which it keeps WAL. */
  readonly from: string | null;
  /** Of a logical slot: the LSN that its consumer has confirmed, its database's OID, and its output plugin. */
  readonly confirmed: string | null;
  readonly database: number | null;
  readonly plugin: string | null;
  readonly catalogXmin: number | null;
  readonly pinsRows: boolean;
  /** How much more WAL it may keep; null without a limit. */
  readonly safeBytes: number | null;
  /** Of the process that uses it. */
  readonly pid: number | null;
  /** The application_name and the state of that process, if it is a WAL sender. */
  readonly reader: string | null;
  readonly state: string | null;
  /** Null while it is in use, and before version 17. */
  readonly idleSeconds: number | null;
}

export interface SlotState {
  readonly all: readonly Slot[];
  /** Version 17 or later, with wal_level logical. */
  readonly canSync: boolean;
  readonly sendsFeedback: boolean;
  /** Its primary_slot_name is set. */
  readonly receivesBySlot: boolean;
  /** A recent transaction's id, with its epoch. */
  readonly recentXid: number;
}

/** What the agent sets while the cluster has failover slots. */
export const syncSettings: readonly string[] = [
  'hot_standby_feedback',
  'sync_replication_slots',
  'synchronized_standby_slots',
];

/** An expression. The columns of later versions are read from the row's JSON. */
export const slotStateSql = `json_build_object(
  'all', ARRAY(SELECT json_build_object('name', slot_name, 'isLogical', slot_type = 'logical', 'isTemporary', temporary,
      'failover', later @> '{"failover": true}', 'synced', later @> '{"synced": true}',
      'isLost', wal_status IS NOT DISTINCT FROM 'lost' OR later->>'invalidation_reason' IS NOT NULL,
      'from', restart_lsn, 'catalogXmin', catalog_xmin::text::bigint, 'pinsRows', coalesce(slot.xmin, catalog_xmin) IS NOT NULL,
      'confirmed', confirmed_flush_lsn, 'database', datoid::bigint, 'plugin', plugin,
      'safeBytes', safe_wal_size, 'pid', active_pid, 'reader', (SELECT application_name FROM pg_stat_get_activity(sender.pid) WHERE sender.pid IS NOT NULL),
      'state', state, 'idleSeconds', extract(epoch FROM now() - (later->>'inactive_since')::timestamptz))
    FROM pg_replication_slots slot LEFT JOIN pg_stat_get_wal_senders() sender ON pid = active_pid, to_jsonb(slot) later ORDER BY slot_name),
  'canSync', current_setting('server_version_num')::int >= 170000 AND current_setting('wal_level') = 'logical',
  'sendsFeedback', current_setting('hot_standby_feedback')::bool,
  'receivesBySlot', current_setting('primary_slot_name') <> '',
  'recentXid', pg_snapshot_xmax(pg_current_snapshot())::text::bigint)`;
