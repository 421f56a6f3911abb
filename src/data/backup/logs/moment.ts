/** Which part of a log comes before a moment, or up to a transaction. Pure. */
import { believed } from './entry.ts';
import { nameOf, type Transaction } from './kind.ts';
import { isUpTo } from './point.ts';
import type { Step } from './route.ts';

/** Offsets in the log; `from` is absent where nothing of it is wanted. */
export interface Cut {
  /** Where the first transaction begins, wanted or not: what is before it tells how to read the rest. */
  head?: number;
  from?: number;
  to?: number;
  /** The last one that is wanted. */
  last?: Transaction;
  /** The first one that is not wanted: it ends the way, whatever later logs have. */
  end?: Transaction;
}

/**
 * Is told of the transactions of a log in order. `moment`: ms since 1970, before which a transaction has to be. `through`: the GTID of
 * the last one that is wanted.
 */
export const cutter = ({ log, after, upTo }: Step, moment: number, through?: string) => {
  const cut: Cut = {};
  let [isOver, isThrough] = [false, false];
  const each = (transaction: Transaction): void => {
    cut.head ??= transaction.offset;
    if (isOver || (after !== undefined && isUpTo(transaction, after))) return;
    const isBeyond = !isUpTo(transaction, upTo);
    if (isBeyond || isThrough || transaction.at * 1_000 >= moment) {
      isOver = true;
      cut.to = transaction.offset;
      if (!isBeyond) cut.end = transaction;
      return;
    }
    cut.from ??= transaction.offset;
    cut.last = transaction;
    isThrough = through !== undefined && nameOf(transaction) === through;
  };
  const closed = log.closed === undefined ? undefined : Date.parse(log.closed) / 1_000;
  return { cut, each: believed(closed, each) };
};
