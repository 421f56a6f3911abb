/** What the clients' process and the test share. Times are of the wall clock, ms. */
import type { Driver } from '../database/index.ts';

export interface Plan {
  readonly driver: Driver['name'];
  /** Addresses, any of which may be the primary. */
  readonly hosts: readonly string[];
  /** The address of a router, by which all connect that are not local. */
  readonly router?: string | undefined;
  readonly asksServers?: boolean | undefined;
  readonly authority?: string | undefined;
  readonly user: string;
  readonly password: string;
  /** Number of the first row. */
  readonly first: number;
  /** Who is the primary at the beginning, and the PID 1 of its host. */
  readonly home: { readonly address: string; readonly pid: number };
  readonly clients: number;
  readonly local: number;
  readonly idle: boolean;
  readonly betweenMs: number;
}

/** How many numbers one ledger has for its rows. */
export const numbers = 1_000_000;

/** `refused`: the server said that it wrote nothing. `unsent`: there was no connection. */
export type Outcome = 'acknowledged' | 'refused' | 'in doubt' | 'unsent';

/** One attempt to write row `n`. No number is tried twice. */
export interface Row {
  readonly n: number;
  readonly outcome: Outcome;
  readonly sent: number;
  /** When the answer came, or the client gave up. */
  readonly at: number;
  readonly host?: string;
  /** Counts the connections of all clients. */
  readonly connection?: number;
  readonly because?: string;
}

/** Rows that a client saw on a server that was not read-only. */
export interface Read {
  readonly host: string;
  readonly rows: readonly number[];
}

/** A connection that asks nothing. */
export interface Idle {
  readonly host: string;
  readonly disconnectedAt?: number;
}

/** One line of the process. */
export type Entry = { readonly row: Row } | { readonly read: Read } | { readonly idle: Idle };

export const isAcknowledged = (row: Row): boolean => row.outcome === 'acknowledged';
