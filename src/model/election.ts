/** The types of the agents' own election of a primary (the election rule in docs/internals/protocol.md). */
import type { RecoveryBan } from './arbiter.ts';

/** `first`: the agents elect, and there is no arbiter. `backstop`: they elect when the arbiter has not brought a primary in time. */
export type Elects = 'first' | 'backstop';

/**
 * Why the holder of the highest epoch takes no writes. `silent`: its agent does not answer. `down`: its server does not run.
 * `hung`: its server runs and does not answer. `closed`: its server is read-only, and no operator intended that.
 * `resigned`: its agent has given the epoch up, because its disk is stalled or full.
 */
export type OutageCause = 'silent' | 'down' | 'hung' | 'closed' | 'resigned';

/** The time without a writable primary, as one agent sees it. Instants are ms since boot. */
export interface Outage {
  /** The highest epoch. */
  readonly epoch: number;
  readonly since: number;
  readonly cause: OutageCause;
  readonly causeSince: number;
  /** Earlier or now, the holder's server was down, or was given up as silent or hung. No planned takeover does that. It is only shown. */
  readonly hasFailed?: true;
  /** The arbiter gets no head start, and its recoveries of the holder are aborted. */
  readonly skipsArbiter?: true;
  /** When this agent will vote, unless something changes before. */
  readonly voteDue?: number;
  /** Since when this agent has voted that the holder is lost. Absent while it does not. */
  readonly votedAt?: number;
}

/** What a drained witness last reported. */
export interface LastReport {
  readonly witness: { readonly epoch: number; readonly voters: number };
  /** All that it had received in that epoch. */
  readonly gtids: string;
  /** Its agent observed that no earlier than this, ms since this host's boot. */
  readonly at: number;
  /** Its agent had acknowledged a successor's claim. */
  readonly knowsSuccessor: boolean;
}

export type LastReports = { readonly [instance: string]: LastReport };

/** What this agent knows of successors' first writes (the announcement rule in docs/internals/protocol.md). */
export interface Announcement {
  /** The highest epoch whose announcement it has made, or may have heard. It never falls. */
  readonly heard: number;
  /** On a holder that waits for its replicas: when it announces all the same, ms since boot. */
  readonly due?: number;
}

/** What an operator has ordered in the arbiter, as an agent last read it there. */
export interface ArbiterOrders {
  /** When, Unix ms. No role rests on it: the newest reading only decides whether the agents vote. */
  readonly at: number;
  /** Recoveries are disabled. */
  readonly disabled?: true;
  /** The primary at this address is not to be replaced. */
  readonly spared?: RecoveryBan & { readonly address: string };
}

/** This agent's part in the election. */
export interface Election {
  readonly elects: Elects;
  /** This agent has seen a writable primary since it started. */
  readonly hasSeenPrimary: boolean;
  /** All hosts seem to have booted: no agent has seen a primary, and the arbiter has yet to answer this one. */
  readonly isColdStart?: true;
  /** The newest that any agent has read. */
  readonly orders?: ArbiterOrders;
  /** Why they forbid a failover. */
  readonly forbidden?: string;
  readonly outage?: Outage;
  /** Absent while a primary takes writes. */
  readonly lastReports?: LastReports;
  readonly announcement?: Announcement;
}

/** What an agent that takes part in elections publishes. */
export interface Ballot {
  /** The epoch whose holder the agent considers lost. */
  readonly lost?: number;
  /** It has seen no writable primary since it started. */
  readonly noPrimarySeen?: true;
  /** The highest epoch whose announcement it has made, or may have heard. */
  readonly announced?: number;
  readonly orders?: ArbiterOrders;
}

/** An operator's order that the agents move the primary. It is valid while its agent publishes it. */
export interface SwitchoverOrder {
  /** Differs for each order. The primary tries once for each. */
  readonly id: string;
  readonly epoch: number;
  /** The instance that is to become the primary. */
  readonly to: string;
  /** Clients that keep the primary from becoming read-only are disconnected. */
  readonly force?: true;
}
