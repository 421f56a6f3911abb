/** The port for this host's mounted file systems, and the disks below them. */
import type { CallContext } from '../../model/call.ts';
import type { Disk } from '../../model/volume.ts';

export interface Usage {
  readonly usedBytes: number;
  /** Without the blocks that only root may use. */
  readonly capacityBytes: number;
}

export interface FileSystems {
  usage(path: string): Promise<Usage>;
  /** Rejects unless the file system lies directly on a whole disk. */
  disk(path: string): Promise<Disk>;
  /** Extends the mounted file system to the end of its disk. Idempotent. */
  extend(path: string, disk: Disk, ctx: CallContext): Promise<void>;
}

/** What the kernel shows of reads and writes. No call waits for a disk. */
export interface DiskActivity {
  /** The sum over these devices. Undefined if one is no block device, as with NFS, ZFS, btrfs or an overlay. */
  sectorsWritten(devices: readonly number[]): number | undefined;
  /** The same for reads and writes together, in bytes. */
  bytesMoved(devices: readonly number[]): number | undefined;
  /** A text for each thread of the unit that is in uninterruptible sleep. It stays the same until that thread has run. */
  blockedThreads(unit: string): Promise<readonly string[]>;
}

/**
 * Describes each volume that may be meant for this path and is not mounted: one that /etc/fstab has for it, or, if the path is on the
 * root disk, an attached one that nothing uses. Never rejects.
 */
export type UnmountedVolumes = (path: string) => Promise<readonly string[]>;
