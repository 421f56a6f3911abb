/** A standby cluster, which follows an outside source. */

/** Stands in the place of a backup's id when the cluster begins with the data of its source. */
export const sourceBegin = 'source';

/** The secret's key for the login at the source. */
export const sourceKey = 'source';

/** The secret's key for the login that closes a PostgreSQL source, if the other may not. */
export const adminKey = 'source-admin';

export interface SourceStatus {
  readonly host: string;
  /** The primary is in recovery too. */
  readonly physical?: true;
  /** The first copy of some table is under way. */
  readonly copying?: true;
  /** Absent while replication from the source does not run. */
  readonly lagSeconds?: number;
  /** When the source last answered the primary's agent, ms since 1970. */
  readonly seenAt?: number;
  /** How many of the transactions that it had then are not applied. */
  readonly missing?: number;
  /** The same in bytes of WAL, for a physical standby. */
  readonly missingBytes?: number;
}
