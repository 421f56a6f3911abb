/** What the rows in the ledger of `agent drill --live` prove (docs/failover.md). Pure. */

/** A row that a server has answered with OK. */
export interface Acknowledged {
  readonly n: number;
  /** The server's address. */
  readonly by: string;
  /** Unix ms. */
  readonly at: number;
}

/** The longest time without an acknowledged row that overlaps the span, ms. */
export const longestGap = (rows: readonly Acknowledged[], from: number, to: number): number => {
  const first = rows.findLast(({ at }) => at <= from)?.at ?? from;
  const times = [first, ...rows.map(({ at }) => at).filter((at) => at > from && at <= to), to];
  return times.reduce((most, at, i) => Math.max(most, at - (times[i - 1] ?? at)), 0);
};

/** The numbers of the acknowledged rows that the primary lacks. */
export const missingRows = (rows: readonly Acknowledged[], found: ReadonlySet<number>): readonly number[] =>
  rows.map(({ n }) => n).filter((n) => !found.has(n));
