/** Stops the writes to tables of the source, until the session ends or unlocks them. */
import { sqlName, type TableName } from '../../backup/mysql/table/definition.ts';
import type { Session } from '../../host/sql/port.ts';

/**
 * Writers overtake a READ lock that waits, so it never gets a table on which some transaction is always open. A WRITE lock keeps its
 * place in the queue. It comes second, because it stops readers too, and a read-only server refuses it.
 */
export const lockOutWriters = async ({ ask }: Session, tables: readonly TableName[]): Promise<void> => {
  const lock = (kind: 'READ' | 'WRITE') =>
    ask(`LOCK TABLES ${tables.map((table) => `${sqlName(table)} ${kind}`).join(', ')}`);
  if (tables.length === 0) return;
  await lock('READ').catch((error: unknown) => lock('WRITE').catch(() => Promise.reject(error)));
};
