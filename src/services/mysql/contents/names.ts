/** Writes users' names into SQL. Backticks mean the same in every sql_mode. Pure. */
import type { Grantee } from './observed.ts';

export const quoteName = (name: string): string => `\`${name.replaceAll('`', '``')}\``;

export const qualified = ({ schema, name }: { readonly schema: string; readonly name: string }): string =>
  `${quoteName(schema)}.${quoteName(name)}`;

export const quoteGrantee = ({ user, host }: Grantee): string =>
  host === undefined ? quoteName(user) : `${quoteName(user)}@${quoteName(host)}`;
