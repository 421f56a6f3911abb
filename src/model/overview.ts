/** A cluster at one look: what `agent status` prints first, and what the page draws. */
import type { Outcome } from './verdict.ts';

/** What one service is on one member. */
export interface OverviewPart {
  readonly service: string;
  /** In the field's words: `primary`, `replica`, `raft leader`, `zookeeper follower`, `bookie`, `broker`. */
  readonly role: string;
  readonly version?: string;
}

export interface OverviewMember {
  readonly instance: string;
  /** As people know it: its Name tag, host name or address. No two members have the same. */
  readonly name: string;
  readonly address?: string;
  readonly zone?: string;
  /** The host that tells all this. */
  readonly self: boolean;
  /** The main one first. Empty while nothing is known of the member's services. */
  readonly parts: readonly OverviewPart[];
  /** A word or two: `writable`, `streaming`, `stopped`, `no answer`. */
  readonly state: string;
  readonly health: Outcome;
  /** The record names it as the one that takes the writes. */
  readonly primary?: true;
  /** Instance of the member that it replicates from, or of its leader. */
  readonly follows?: string;
  /** Data flows from `follows` now. */
  readonly streams?: boolean;
  readonly lagSeconds?: number;
  /** What it waits for, or what ails it, in a few words. */
  readonly note?: string;
  /** Of a primary: whether it holds its lease. Absent: it needs none, or does not tell. */
  readonly lease?: 'held' | 'lost';
}

/** Something that is not as it should be. */
export interface Problem {
  readonly severity: Exclude<Outcome, 'pass'>;
  /** Instance that it is about; absent: the whole cluster. */
  readonly instance?: string;
  /** Names the member, where it is about one. */
  readonly because: string;
  /** What to type, or where to look. */
  readonly remedy: string;
}

export interface Overview {
  readonly cluster: string;
  /**
   * `pass`: all is as it should be; `survives` is false then only where the configuration wants no more. `degraded`: clients are
   * served, and something is wrong. `fail`: they are not served. `unknown`: this host cannot tell.
   */
  readonly outcome: Outcome;
  /** The truth about the whole, without the outcome's word. */
  readonly sentence: string;
  /** When the members were asked, ms since the epoch. */
  readonly at: number;
  /** Age of the oldest host's checks, ms. Who answers, writes and streams is of `at`. */
  readonly checkedMs?: number;
  /** Of the right to write; absent where there is no primary. */
  readonly epoch?: number;
  /** Whether the loss of the primary (for Pulsar: of any one host) would be survived now; absent: not known. */
  readonly survives?: boolean;
  /** A failover or a switchover is under way. */
  readonly moving?: true;
  readonly members: readonly OverviewMember[];
  /** The worst first. */
  readonly problems: readonly Problem[];
  /** What this host's agent is busy with, while a cycle takes long or is its first. */
  readonly doing?: string;
}

/** As the daemon answers it. */
export interface OverviewReport extends Overview {
  readonly schema: 'hostkeel/overview/1';
  /** Address of this host's page. */
  readonly page: string;
}
