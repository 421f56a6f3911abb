/** The port for the files that the agent shares with the fencing unit. */
import type { FencedRecord, LeaseRecord } from '../../model/lease.ts';

/**
 * The lease file, which the fencing unit reads when the agent is dead, and that unit's record of what it fenced. Both are
 * in memory only, because every server is read-only after a boot. Calls are synchronous, so that a dead disk cannot delay
 * them.
 */
export interface LeaseFile {
  /** Reads the lease. Undefined if there is none, or it cannot be decoded. */
  read(): LeaseRecord | undefined;
  /** The end of a lease that exists but cannot be decoded, in ms since boot. 0 if the end is unreadable too. */
  left(): number | undefined;
  write(record: LeaseRecord): void;
  /** Removes the lease and its renewal. */
  remove(): void;
  /** The newest renewal by the keeper or by hostkeel.renew.service. It counts only for a lease with the same `guarded`. */
  renewal(): LeaseRecord | undefined;
  leaveRenewal(record: LeaseRecord): void;
  /** What the fencing unit did. It is kept until the agent has noted it on disk, in case the agent dies first. */
  closed(): FencedRecord | undefined;
  leaveClosed(record: FencedRecord): void;
  removeClosed(): void;
}
