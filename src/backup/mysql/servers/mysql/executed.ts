/**
 * A point in a MySQL server's history, as a gtid_executed set. MySQL names no last transaction, only the whole set. Pure.
 */
import {
  countSet,
  formatSet,
  type GtidSet,
  parseGtidSet,
  subtractSets,
  withNumber,
} from '../../../../lib/gtid-set.ts';

export interface Executed {
  /** The number of transactions in the set. */
  readonly number: number;
  readonly set: GtidSet;
}

export const executedOf = (set: GtidSet): Executed => ({ number: countSet(set), set });

/** Undefined for the empty set, and for text that is not a GTID set. */
export const parseExecuted = (text: string): Executed | undefined => {
  const set = parseGtidSet(text);
  return set === undefined || set.size === 0 ? undefined : executedOf(set);
};

export const showExecuted = ({ set }: Executed): string => formatSet(set);

export const isWithin = (part: Executed, whole: Executed): boolean =>
  part.number <= whole.number && subtractSets(part.set, whole.set).size === 0;

export const sharedBy = (a: Executed, b: Executed): Executed | undefined => {
  const set = subtractSets(a.set, subtractSets(a.set, b.set));
  return set.size === 0 ? undefined : executedOf(set);
};

export const joined = (a: Executed | undefined, b: Executed | undefined): Executed | undefined =>
  a === undefined || b === undefined ? (a ?? b) : parseExecuted(`${showExecuted(a)},${showExecuted(b)}`);

/** Adds one transaction. `source`: `uuid` or `uuid:tag`. Called for each transaction of a log. */
export const withNext = (before: Executed | undefined, source: string, number: number): Executed => {
  const known = before?.set.get(source) ?? [];
  const grown = withNumber(known, number);
  if (before !== undefined && grown === known) return before;
  return { number: (before?.number ?? 0) + 1, set: new Map(before?.set).set(source, grown) };
};
