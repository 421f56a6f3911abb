/** The database server of this host, as the commands about its activity reach it. */
import type { Row, Sql } from '../host/sql/port.ts';
import type { LocalServer } from '../model/sql-client.ts';

export interface Server extends LocalServer {
  readonly sql: Sql;
  readonly signal: AbortSignal;
}

const deadlineMs = 15_000;

/** Each statement's rows. `database` is for PostgreSQL. */
export const ask = (
  { sql, socket, signal }: Server,
  statements: readonly string[],
  { database, harmless }: { readonly database?: string; readonly harmless?: readonly number[] } = {},
): Promise<readonly (readonly Row[])[]> =>
  sql.query(
    { socket, ...(database !== undefined && { database }) },
    statements.map((statement) => [statement]),
    { signal, deadlineMs },
    harmless,
  );
