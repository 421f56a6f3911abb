/** A rehearsed failover: what would happen on each host, and what would keep it from ending with one writer. */
import type { RolesConfig } from './config.ts';
import type { Voter } from './roles.ts';
import type { Objection, Place } from './switchover.ts';

/** What the services of this host know of how a failover runs; each tells its own part. */
export interface DrillSettings {
  readonly fencing?: 'strict' | 'fast';
  readonly roleStore?: RolesConfig['provider'];
  /** Which transactions of `b` are not in `a`; undefined where one of the texts cannot be read. */
  readonly lacks?: (a: string, b: string) => readonly string[] | undefined;
  /** The members' tags follow the writer. */
  readonly tags?: boolean;
  readonly actions?: readonly DrillAction[];
  /** Phases of hooks that are configured because a maintenance may stop them. */
  readonly vetoes?: readonly string[];
  /** The option by which the arbiter would not recover a writer at this address; undefined when it would. */
  readonly unrecovered?: (address: string) => string | undefined;
  /** Addresses that the arbiter may not promote. */
  readonly barred?: readonly string[];
}

export interface DrillAction {
  readonly name: string;
  readonly argv: readonly string[];
  readonly user?: string;
}

/** One hook as it would be called, and what is understood of it. */
export interface DrillHook {
  readonly phase: string;
  /** In words: `DeadMaster of 10.0.0.1:3306 → 10.0.0.2:3306`. */
  readonly says: string;
  /** What is wrong with its values. */
  readonly invalid: readonly string[];
  /** The declared maintenance that would stop it. */
  readonly veto?: string;
}

export interface DrillStep {
  /** ms since the arbiter named the successor, or since the loss. */
  readonly afterMs: number;
  /** Of a decision: `create`, `acknowledge`, `wait`, … */
  readonly kind: string;
  readonly says: string;
}

export interface DrillHost extends Voter {
  /** `lost`: that is what is rehearsed; `silent`: its agent does not answer now. */
  readonly part: 'acts' | 'lost' | 'silent';
  readonly steps: readonly DrillStep[];
}

/** Which wait is between the majority behind the claim and the opening (the lease rule in docs/roles.md). */
export interface DrillFence {
  readonly waitMs: number;
  readonly previousClosed: 'none' | 'ack' | 'gone' | 'lease';
  /** Whose closing nothing proves, by name. */
  readonly unproved: readonly string[];
}

/** What follows when the arbiter names this successor; without one the writer stays. */
export interface DrillCase {
  readonly successor?: Place;
  /** With exactly one open server: that of the highest epoch. */
  readonly ends: boolean;
  readonly epoch: number;
  readonly writer?: Voter;
  readonly fence?: DrillFence;
  readonly hooks: readonly DrillHook[];
  readonly hosts: readonly DrillHost[];
  /** In their order. */
  readonly tags: readonly { readonly instance: string; readonly value: string }[];
  readonly actions: readonly DrillAction[];
  readonly blocks: readonly Objection[];
}

export interface Drill {
  readonly kind: 'drill';
  readonly what: 'loss' | 'takeover';
  /** Who is lost, or taken over from. */
  readonly of: Voter;
  /** That is recorded now. */
  readonly epoch: number;
  readonly writer: Voter;
  /** The likeliest first; the arbiter chooses, so all must end well. */
  readonly cases: readonly DrillCase[];
  /** What blocks every one of them. */
  readonly blocks: readonly Objection[];
  /** What only makes it slower, or leaves a host behind. */
  readonly concerns: readonly Objection[];
}

export type DrillDecision =
  | Drill
  /** It could not be looked. */
  | ({ readonly kind: 'unknown' } & Objection)
  /** There is nothing to rehearse. */
  | { readonly kind: 'refuse'; readonly reasons: readonly Objection[] };
