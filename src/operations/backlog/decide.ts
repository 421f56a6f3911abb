/** Decides by how much the primary delays its commits, so that its successors' backlogs stay below `max_backlog`. Pure. */
import type { SuccessorBacklog } from './successors.ts';

export interface Throttle {
  readonly delayMs: number;
  /** The replica that sets the pace. */
  readonly pacer?: SuccessorBacklog;
}

export interface ThrottleInput {
  readonly limitSeconds: number;
  /** A delay begins only while every successor falls behind. */
  readonly onlyIfSaturated?: boolean | undefined;
  /** The longest delay that the server is given. */
  readonly mostMs: number;
  /** The smallest first. */
  readonly backlogs: readonly SuccessorBacklog[];
}

export const unthrottled: Throttle = { delayMs: 0 };

/** The shares of the limit at which the delay begins, and at which it is longest. The rest is room for the time that this takes. */
const firstShare = 0.1;
const fullShare = 0.6;
/** At least this share of a delay stays until the next call, or the writers would surge. */
const keptShare = 0.7;
/** A replica with so many times the limit has been away, and catches up by itself while another keeps up. */
const awayFactor = 3;

const pacerOf = ({ limitSeconds, backlogs }: ThrottleInput): SuccessorBacklog | undefined => {
  const near = backlogs.filter(({ seconds }) => seconds <= awayFactor * limitSeconds);
  return (near.length > 0 ? near.toReversed() : backlogs).find(({ advances }) => advances);
};

/**
 * Called once a second. The delay that fits depends on the number of clients, and may be 1 ms or 200. So it grows by a factor with
 * each step of the backlog, which is taken as it will be at the next call.
 */
export const decideThrottle = (input: ThrottleInput, before: Throttle): Throttle => {
  const mayBegin = !input.onlyIfSaturated || input.backlogs.every(({ fallsBehind }) => fallsBehind);
  if (before.delayMs === 0 && !mayBegin) return unthrottled;
  const pacer = pacerOf(input);
  // One answer may just have been late.
  if (pacer === undefined) return before.pacer === undefined ? unthrottled : { delayMs: before.delayMs };
  const growth = Math.max(0, pacer.seconds - (before.pacer?.seconds ?? pacer.seconds));
  const level = ((pacer.seconds + growth) / input.limitSeconds - firstShare) / (fullShare - firstShare);
  const wanted = level <= 0 ? 0 : Math.round(input.mostMs ** Math.min(level, 1));
  return { delayMs: Math.max(wanted, Math.floor(before.delayMs * keptShare)), pacer };
};
