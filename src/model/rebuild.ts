/** A server gives its data up for that of the others, because a person asked for it (docs/failover.md). */
import type { Voter } from './roles.ts';
import type { Objection } from './switchover.ts';

/**
 * What each pass is told of a person's order. In memory only: an agent that dies before the old data is put aside leaves a server
 * that runs on with it.
 */
export type RebuildOrder =
  /** Nothing is to happen: it is looked for what the others could give. */
  | { readonly kind: 'look' }
  | {
      readonly kind: 'go';
      /** Whose data it is for, by the marker: no other data is touched by it. */
      readonly server: string;
      readonly discards: boolean;
      /** Since when every other agent that asks hears of it, ms since boot: two hosts must not begin at once. */
      readonly toldSince?: number;
    }
  /** What earlier ones have kept is removed: these directories, and none that came since a person saw them. */
  | { readonly kind: 'forget'; readonly kept: readonly string[] };

export interface RebuildPlan {
  readonly kind: 'plan';
  /** Of the data that is given up. */
  readonly server: string;
  readonly datadir: string;
  readonly writer: Voter;
  /** Who gives a copy; absent where the writer's binary logs hold everything. */
  readonly from?: Voter;
  /** Transactions that the writer lacks, by name; absent where nobody can tell. */
  readonly errant?: readonly string[];
  /** When they were first seen, ms since the epoch. */
  readonly since?: number;
  /** Shows one of them, in the data as it is now. */
  readonly show?: string;
  /** Bytes a second that a copy is held to. */
  readonly bytesPerSecond?: number;
  /** What the new data takes, by the agent of who gives it; absent while that does not tell. */
  readonly comingBytes?: number;
  readonly freeBytes: number;
  readonly totalBytes: number;
}

export type RebuildDecision =
  | RebuildPlan
  /** It follows the writer, and has nothing that this lacks. */
  | { readonly kind: 'well'; readonly plan: RebuildPlan }
  | ({ readonly kind: 'unknown' } & Objection)
  /** Everything that speaks against it, at once. */
  | { readonly kind: 'refuse'; readonly reasons: readonly Objection[] };

/** What is seen of it, in this order. */
export const rebuildSteps = ['aside', 'filled', 'follows'] as const;
export type RebuildStep = (typeof rebuildSteps)[number];

/** What one reading of this host tells. */
export interface RebuildView {
  readonly decision: RebuildDecision;
  /** The data directory could be read. */
  readonly seen: boolean;
  /** Whose data is here now; absent while there is none. */
  readonly server?: string;
  /** From when the old data was put aside until the new server follows. `at`: ms since the epoch. */
  readonly going?: {
    readonly of: string;
    readonly at: number;
    readonly steps: readonly RebuildStep[];
    /** The new server has its data, and something that no waiting mends: it may begin anew. */
    readonly broken?: true;
  };
  /** Why it cannot follow by itself, where the configuration wants it rebuilt for that without a person. */
  readonly cause?: string;
  readonly datadir: string;
  /** It is the open writer, or follows that and has nothing that it lacks: nobody needs older data for it. */
  readonly whole: boolean;
  /** Directories with data that was kept. */
  readonly kept: readonly string[];
  /** These are being removed. */
  readonly removing: boolean;
}
