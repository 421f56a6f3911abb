/** The types of a rebuild, in which an operator has a server's data replaced with that of the others (docs/operations.md). */
import type { Voter } from './roles.ts';
import type { Objection } from './switchover.ts';

/**
 * Whose copy the new data must be, where logs and backups may bring the same fault again. `equal`: that of the primary, or of a
 * replica that was last found equal to it.
 */
export type RequiredCopy = 'primary' | 'equal';

/**
 * The operator's order, as each pass gets it. It is kept in memory only: if the agent dies before the old data is moved
 * aside, the server keeps running on that data.
 */
export type RebuildOrder =
  /** Changes nothing, and only finds out what the other hosts could provide. */
  | {
      readonly kind: 'look';
      readonly copy?: RequiredCopy;
      readonly repairs?: true;
      /** Why the old primary has not begun to repair itself. `lasting`: waiting will not help. */
      readonly hindered?: { readonly reasons: readonly Objection[]; readonly lasting: boolean };
    }
  | {
      readonly kind: 'go';
      /** The server identity in the marker of the data to replace. The order touches no other data. */
      readonly server: string;
      readonly discards: boolean;
      readonly copy?: RequiredCopy;
      /** No person gave the order: the old primary repairs itself. It holds only while `Repair` does. */
      readonly repairs?: true;
      /** Since when the order is published to the other agents, ms since boot. Two hosts must not start at once. */
      readonly toldSince?: number;
    }
  /** Removes data that earlier rebuilds kept: only these directories, and none created since the operator saw the list. */
  | { readonly kind: 'forget'; readonly kept: readonly string[] };

export interface RebuildPlan {
  readonly kind: 'plan';
  /** The server identity of the data that is given up. */
  readonly server: string;
  readonly datadir: string;
  /** Where old data is kept, if not in the data directory. */
  readonly keptIn?: string;
  readonly writer: Voter;
  /** The source of the copy. Absent if the primary's binary logs hold everything. */
  readonly from?: Voter;
  /** Data that is not kept is mended from the backups' repository, and `from` gives a copy only if that fails. */
  readonly mends?: true;
  /** Set where neither logs nor a backup will do. */
  readonly copy?: RequiredCopy;
  /** A comparison has found that its data differs from the primary's. */
  readonly differs?: true;
  /** The transactions that the primary lacks; absent if that cannot be determined. */
  readonly errant?: readonly string[];
  /** When they were first seen, ms since the Unix epoch. */
  readonly since?: number;
  /** A command that shows them, without the binary logs that it reads. */
  readonly show?: string;
  /** In a lossless epoch: the other replicas that acknowledge commits, and how many a commit needs. */
  readonly acknowledging?: { readonly others: readonly Voter[]; readonly needed: number };
  /** Some MEMORY tables, which the copy brings without their rows. */
  readonly emptied?: readonly string[];
  /** The rate limit of the copy, in bytes per second. */
  readonly bytesPerSecond?: number;
  /** The size of the new data, as the source's agent reports it. Absent until it does. */
  readonly comingBytes?: number;
  readonly freeBytes: number;
  readonly totalBytes: number;
}

export type RebuildDecision =
  | RebuildPlan
  /** The server replicates from the primary, has nothing that the primary lacks, and is not known to differ from it. */
  | { readonly kind: 'well'; readonly plan: RebuildPlan }
  | ({ readonly kind: 'unknown' } & Objection)
  /** All objections at once. */
  | { readonly kind: 'refuse'; readonly reasons: readonly Objection[] };

/** The observable steps of a rebuild, in order. */
export const rebuildSteps = ['aside', 'filled', 'follows'] as const;
export type RebuildStep = (typeof rebuildSteps)[number];

/** An old primary whose errant transactions were never acknowledged, so that it may be rebuilt without a person. */
export interface Repair {
  /** The epoch in which it wrote them. */
  readonly epoch: number;
  readonly errant: readonly string[];
  /** The file that holds them all; absent until it is on disk. */
  readonly saved?: string;
  /** A person has paused this host or the cluster. */
  readonly paused?: true;
  /** The primary is lost, and only one server may have the data. So the old data is kept. */
  readonly keeps?: true;
}

/** The state of a rebuild, from one reading of this host. */
export interface RebuildView {
  readonly decision: RebuildDecision;
  /** The data directory could be read. */
  readonly seen: boolean;
  /** The server shuts down, which comes before its data is moved aside. */
  readonly stopping?: true;
  /** The server identity of the data that is here now; absent while there is none. */
  readonly server?: string;
  /** Set from when the old data is moved aside until the new server has caught up. `at`: ms since the Unix epoch. */
  readonly going?: {
    readonly of: string;
    readonly at: number;
    readonly steps: readonly RebuildStep[];
    /** The new server has its data, but also a problem that waiting will not fix. The rebuild may start over. */
    readonly broken?: true;
    /** That problem is its applier's error. */
    readonly failed?: true;
  };
  /** Why the server cannot replicate, if the configuration asks for an automatic rebuild in that case. */
  readonly cause?: string;
  readonly repair?: Repair;
  readonly datadir: string;
  /** The server is the writable primary, or its replica without errant transactions. Older data is then not needed. */
  readonly whole: boolean;
  /** Directories with old data that rebuilds have kept. */
  readonly kept: readonly string[];
  /** Whether those directories are being removed. */
  readonly removing: boolean;
}
