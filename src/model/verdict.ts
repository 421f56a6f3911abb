/** The result of a health check, and the answer given to load balancers. */
import type { Forecast } from './forecast.ts';

export type Outcome = 'pass' | 'degraded' | 'fail' | 'unknown';

/** How deep a check looks: a `process` that runs proves little, a `write` that commits proves much. */
export type Level = 'process' | 'listen' | 'self' | 'member' | 'quorum' | 'write';

/**
 * Why an answer did not come in time. `slow`: it came before a client would give up. `stalled`: not even then. `late`: nobody
 * has waited that long yet.
 */
export type Delay = 'late' | 'slow' | 'stalled';

export interface Measure {
  readonly name: string;
  readonly help: string;
  readonly value: number;
}

export interface Verdict {
  readonly service: string;
  readonly check: string;
  readonly level: Level;
  readonly outcome: Outcome;
  readonly expected: string;
  readonly found: string;
  readonly because: string;
  /** What ends this finding, where that depends on what was found. */
  readonly remedy?: string;
  /** What a pass does not prove: one line. */
  readonly doesNotProve: string;
  readonly durationMs: number;
  readonly delay?: Delay;
  /** For `agent status`. It changes no outcome. */
  readonly warning?: {
    readonly kind: 'limits' | 'security';
    readonly because: string;
    readonly remedy: string;
  };
  /** The server has restarted, and still lacks configured values. `scheduled`: until the maintenance window. */
  readonly unapplied?: 'waiting' | 'scheduled';
  /** The check is about these parts only, such as namespaces. Their names are published to peers. */
  readonly parts?: readonly string[];
  /** The process that the service's checks are about. */
  readonly start?: { readonly unit: string; readonly invocation: string };
  /** Where a server that has crashed has logged the cause: in its unit's journal, or in a file of its user's. */
  readonly crash?: {
    readonly unit: string;
    readonly file?: { readonly path: string; readonly user: string };
  };
  /** Whether this host's last scheduled backup failed. That changes no outcome while an earlier backup is recent. */
  readonly backupFailed?: boolean;
  /** The last walk of the archive did not reach its end. That changes no outcome once there is a newer backup. */
  readonly archiveGap?: true;
  /** The measured value, if the check has a metric of its own. */
  readonly measure?: Measure;
  /** For a check that has several metrics. */
  readonly measures?: readonly Measure[];
  /** The most urgent first. Unlike `warning`, every host shows them. Empty if a check that forecasts has found nothing. */
  readonly forecasts?: readonly Forecast[];
}

/** The default limit for a replica's lag, if the client names none, s. */
export const maxLagSeconds = 30;

/** How often a router asks each member whether it is the primary, ms. */
export const routerCheckMs = 200;

/** By then every router has noticed that it is to hold new connections, ms. */
export const routerNoticeMs = 2 * routerCheckMs;

/** What load balancers ask: whether this host is the one writable primary, or a replica of it. */
export interface Serving {
  readonly primary: boolean;
  /** True at any lag. The client decides how stale the rows may be. */
  readonly replica: boolean;
  /** Replication lag, s; absent when it is not a replica or could not be seen. */
  readonly lagSeconds?: number;
  /** It is the delayed replica, which gets no clients whatever its lag. */
  readonly delayed?: true;
  /** The cluster is closed to applications until a cutover, so this server gets no clients whatever its role. */
  readonly closed?: true;
  /** Whether the receiver is connected. Set only if replication is configured and not fully running. */
  readonly receives?: boolean;
  /** Replication has stopped: `broken` on an error that only a rebuild fixes, otherwise `stopped`. */
  readonly halted?: 'stopped' | 'broken';
  /** A read-only server has lost its source or is moving to another one, as in a failover. */
  readonly interrupted?: true;
  /** With `interrupted` or `halted`: its last known lag plus the time since, s. */
  readonly staleSeconds?: number;
  /** The server has no free connection. MySQL's role is then taken from its agent's notes. */
  readonly full?: true;
  /** The server could not be asked, or did not answer in time. */
  readonly silent?: 'down' | 'slow';
  readonly because: string;
}
