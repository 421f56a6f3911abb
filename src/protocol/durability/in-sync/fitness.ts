/** Whether a replica should acknowledge commits, as its own agent sees it (the in-sync rule in docs/internals/protocol.md). Pure. */
import { successorLagSeconds } from '../../terms/voters.ts';

/** A replica that lags more leaves the set, s. It returns once a successor may lag as much. */
export const inSyncLagSeconds = 30;

/** With less room, its receiver is about to stop in the middle of a write. */
const leastFreeBytes = 16 * 1024 ** 2;

export interface ReplicaState {
  readonly isMuted: boolean;
  readonly passive: string | undefined;
  /** It is passive only because it runs an older series. */
  readonly isOutdated?: boolean;
  readonly streams: boolean;
  /** Undefined unless it receives and applies. */
  readonly lagSeconds: number | undefined;
  readonly room: { readonly freeBytes: number; readonly totalBytes: number } | undefined;
}

/** A change of the text wakes the other agents, so it holds no figure. */
const reasons = {
  stopping: 'it is being stopped',
  passive: 'it is passive',
  outdated: 'it runs an older series',
  full: 'its disk is full',
  disconnected: 'it receives nothing from the primary',
  halted: 'it does not apply what it receives',
  behind: 'it is far behind',
};

/** Undefined if it should. */
export const whyUnfit = ({
  isMuted,
  passive,
  isOutdated,
  streams,
  lagSeconds,
  room,
}: ReplicaState): keyof typeof reasons | undefined => {
  if (passive !== undefined)
    return isOutdated && streams && lagSeconds !== undefined ? 'outdated' : 'passive';
  if (room !== undefined && room.freeBytes < leastFreeBytes) return 'full';
  if (!streams) return 'disconnected';
  if (lagSeconds === undefined) return 'halted';
  return lagSeconds > (isMuted ? successorLagSeconds : inSyncLagSeconds) ? 'behind' : undefined;
};

/** A newer agent may have other reasons. */
export const unfitText = (unfit: string): string => new Map(Object.entries(reasons)).get(unfit) ?? unfit;
