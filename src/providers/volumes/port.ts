/** The port for the cloud's volumes. */
import type { CallContext } from '../../model/call.ts';
import type { Identity } from '../../model/membership.ts';
import type { Disk } from '../../model/volume.ts';

export interface CloudVolume {
  readonly id: string;
  readonly region: string | undefined;
  readonly sizeGib: number;
  /** The limit of its type. */
  readonly largestGib: number;
}

export interface CloudVolumes {
  /** The volume that is attached to this instance as that disk. */
  find(self: Pick<Identity, 'instance' | 'region'>, disk: Disk, ctx: CallContext): Promise<CloudVolume>;
  /** Returns before the disk has grown. `dryRun` only tests the permission. */
  resize(
    volume: CloudVolume,
    to: { readonly sizeGib: number; readonly dryRun: boolean },
    ctx: CallContext,
  ): Promise<void>;
}
