/** Decides when a volume grows, and by how much. Pure. */

/** Below the 90 % at which the check `disk` warns, and long before logs are purged for space. */
export const fullShare = 0.8;
/** The steps are large, because the next one may be hours away. */
const shareAfterwards = 0.6;
const leastStepGib = 10;

/** `share`: how much of its file system is needed, which may exceed 1. */
export const nextSizeGib = (sizeGib: number, share: number, limitGib: number): number =>
  Math.min(limitGib, Math.max(sizeGib + leastStepGib, Math.ceil((sizeGib * share) / shareAfterwards)));
