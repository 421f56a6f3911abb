/** Whether a disk has room for a rebuild: for the new data, and for the old beside it. Pure. */
import { showSize } from '../lib/quantity.ts';
import { copyReserve } from '../model/copy.ts';
import type { RebuildPlan } from '../model/rebuild.ts';
import type { Objection } from '../model/switchover.ts';

/** What is known of the old data, and whether a person gives it up for good. */
export interface RebuildRoom {
  readonly dataBytes?: number;
  readonly discards: boolean;
}

/** Of one whose size nobody knows: it is no larger than all that is on the disk. */
const oldBytes = ({ totalBytes, freeBytes }: RebuildPlan, { dataBytes }: RebuildRoom): number =>
  dataBytes ?? totalBytes - freeBytes;

/** What the new data takes: a replica that stood for long has less than the others by now. */
export const newBytes = (plan: RebuildPlan, room: RebuildRoom): number =>
  Math.max(oldBytes(plan, room), plan.comingBytes ?? 0);

const usable = ({ freeBytes, totalBytes }: RebuildPlan): number => freeBytes - copyReserve(totalBytes);

/** There is room for the old data and the new. */
export const keepsData = (plan: RebuildPlan, room: RebuildRoom): boolean =>
  !room.discards && usable(plan) >= newBytes(plan, room);

/** The old data is not given up for new that has no room either. */
export const hasRoom = (plan: RebuildPlan, room: RebuildRoom): boolean =>
  room.discards ? usable(plan) + oldBytes(plan, room) >= (plan.comingBytes ?? 0) : keepsData(plan, room);

export const noRoom = (plan: RebuildPlan, room: RebuildRoom): readonly Objection[] => {
  const free = `${showSize(plan.freeBytes)} free, of which ${showSize(copyReserve(plan.totalBytes))} stay so`;
  if (room.discards)
    return [
      {
        because: `${plan.datadir} has no room for the new data, even without the old: ${showSize(plan.comingBytes ?? 0)} are needed, and ${showSize(oldBytes(plan, room))} would become free beside ${free}`,
        remedy: 'free some space, or give the host a larger disk',
      },
    ];
  return [
    {
      because: `${plan.datadir} has no room for the old data beside the new: ${showSize(newBytes(plan, room))} are needed, and ${free}`,
      remedy: 'free some space, or have the old data removed for good with --discard',
    },
  ];
};
