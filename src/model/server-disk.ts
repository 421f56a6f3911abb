/** Where a database server writes, and how to ask it for the commits that wait. */

/** A client's commit that has not been answered yet. */
export interface WaitingCommit {
  /** `lock`: one that stops all writes. `log`: the server's own log, or a commit ahead of it. */
  readonly waitsFor: 'space' | 'replicas' | 'lock' | 'log';
  /** The age of its statement. */
  readonly seconds: number;
  /** Changes while a long statement advances, if its age does not show that. */
  readonly progress?: string;
}

export interface ServerDisk {
  readonly unit: string;
  /** The account that owns the directories. */
  readonly user: string;
  /** Directories of the data and the log, which may be on different disks. */
  readonly paths: readonly string[];
  /** The option `disk_failover`, or its default. */
  readonly failover: boolean;
  /** The query writes nothing, not even a temporary table. */
  readonly waiting: {
    readonly target: { readonly socket: string; readonly replication?: true };
    readonly query: string;
    readonly read: (row: { readonly [column: string]: string | number | null }) => WaitingCommit | undefined;
  };
}
