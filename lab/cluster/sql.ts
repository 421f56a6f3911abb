/** Statements to a host's own server as its superuser, from this process: one for each of them would take more of the machine than it. */

import { withDeadline } from '../../src/lib/deadline.ts';
import type { Host } from '../bed/index.ts';
import { type Connection, driverOf } from '../database/index.ts';

/** ms for one statement, however long. */
const longestMs = 120_000;

/** As `mariadb -N -B` writes it, so that a row is a line and a column ends at a tab. */
const cellOf = (value: string | null): string =>
  value === null
    ? 'NULL'
    : value.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('\t', '\\t').replaceAll('\0', '\\0');

const ask = async (connection: Connection, host: Host, statement: string): Promise<string> => {
  try {
    const rows = await connection.query(statement);
    return rows.map((row) => row.map(cellOf).join('\t')).join('\n');
  } catch (error) {
    const code = driverOf(host).codeOf(error);
    throw new Error(`${host.name}: ${statement}: ERROR ${code}: ${(error as Error).message}`);
  }
};

/** Fencing kills connections, including one that is just being made. No statement was sent on that connection yet. */
const connectAgain = async (connect: () => Promise<Connection>): Promise<Connection> => {
  for (let left = 20; ; left -= 1) {
    try {
      return await connect();
    } catch (error) {
      if (left === 0 || (error as { readonly code?: string }).code !== 'PROTOCOL_CONNECTION_LOST')
        throw error;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
};

/** Statements of one session, which ends with `use`. */
export const withSqlSession = async <T>(
  host: Host,
  use: (run: (statement: string) => Promise<string>) => Promise<T>,
  database?: string,
): Promise<T> => {
  const pid = host.leaderPid();
  if (pid === undefined) throw new Error(`${host.name} is off`);
  const login = { to: { root: `/proc/${pid}/root` }, database, timeoutMs: 10_000 };
  const connection = await connectAgain(() => driverOf(host).connect(login));
  const limits = { signal: new AbortController().signal, deadlineMs: longestMs };
  try {
    return await use(async (statement) =>
      (await withDeadline(limits, () => ask(connection, host, statement))).trim(),
    );
  } finally {
    connection.destroy();
  }
};

/** Rows as tab-separated text. Rejects when the host is off, its server does not answer, or refuses. */
export const sql = (host: Host, statement: string, database?: string): Promise<string> =>
  withSqlSession(host, (run) => run(statement), database);
