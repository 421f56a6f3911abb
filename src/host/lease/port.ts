/** The port for the files that the agent shares with the closing unit. */
import type { ClosedRecord, LeaseRecord } from '../../model/lease.ts';

/**
 * The lease file, which the closing unit reads when the agent is dead, and that unit's record of what it closed. Both are in
 * memory only, because every server is closed after a boot. Calls are synchronous, so that a dead disk cannot delay them.
 */
export interface LeaseFile {
  /** Undefined if there is no lease, or it cannot be decoded. */
  read(): LeaseRecord | undefined;
  /** The end of a lease that exists but cannot be decoded, in ms since boot. 0 if the end is unreadable too. */
  left(): number | undefined;
  write(record: LeaseRecord): void;
  /** Removes the renewal too. */
  remove(): void;
  /** The newest proof of hostkeel.renew.service. It counts only for a lease with the same `guarded`. */
  renewal(): LeaseRecord | undefined;
  leaveRenewal(record: LeaseRecord): void;
  /** What the closing unit did. It is kept until the agent has noted it on disk, in case the agent dies first. */
  closed(): ClosedRecord | undefined;
  leaveClosed(record: ClosedRecord): void;
  removeClosed(): void;
}
