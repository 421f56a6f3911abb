/** A planned move of the writes from one voter to another, which a person asked for. */
import type { Holder } from './roles.ts';

/** A voter's server. */
export interface Place {
  readonly instance: string;
  readonly address: string;
  readonly port: number;
}

export interface Objection {
  readonly because: string;
  readonly remedy: string;
}

/**
 * What a server executed that the writer neither has nor made, by name (the rejoin rule in docs/roles.md). Undefined where
 * one of the texts cannot be read.
 */
export type FindErrant = (writer: Holder, own: string, writers: string) => readonly string[] | undefined;

/** What a switchover would do. */
export interface SwitchoverPlan {
  readonly kind: 'plan';
  /** That the present writer holds. */
  readonly epoch: number;
  readonly from: Place;
  readonly to: Place;
  /** In words, in order. */
  readonly sentences: readonly string[];
}

export type SwitchoverDecision =
  | SwitchoverPlan
  /** It could not be looked. */
  | ({ readonly kind: 'unknown' } & Objection)
  | { readonly kind: 'refuse'; readonly reasons: readonly Objection[] };

/** What came of asking the arbiter for a takeover. */
export type TakeoverAnswer =
  | { readonly kind: 'done' }
  /** The arbiter says that it ended with an error: nothing of it goes on. */
  | { readonly kind: 'failed'; readonly because: string; readonly remedy?: string }
  /** No answer that says so: it may go on. */
  | { readonly kind: 'doubt'; readonly because: string; readonly by?: ArbiterProcess };

/** Who carries a takeover out: another start has another token. */
export interface ArbiterProcess {
  /** The arbiter's, in the configuration. */
  readonly service: string;
  readonly address: string;
  readonly token: string;
}

/** What is seen of a switchover, in this order when it goes well; `undone`: the old writer is open again after a failure. */
export const switchoverSteps = ['answered', 'claimed', 'opened', 'closed', 'follows', 'undone'] as const;
export type SwitchoverStep = (typeof switchoverSteps)[number];

export interface SwitchoverProgress {
  readonly steps: readonly SwitchoverStep[];
  /** `overtaken`: the writes went to another one. Absent while it goes on. */
  readonly result?: 'done' | 'failed' | 'overtaken';
}
