/** How to ask a database server for its backlog, and how to delay its commits (the option `max_backlog`). */

type Row = { readonly [column: string]: string | number | null };

/** How far a replica's applier is. Both numbers have one unit: transactions, or bytes of WAL. */
export interface ApplyProgress {
  /** Grows with all that it applies. */
  readonly applied: number;
  /** What it has received, and not applied. */
  readonly left: number;
}

export interface CommitDelay {
  readonly mostMs: number;
  readonly query: string;
  /** The delay in force that an agent has set, ms; `foreign` if somebody else uses these settings. */
  readonly read: (row: Row) => number | 'foreign';
  /** The file from which the statement loads the delay. Without a delay it is absent. */
  readonly file?: { readonly path: string; readonly owner: string; readonly text: (ms: number) => string };
  readonly statement: (ms: number) => string;
}

export interface FlowControl {
  /** The option `max_backlog`, s. */
  readonly limitSeconds: number | undefined;
  /** The limit is the cluster's default, so it must cost nothing unless the primary is saturated. */
  readonly isDefault?: boolean;
  readonly target: { readonly socket: string; readonly replication?: true };
  readonly progress: {
    readonly queries: readonly string[];
    /** `row` has the columns of all queries. Undefined unless the server receives and applies. */
    readonly read: (row: Row) => ApplyProgress | undefined;
  };
  readonly delay: CommitDelay;
}
