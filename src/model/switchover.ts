/** The types of a switchover: a planned change of the primary that an operator requested. */
import type { WireProtocol } from './replicated.ts';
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
 * Finds a server's errant transactions, which the primary neither has nor wrote (the rejoin rule in docs/internals/protocol.md).
 * Undefined if either GTID set cannot be parsed.
 */
export type FindErrant = (writer: Holder, own: string, writers: string) => readonly string[] | undefined;

/** How long a switchover may stall the writes before it gives up. */
export const stallSeconds = 2;

/** A successor that needs no longer than this for its backlog has nearly caught up. */
export const caughtUpSeconds = 0.2;

/** Beside an arbiter, how long the primary stays read-only for a successor that has not claimed, ms. Undoing takes the rest of 10 s. */
export const unclaimedMs = 6_000;

/** How long an open transaction may go on before a planned step closes its session, ms. */
export const transactionGraceMs = 1_000;

/** The sessions that a planned step closes first (the session rule in docs/internals/protocol.md). */
export interface ClientSessions {
  readonly protocol: WireProtocol;
  readonly target: { readonly socket: string; readonly replication?: true };
  /** The accounts whose sessions stay. */
  readonly spared: readonly string[];
}

/** A request to two agents for what would block a switchover on their servers. It is valid while its agent publishes it. */
export interface Inquiry {
  readonly id: string;
  /** Instance ids of the primary and its successor. */
  readonly from: string;
  readonly to: string;
  /** The primary first writes its dirty buffers, while its clients go on. */
  readonly checkpoints?: true;
  /** The switchover follows unless something blocks it, so routers hold new connections. */
  readonly imminent?: true;
  /** Both agents disconnect the blocking clients. */
  readonly ends?: true;
}

/** What a switchover would do. */
export interface SwitchoverPlan {
  readonly kind: 'plan';
  /** The current primary's epoch. */
  readonly epoch: number;
  readonly from: Place;
  readonly to: Place;
  /** The primary has to stop, which takes as long as writing its dirty buffers. */
  readonly checkpoints?: true;
  /** What will happen, as sentences in order. */
  readonly sentences: readonly string[];
}

export type SwitchoverDecision =
  | SwitchoverPlan
  /** The cluster's state could not be read. */
  | ({ readonly kind: 'unknown' } & Objection)
  | {
      readonly kind: 'refuse';
      readonly reasons: readonly Objection[];
      /** An agent has yet to check a change that it has made, so the decision may differ in a moment. */
      readonly isEarly?: true;
    };

/** How an order to switch over has ended. */
export type SwitchoverAnswer = { readonly kind: 'done' } | ({ readonly kind: 'failed' } & Objection);

/** The observable steps of a switchover, in their normal order. `undone`: the old primary became writable again after a failure. */
export const switchoverSteps = ['checkpointing', 'claimed', 'closed', 'opened', 'follows', 'undone'] as const;
export type SwitchoverStep = (typeof switchoverSteps)[number];

export interface SwitchoverProgress {
  readonly steps: readonly SwitchoverStep[];
  /** `overtaken`: another host became the primary. Absent while the switchover is in progress. */
  readonly result?: 'done' | 'failed' | 'overtaken';
  /** The epoch that the old primary has claimed to undo it, because the arbiter did not answer. */
  readonly reclaimed?: number;
}
