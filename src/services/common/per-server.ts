/** What readers remember of a server between two observations. */
import type { Sql } from '../../host/sql/port.ts';

/** Gives each server, by SQL client and socket, one value that lives as long as this process. */
export const perServer = <T>(create: () => T): ((sql: Sql, socket: string) => T) => {
  const values = new WeakMap<Sql, Map<string, T>>();
  return (sql, socket) => values.getOrInsert(sql, new Map()).getOrInsertComputed(socket, create);
};
