/** How to ask a server for the commits that wait for replicas (the answer rule in docs/internals/protocol.md). */

export type Row = { readonly [column: string]: string | number | null };

/** The readings around a commit whose answer is held. */
export interface WaitReadings {
  /** From before the commits stalled. Undefined if another agent began to hold them. */
  readonly before: Row | undefined;
  /** Taken after the commit was seen to wait. */
  readonly during: Row;
  /** Taken after it was seen to wait no more. */
  readonly after: Row;
}

/** For a server that reports success for a waiting commit that a client cancels. */
export interface CommitWaits {
  readonly socket: string;
  /** Where its clients connect. */
  readonly port: number;
  /** How many in-sync voters must have a commit, by the terms of this server's epoch. */
  readonly acks: number;
  /** A cheap query for one row, the reading. Its column `writable` is 1 or 0. */
  readonly reading: string;
  /**
   * A query for the TCP clients whose commits may be waiting: their `address` and `port`. A column `commit` may tell one commit of
   * a client from its next.
   */
  readonly waiting: string;
  /** Whether no commit waits, whatever `waiting` has listed. */
  readonly isQuiet?: (now: Row) => boolean;
  /** Whether commits have been waiting for replicas from the earlier reading until now. */
  readonly isStalled: (earlier: Row, now: Row) => boolean;
  /** Whether `acks` in-sync voters have the commit. */
  readonly isReplicated: (readings: WaitReadings, now: Row) => boolean;
  /** Whether newer reports of the voters' agents could show that. */
  readonly needsReports?: (now: Row) => boolean;
}
