/**
 * Grows one volume. Each step follows from the sizes of the volume, the disk and the file system, so nothing is saved. No more
 * space is ordered until the last has reached the file system.
 */
import type { Clock } from '../../host/clock/port.ts';
import type { FileSystems, Usage } from '../../host/volumes/port.ts';
import { messageOf } from '../../lib/message.ts';
import type { CallContext } from '../../model/call.ts';
import { hasFault, OperatorError } from '../../model/errors.ts';
import type { Log } from '../../model/log.ts';
import type { Identity } from '../../model/membership.ts';
import { reloadAgent } from '../../model/remedies.ts';
import { type Disk, gib, type VolumeConfig, type VolumeStatus } from '../../model/volume.ts';
import type { CloudVolume, CloudVolumes } from '../../providers/volumes/port.ts';
import { fullShare, nextSizeGib } from './size.ts';

export interface GrowthDeps {
  readonly clock: Clock;
  readonly log: Pick<Log, 'warn'>;
  readonly fileSystems: FileSystems;
  readonly cloud: CloudVolumes;
}

export interface GrowthInput {
  readonly self: Pick<Identity, 'instance' | 'region'>;
  /** The most that another member has at this path. A new host needs that much before it can copy the data. */
  readonly peerBytes: number;
  readonly paused: boolean;
  /** A temporary copy of the data lies on the volume, or did a moment ago. */
  readonly hasScratch?: boolean;
}

/** A temporary copy is ended and removed at four fifths. If it is still there at this share, the server needs the room anyway. */
const beyondScratch = 0.9;

const retryMs = 60_000;
const callMs = 20_000;
const extendMs = 15 * 60_000;

/** Every local user can read the status, and a denial names the account and the role. The log has it all. */
const obstacleOf = (error: unknown): NonNullable<VolumeStatus['obstacle']> => ({
  because: hasFault(error, 'denied') ? 'AWS denies it' : messageOf(error),
  remedy: error instanceof OperatorError ? error.remedy : 'check the path in host.volumes',
});

export class VolumeGrowth {
  readonly #deps: GrowthDeps;
  readonly #config: VolumeConfig;
  #usedBytes = 0;
  #obstacle: VolumeStatus['obstacle'];
  /** The disk at the last check, and the one that the file system is known to fill. */
  #seen = '';
  #extended = '';
  /** ms since boot. */
  #notBefore = 0;

  constructor(deps: GrowthDeps, config: VolumeConfig) {
    this.#deps = deps;
    this.#config = config;
  }

  get status(): VolumeStatus {
    return {
      path: this.#config.path,
      usedBytes: this.#usedBytes,
      ...(this.#obstacle && { obstacle: this.#obstacle }),
    };
  }

  /** Never rejects. A volume with room costs no process and no call, after the first check. */
  async check(input: GrowthInput, signal: AbortSignal): Promise<void> {
    const { clock, log, fileSystems } = this.#deps;
    const { path } = this.#config;
    try {
      await this.#measure(input);
      const disk = await fileSystems.disk(path);
      const key = `${disk.name} ${disk.bytes}`;
      if (input.paused || (key === this.#seen && clock.now().mono < this.#notBefore)) return;
      this.#seen = key;
      await this.#grow(input, disk, { signal, deadlineMs: callMs });
      this.#obstacle = undefined;
    } catch (error) {
      if (signal.aborted) return;
      const obstacle = obstacleOf(error);
      if (obstacle.because !== this.#obstacle?.because)
        log.warn({ remedy: obstacle.remedy }, `the volume of ${path} cannot grow: ${messageOf(error)}`);
      this.#obstacle = obstacle;
      this.#notBefore = clock.now().mono + retryMs;
    }
  }

  /** A temporary copy is no reason to grow, here or on another host, so the last measure without one stands. */
  async #measure({ hasScratch }: GrowthInput): Promise<Usage> {
    const { usedBytes, capacityBytes } = await this.#deps.fileSystems.usage(this.#config.path);
    if (!hasScratch || usedBytes >= capacityBytes * beyondScratch) this.#usedBytes = usedBytes;
    return { usedBytes: this.#usedBytes, capacityBytes };
  }

  async #grow(input: GrowthInput, disk: Disk, ctx: CallContext): Promise<void> {
    const { self, peerBytes } = input;
    const { fileSystems, cloud } = this.#deps;
    const { path } = this.#config;
    const isUntested = this.#extended === '' || this.#obstacle !== undefined;
    if (this.#extended !== this.#seen) {
      await fileSystems.extend(path, disk, { ...ctx, deadlineMs: extendMs });
      this.#extended = this.#seen;
    }
    const { usedBytes, capacityBytes } = await this.#measure(input);
    const share = Math.max(usedBytes, peerBytes) / capacityBytes;
    if (share < fullShare && !isUntested) return;
    const volume = await cloud.find(self, disk, ctx);
    if (share >= fullShare) await this.#order(volume, disk, share, ctx);
    else
      await cloud.resize(
        volume,
        { sizeGib: Math.min(volume.sizeGib + 1, volume.largestGib), dryRun: true },
        ctx,
      );
  }

  async #order(volume: CloudVolume, disk: Disk, share: number, ctx: CallContext): Promise<void> {
    const { clock, log, cloud } = this.#deps;
    const { path, maxBytes } = this.#config;
    const { id, sizeGib, largestGib } = volume;
    if (sizeGib * gib !== disk.bytes)
      throw new OperatorError(
        'tempfail',
        `${id} has ${sizeGib} GiB, which /dev/${disk.name} does not show yet`,
        `aws ec2 describe-volumes-modifications --volume-ids ${id}`,
      );
    const next = nextSizeGib(sizeGib, share, Math.min(Math.floor(maxBytes / gib), largestGib));
    if (next <= sizeGib)
      throw new OperatorError(
        'refused',
        `it has reached its limit with ${sizeGib} GiB, and this host or another member needs more`,
        sizeGib < largestGib
          ? `raise max_size in host.volumes, then: ${reloadAgent}`
          : 'free some space: no volume of its type is larger',
      );
    await cloud.resize(volume, { sizeGib: next, dryRun: false }, ctx);
    log.warn({ volume: id }, `the volume of ${path} grows from ${sizeGib} to ${next} GiB`);
    this.#notBefore = clock.now().mono + retryMs;
  }
}
