/** What the client's process and the test share. */

export interface Login {
  /** Addresses, any of which may be the primary. */
  readonly hosts: readonly string[];
  readonly user: string;
  readonly password: string;
  /** Number of the first row. */
  readonly first: number;
}

/** One attempt to write row `n`; times are of the wall clock, ms. */
export interface Row {
  readonly n: number;
  readonly at: number;
  readonly host?: string;
  readonly acknowledged?: true;
  readonly because?: string;
}

/** Between two rows, ms. */
export const betweenMs = 30;
