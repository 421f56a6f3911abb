/** Everything that is known at the start of one pass: immutable, with the time as a field. */
import type { ArbiterView } from './arbiter.ts';
import type { HostFacts } from './host.ts';
import type { JsonObject } from './json.ts';
import type { LeaseView } from './lease.ts';
import type { Identity, MemberList } from './membership.ts';
import type { PeerAnswer, RestartTicket } from './peer.ts';
import type { PromotionOrder } from './promotion.ts';
import type { Reading } from './reading.ts';
import type { RebuildOrder } from './rebuild.ts';
import type { RoleRecord } from './roles.ts';
import type { SecretBundle } from './secret.ts';
import type { AgentState } from './state.ts';
import type { Instant } from './time.ts';

/** The member list's fingerprint and how long it has been the same. */
export interface Stability {
  readonly digest: string;
  /** ms since the digest last changed, on the monotonic clock; 0 when there is none. */
  readonly stableForMs: number;
}

/** How a server with a role is seen, without a break. */
export interface Openness {
  readonly open: boolean;
  /** ms since boot, by this run of the agent. */
  readonly since: number;
}

/** How the arbiter sees the cluster's living servers while one epoch is the newest that was opened. */
export interface SeenServers {
  readonly epoch: number;
  /** By host, as the arbiter names it. */
  readonly by: { readonly [host: string]: Openness };
}

export interface Facts {
  readonly at: Instant;
  readonly host: HostFacts;
  readonly identity: Reading<Identity>;
  readonly members: Reading<MemberList>;
  readonly stability: Stability;
  /** The other members' agents; this host is not in it. */
  readonly peers: readonly PeerAnswer[];
  /** When the asking of `peers` began, ms since boot: an answer proves nothing about what came later. */
  readonly peersAsked?: number;
  readonly secrets: Reading<SecretBundle>;
  readonly roles: Reading<RoleRecord>;
  /** What each service's profile observed, by service name; only that profile reads its own. */
  readonly observed: { readonly [service: string]: unknown };
  /** What each service tells the other hosts, by service name: any profile may read it, as it reads that of the peers. */
  readonly published?: { readonly [service: string]: JsonObject };
  /** What recovers the cluster says of it, asked after `roles` was read; absent when no service here does that. */
  readonly arbiter?: Reading<ArbiterView>;
  /**
   * Since when a majority of the voters is known to have acknowledged the highest epoch, which this instance claimed:
   * ms since boot, anew for each start of the agent (the claim rule in docs/roles.md). Absent while that is not so.
   */
  readonly claimed?: { readonly epoch: number; readonly mono: number; readonly lastProof?: number };
  /** By service; one that could not be seen in this pass is not in it. */
  readonly openness?: { readonly [service: string]: Openness };
  /** Absent while the arbiter is not known. */
  readonly servers?: SeenServers;
  /** Of this host's server; absent where no daemon keeps leases (the lease rule in docs/roles.md). */
  readonly lease?: LeaseView;
  /**
   * Epoch of the writer from whom a switchover that was asked for here failed a moment ago (the reopening rule in
   * docs/roles.md).
   */
  readonly failedSwitchover?: number;
  /** A person wants this host's server promoted (docs/failover.md). */
  readonly promotion?: PromotionOrder;
  /** A person wants this host's server to begin anew with the data of the others, or asks what that would do. */
  readonly rebuild?: RebuildOrder;
  /** What a copy of this host's server takes, measured by the daemon now and then. */
  readonly dataBytes?: number;
  /** Given by this agent while it coordinates the restarts, and not yet back. */
  readonly ticket?: RestartTicket;
  readonly state: AgentState;
}
