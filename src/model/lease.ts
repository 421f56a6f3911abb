/**
 * The lease on which this host's server takes writes, and how that server is closed (the closing and lease rules in
 * docs/roles.md).
 */
import type { JsonObject } from './json.ts';

/** How to try whether an open server still commits. Statements without secrets. */
export interface WriteProbe {
  /** They write nothing unless the server takes writes at that very moment. */
  readonly statements: readonly string[];
  readonly intervalMs: number;
  /** Of one try. */
  readonly timeoutMs: number;
  /** So many in a row, and the server is closed. */
  readonly failures: number;
}

/** An own server that takes writes, or may take some from one moment to the next: the record's writer. */
export interface Guarded {
  readonly service: string;
  /** The epoch that it holds; 0 when it is open and holds none. */
  readonly epoch: number;
  /** Of one that holds none, ms since boot: closed then, and no proof gives it longer (the closing rule in docs/roles.md). */
  readonly until?: number;
  /** Which start of the server: the invocation of its unit. */
  readonly start: string;
  /** Seen open. */
  readonly open: boolean;
  readonly unit: string;
  /** The server's local socket. */
  readonly socket: string;
  /** Statements by rungs of the ladder, without secrets: whoever closes runs one rung after the other. */
  readonly closing: readonly (readonly string[])[];
  readonly note: ClosedNote;
  /** Absent where nobody asked for it. */
  readonly probe?: WriteProbe;
}

/** What a pass saw of it: undefined when nobody can write there; `unknown` when that was not seen. */
export type GuardedView = Guarded | 'unknown' | undefined;

/** What the state notes when the agent itself closed a server: a later look tells that from a person's decision. */
export interface ClosedNote {
  readonly key: string;
  /** Only in the place of this note: whatever else stands there is newer. */
  readonly instead: JsonObject;
  readonly value: JsonObject;
}

/** Persisted for who closes when the agent is dead. */
export interface LeaseRecord {
  readonly guarded: Guarded;
  /** ms since boot (CLOCK_BOOTTIME). */
  readonly end: number;
  readonly pid: number;
}

/** A server that was closed because its lease was over or a higher epoch is known. */
export interface ClosedRecord {
  readonly epoch: number;
  readonly start: string;
  readonly note: ClosedNote;
  /** ms since the Unix epoch. */
  readonly since: number;
  readonly because: string;
}

/** What a pass knows of the lease. */
export type LeaseView =
  /** `end` in ms since boot. */
  | {
      readonly kind: 'held';
      readonly epoch: number;
      readonly start: string;
      readonly end: number;
      readonly because: string;
    }
  /** `closed`: the agent itself closed the server, and it did not open since. */
  | { readonly kind: 'none' | 'closed'; readonly because: string };
