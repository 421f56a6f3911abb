/** What a check says. */

export type Outcome = 'pass' | 'degraded' | 'fail' | 'unknown';

/** How deep a check looks: a `process` that runs proves little, a `write` that commits proves much. */
export type Level = 'process' | 'listen' | 'self' | 'member' | 'quorum' | 'write';

export interface Verdict {
  readonly service: string;
  readonly check: string;
  readonly level: Level;
  readonly outcome: Outcome;
  readonly expected: string;
  readonly found: string;
  readonly because: string;
  /** What a pass does not prove: one line. */
  readonly doesNotProve: string;
  readonly durationMs: number;
  /** The number that was judged, where it has a metric of its own. */
  readonly measure?: { readonly name: string; readonly help: string; readonly value: number };
}

/** What a replica may be behind where its reader does not say, s. */
export const maxLagSeconds = 30;

/** What load balancers ask: is this host the one open writer, or a replica of it. */
export interface Serving {
  readonly primary: boolean;
  /** However far behind: how old its rows may be is the reader's to say. */
  readonly replica: boolean;
  /** Replication lag, s; absent when it is not a replica or could not be seen. */
  readonly lagSeconds?: number;
  /** The server could not be asked, or did not answer in time. */
  readonly silent?: 'down' | 'slow';
  readonly because: string;
}
