/** Connects the growth of volumes to Linux and EBS. */
import { linuxFileSystems } from '../../host/volumes/linux.ts';
import type { Log } from '../../model/log.ts';
import { ebs } from '../../providers/volumes/ebs.ts';
import { VolumeGrowth } from '../volumes/growth.ts';
import { ScratchSweep } from '../volumes/scratch-sweep.ts';
import { VolumeWatch } from '../volumes/watch.ts';
import type { Opened } from './open.ts';

export const volumeWatchOf = (
  { adapters: { clock, processes, aws }, agent, state }: Opened,
  log: Log,
): VolumeWatch => {
  const deps = { clock, log, fileSystems: linuxFileSystems(processes), cloud: ebs(aws) };
  const sweep = new ScratchSweep(processes, log);
  return new VolumeWatch({
    clock,
    agent,
    state,
    sweep,
    growthOf: (volume) => new VolumeGrowth(deps, volume),
  });
};
