/** Everything that is known at the start of one pass: immutable, with the time as a field. */

import type { ArbiterView } from './arbiter.ts';
import type { Election, SwitchoverOrder } from './election.ts';
import type { HostFacts } from './host.ts';
import type { LeaseView } from './lease.ts';
import type { Identity, MemberList } from './membership.ts';
import type { StoredNotes } from './note.ts';
import type { Notice } from './notice.ts';
import type { Confirmation, PeerAnswer, RestartTicket } from './peer.ts';
import type { PromotionOrder } from './promotion.ts';
import type { Reading } from './reading.ts';
import type { RebuildOrder } from './rebuild.ts';
import type { ServiceReports } from './report.ts';
import type { RoleRecord } from './roles.ts';
import type { SecretBundle } from './secret.ts';
import type { AgentState } from './state.ts';
import type { Inquiry } from './switchover.ts';
import type { Instant } from './time.ts';

/** The member list's fingerprint and how long it has been the same. */
export interface Stability {
  readonly digest: string;
  /** ms since the digest last changed, on the monotonic clock; 0 when there is none. */
  readonly stableForMs: number;
}

/** Whether a server is writable, and since when it has been seen in that state without a gap. */
export interface Writability {
  readonly open: boolean;
  /** ms since boot, as seen by this agent process. */
  readonly since: number;
}

export interface Facts {
  readonly at: Instant;
  readonly host: HostFacts;
  readonly identity: Reading<Identity>;
  readonly members: Reading<MemberList>;
  readonly stability: Stability;
  /** The other members' agents; this host is not in it. */
  readonly peers: readonly PeerAnswer[];
  /** No answer in `peers` is older than this, ms since boot. An answer proves nothing about later events. */
  readonly peersAsked?: number;
  /** Present if `peers` has answers that this pass did not ask for. Only these then confirm an epoch. */
  readonly confirmation?: Confirmation;
  readonly secrets: Reading<SecretBundle>;
  readonly roles: Reading<RoleRecord>;
  /** What each service's profile observed, by service name; only that profile reads its own. */
  readonly observed: { readonly [service: string]: unknown };
  /** What each service publishes to the other hosts, by service name. Any profile may read it, as it reads the peers'. */
  readonly published?: ServiceReports;
  /** What they published in the pass before. */
  readonly publishedBefore?: Facts['published'];
  /** Orchestrator's view of the cluster, requested after `roles` was read. Absent if no service here is an arbiter. */
  readonly arbiter?: Reading<ArbiterView>;
  /**
   * When a majority of the voters was first known to have acknowledged this instance's claim of the highest epoch (the claim
   * rule in docs/internals/protocol.md). ms since boot, taken again after each start of the agent. Absent without such a claim or
   * majority.
   */
  readonly claimed?: { readonly epoch: number; readonly mono: number; readonly lastProof?: number };
  /** The same for the first claim after the active epoch, whoever holds it. */
  readonly firstClaim?: NonNullable<Facts['claimed']>;
  /** By service. A server that could not be observed in this pass is left out. */
  readonly writability?: { readonly [service: string]: Writability };
  /** What the services have read in this pass, and want in the agent's notes. */
  readonly readings?: StoredNotes;
  /** The lease of this host's server. Absent if no daemon keeps leases (the lease rule in docs/internals/protocol.md). */
  readonly lease?: LeaseView;
  /** The primary's epoch, if a switchover requested on this host has just failed (the reactivation rule in docs/internals/protocol.md). */
  readonly failedSwitchover?: number;
  /** Absent where the agents do not elect, and until the cluster has had a primary. */
  readonly election?: Election;
  /** The switchover that was ordered on this host, in a cluster without an arbiter. */
  readonly switchover?: SwitchoverOrder;
  /** The announced loss of this host. */
  readonly notice?: Notice;
  /** What this host asks before a switchover. */
  readonly inquiry?: Inquiry;
  /** An operator wants this host's server promoted (docs/failover.md). */
  readonly promotion?: PromotionOrder;
  /** An operator wants this host's server rebuilt from the others' data, or asks what that would do. */
  readonly rebuild?: RebuildOrder;
  /** The size of a copy of this host's data. The daemon measures it from time to time. */
  readonly dataBytes?: number;
  /** What the disk of this host's data has lately read and written. The daemon measures it. */
  readonly diskBytesPerSecond?: number | undefined;
  /** The outstanding ticket that this agent gave as the coordinator of restarts. */
  readonly ticket?: RestartTicket;
  /** The wants are only read, for the cost of a change. New settings then count as accepted by their server. */
  readonly isPreview?: true;
  readonly state: AgentState;
}
