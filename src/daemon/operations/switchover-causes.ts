/** Why an agent starts a switchover by itself: each cause with its rank and its delays. */
import type { BackoffRange } from '../../lib/backoff.ts';

/** What a switchover of each rank overrides, from the highest down. */
export const ranks = {
  /**
   * The host goes whatever happens. Clients in the way are disconnected, no checkpoint is waited for, and a switchover that waits for
   * one is replaced.
   */
  forced: { force: true, takesBacklog: true },
  /** The primary is about to be lost. A longer stall, while the successor catches up, is better than a failover. */
  urgent: { force: false, takesBacklog: true },
  /** It can wait, so it yields to locks and to a backlog. */
  routine: { force: false, takesBacklog: false },
} as const;

export interface CauseRules {
  readonly rank: keyof typeof ranks;
  /** The delay after a refusal, ms. */
  readonly refusedMs: number;
  /** The delay after a switchover that has started. Even one that fails stalls the writes, so it doubles. */
  readonly started: BackoffRange;
  /** How many may start for one occasion. */
  readonly mostStarts?: number;
  /** The writes may be moved off another host, too. */
  readonly fromAnyHost?: true;
}

const second = 1_000;
const minute = 60 * second;
const hour = 60 * minute;

/** By rank. */
export const causes = {
  /** The host is shutting down, which waits for less than a minute. */
  shutdown: { rank: 'forced', refusedMs: 0, started: { firstMs: 0, capMs: 0 } },
  /** A Spot notice, which leaves two minutes. */
  spot: { rank: 'forced', refusedMs: 4 * second, started: { firstMs: 4 * second, capMs: hour } },
  /** The group removes the host, or a scheduled event is near. */
  termination: { rank: 'urgent', refusedMs: 10 * second, started: { firstMs: 3 * minute, capMs: hour } },
  /** The primary's disk is nearly full. */
  disk: { rank: 'urgent', refusedMs: 5 * second, started: { firstMs: 30 * second, capMs: hour } },
  /** `agent upgrade` has come to the primary. */
  upgrade: {
    rank: 'routine',
    refusedMs: 5 * second,
    started: { firstMs: minute, capMs: hour },
    fromAnyHost: true,
  },
  /** The primary's server has to restart, in a maintenance window, for a stored configuration or for a change-over. */
  restart: {
    rank: 'routine',
    refusedMs: 30 * second,
    started: { firstMs: 3 * minute, capMs: 3 * minute },
    mostStarts: 3,
  },
} as const satisfies { readonly [cause: string]: CauseRules };

export type Cause = keyof typeof causes;
