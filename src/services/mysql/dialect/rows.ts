/** Reads columns of query results. Servers differ in how they write booleans and in the case of names. Pure. */

import type { Row } from '../../../host/sql/port.ts';
import { meansWritable } from '../../../model/read-only.ts';
import type { ThreadState } from '../observed.ts';

/** Empty when the column is absent or NULL. */
export const text = (row: Row | undefined, column: string): string => {
  const value = row?.[column];
  return value === null || value === undefined ? '' : String(value);
};

export const number = (row: Row | undefined, column: string): number => Number(text(row, column) || 0);

export const flag = (row: Row | undefined, column: string): boolean =>
  /^(1|ON|YES)$/i.test(text(row, column));

/** Reads read_only. From MariaDB 12 on it is a text, and every value but OFF means read-only. */
export const reportsReadOnly = (row: Row | undefined, column: string): boolean =>
  flag(row, column) || text(row, column).startsWith('NO_LOCK');

/** Whether the server reports itself writable. A missing value counts as neither writable nor read-only. */
export const reportsWritable = (row: Row | undefined, column: string): boolean =>
  meansWritable(text(row, column));

/** A column of every row. */
export const column = (rows: readonly Row[] | undefined, name: string): readonly string[] =>
  (rows ?? []).map((row) => text(row, name));

export const thread = (value: string): ThreadState =>
  value === 'Yes' ? 'running' : /^(Connecting|Preparing)$/.test(value) ? 'connecting' : 'stopped';

/** A server that could not open its relay log at its start counts no space for it, and reports no error. */
export const isRelayUnopened = (word: 'Slave' | 'Replica', row: Row): boolean =>
  text(row, 'Relay_Log_Space') === '0' &&
  ['IO', 'SQL'].every((one) => text(row, `${word}_${one}_Running`) === 'No');

const ownAccount =
  /^'(root|mysql|mariadb\.sys|mysql\.(sys|session|infoschema)|percona\.telemetry)'@'localhost'$/;

/** `'user'@'host'` as information_schema writes it, without the accounts that a server needs itself. */
export const nonSystemAccounts = (grantees: readonly string[]): readonly string[] =>
  [...new Set(grantees)].filter((g) => !ownAccount.test(g)).toSorted();
