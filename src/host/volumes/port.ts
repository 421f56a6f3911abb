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
