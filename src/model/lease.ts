/**
 * The types of the lease under which this host's server takes writes, and of fencing that server (the fencing and lease
 * rules in docs/internals/protocol.md).
 */

import type { Connection } from './connection.ts';
import type { JsonObject } from './json.ts';
import type { StopSignal } from './program.ts';
import type { HolderTerms } from './roles.ts';

/** A probe that tests whether a writable server still commits. Its statements contain no secrets. */
export interface WriteProbe {
  /** They write nothing unless the server is writable at that very moment. */
  readonly statements: readonly string[];
  /** A query that returns a row while a commit waits for replicas. */
  readonly waiting?: string;
  readonly intervalMs: number;
  /** The timeout of one probe. */
  readonly timeoutMs: number;
  /** After this many failures in a row, the server is fenced. */
  readonly failures: number;
}

/** What it takes to fence a local server. */
export interface Fenceable {
  readonly unit: string;
  /** Identifies this start of the server: the invocation id of its unit. */
  readonly start: string;
  /** The server's local socket. */
  readonly socket: string;
  /**
   * The statements that fence the server, one list per fencing step, to be run in order. They contain no secrets.
   * After each step, the connections whose ids it returned in a column `disconnect` are killed.
   */
  readonly closing: readonly (readonly string[])[];
  /** For a server that no statement makes read-only. The signal stops it, and its unit starts it again as a standby. */
  readonly stop?: {
    readonly signal: StopSignal;
    /** While all of these files exist, it is a standby already. */
    readonly unless: readonly string[];
    /** Its processes that may wait for a client for ever, and are ended if they hold the shutdown up. */
    readonly stragglers?: readonly number[];
  };
}

/** The traffic of a server that its kernel passes only while the lease lasts. */
export interface GateRule {
  readonly ports: readonly number[];
  /** Only for other hosts, because the agent fences a full server through it. */
  readonly adminPort?: number;
  /** These connections go on, so that the commits under way end. No new one can be made. */
  readonly replicas: readonly Connection[];
}

/** A local server that the guard watches. It is writable, or as the recorded primary may become so at any moment. */
export interface Guarded extends Fenceable {
  readonly service: string;
  /** The epoch that it holds; 0 when it is writable and holds none. */
  readonly epoch: number;
  /** When a server without an epoch is fenced, ms since boot. No renewal delays it (the fencing rule in docs/internals/protocol.md). */
  readonly until?: number;
  /** The server was seen writable. */
  readonly open: boolean;
  /** Its commits were last seen to wait for replicas, so it is fenced before it is stopped. */
  readonly semiSync?: true;
  /** Absent: it has no epoch, or no other voter could succeed it. */
  readonly gate?: GateRule;
  /** Its epoch's terms rely on the gate, or cannot be read. */
  readonly needsGate?: true;
  /** It is writable in an epoch with such terms, and its commits wait for voters. So the end of its lease is only a pause at first. */
  readonly mayLapse?: true;
  readonly note: FencedNote;
  /** Absent unless a probe is configured. */
  readonly probe?: WriteProbe;
}

/** What a pass saw: undefined if the server cannot take writes, `unknown` if the pass could not tell. */
export type GuardedView = Guarded | 'unknown' | undefined;

/** The note saved when the agent itself fences a server, so that a later pass can tell that from an operator's decision. */
export interface FencedNote {
  readonly key: string;
  /** `value` replaces only this note. Any other note under the key is newer. */
  readonly instead: JsonObject;
  readonly value: JsonObject;
}

/** Persisted for the process that fences the server when the agent is dead. */
export interface LeaseRecord {
  readonly guarded: Guarded;
  /** ms since boot (CLOCK_BOOTTIME). */
  readonly end: number;
  readonly pid: number;
}

/** A server that was fenced because its lease expired or a higher epoch is known. */
export interface FencedRecord {
  readonly epoch: number;
  readonly start: string;
  readonly note: FencedNote;
  /** ms since the Unix epoch. */
  readonly since: number;
  readonly because: string;
}

/** What a pass knows of the lease. */
export type LeaseView = LeaseState & {
  /** The kernel has taken the gate's rules, so this host may claim the short terms. */
  readonly hasGate?: true;
  /** Why it has not. */
  readonly gateFault?: string;
};

export type LeaseState =
  /** `end` is in ms since boot. */
  | {
      readonly kind: 'held';
      readonly epoch: number;
      readonly start: string;
      readonly end: number;
      readonly because: string;
    }
  /** `closed`: the lease has lapsed, or the agent itself fenced the server, which has not been writable since. */
  | { readonly kind: 'none' | 'closed'; readonly because: string };

export interface LeaseTerms extends HolderTerms {
  /** P: how often the primary asks for a renewal. */
  readonly pollMs: number;
  /** D: the timeout of a request for a renewal. */
  readonly deadlineMs: number;
  /** G: worst pause of the event loop. */
  readonly pauseMs: number;
  /** M: the safety margin that the successor adds. */
  readonly marginMs: number;
  /** ρ: the fraction by which two hosts' monotonic clocks may drift apart. The kernel's limit is 500 ppm for each. */
  readonly drift: number;
}

/** How a host ends its lease, ms. */
export const enforcement = {
  /** From the end of the lease until the server must have been killed, if it is not fenced otherwise. */
  graceMs: 700,
  /** The longest that a fence takes while the lease lasts. */
  fenceMs: 2_000,
  /** The longest that systemd waits for a sign from the agent or its keeper, while there is a lease. */
  watchdogMs: 1_500,
  /** The same where the lease may lapse. */
  lapsing: { graceMs: 3_000, watchdogMs: 10_000 },
  /** For how long such a lease may be renewed after its end. Then the server is fenced. */
  lapseMs: 10_000,
} as const;

/**
 * L, W, F and C must never grow from one version to the next. An epoch's entry records them, and outlives an upgrade. F is the grace, 250 ms
 * by which systemd's timer may be late, and the time that systemd and the launcher need for a kill.
 */
export const defaultTerms: LeaseTerms = {
  pollMs: 500,
  deadlineMs: 700,
  pauseMs: 500,
  leaseMs: 3_000,
  noticeMs: 0,
  closeMs: 1_500,
  staleMs: 0,
  marginMs: 500,
  drift: 0.001,
};

/** The terms of a lossless epoch whose holder has the gate. Its kernel needs no time beyond a tick of its clock, which M covers. */
export const gatedTerms = { closeMs: 0, gated: true } as const;

/** No holder has had longer terms. They apply to a holder that is unknown, and to a claim that records none. */
export const longestTerms: HolderTerms = { leaseMs: 5_000, noticeMs: 2_000, closeMs: 2_500, staleMs: 2_000 };
