/** What is observed of a standby cluster's server, and of its source. */

import type { CutoverOrder } from '../../../model/cutover-order.ts';

export interface Standby<Link> {
  /** The source is no hostkeel cluster, so each server sets up the agent's accounts itself. */
  readonly ownAccounts: boolean;
  /** Clients can write, against the rule. */
  readonly takesWrites: boolean;
  /** The replication channel from the source. */
  readonly link?: Link;
}

export interface SourceServer {
  readonly host: string;
  readonly dialect: 'mariadb' | 'mysql';
  readonly version: string;
  readonly executed: string;
  readonly readOnly: boolean;
  readonly offersTls: boolean;
  /** It is the primary of a standby cluster. */
  readonly leads: boolean;
  /** With `leads`: replication from its own source runs. */
  readonly follows?: boolean;
  /** The server that it replicates from, unless that is stopped. */
  readonly upstream?: string;
  readonly streams: boolean;
}

/** One round of questions to all hosts of the source. */
export interface SourceSurvey {
  /** When it began, ms since 1970. */
  readonly at: number;
  readonly servers: readonly SourceServer[];
  /** `isAlive`: a server refused the login or a question, or could not be verified. */
  readonly failures: readonly {
    readonly host: string;
    readonly because: string;
    readonly isAlive: boolean;
    readonly isUnverified?: true;
  }[];
}

export interface ObservedSource {
  /** `before`: what this server had executed before the survey. */
  readonly survey?: SourceSurvey & { readonly before: string };
  /** In PEM: those by which the source was last asked. */
  readonly authorities?: string | undefined;
  /** The last survey in which a server answered. */
  readonly lastContact?: SourceSurvey;
  /** For how long the applier has been seen waiting for the acknowledgement of one commit. */
  readonly applierWaitedMs?: number;
  readonly order?: CutoverOrder;
}
