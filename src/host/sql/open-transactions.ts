/**
 * MySQL fails each query of information_schema.innodb_trx while the statement of any open transaction holds an emoji or binary
 * data. The Performance Schema then still knows which sessions have a transaction.
 */
import { messageOf } from '../../lib/message.ts';

/** A table with a row for each open transaction. */
export const activeTransactions = `performance_schema.events_transactions_current
  JOIN performance_schema.threads USING (thread_id) WHERE state = 'ACTIVE' AND processlist_id IS NOT NULL`;

/** `instead` reads `activeTransactions`. */
export const orWithoutInnodbTrx = <T>(read: Promise<T>, instead: () => Promise<T>): Promise<T> =>
  read.catch((error: unknown) =>
    messageOf(error).includes('ER_CANNOT_CONVERT_STRING') ? instead() : Promise.reject(error),
  );
