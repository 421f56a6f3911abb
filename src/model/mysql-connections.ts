/** Whether MariaDB or MySQL has a connection left, and how one of its own tools then gets in. Pure. */
import { adminLoginPath, adminUser } from './admin-port.ts';
import type { Text } from './secret.ts';

type Row = { readonly [column: string]: string | number | null };

export interface Connections {
  /** `max_connections`. */
  readonly limit: number;
  /** It would refuse a client. */
  readonly isFull: boolean;
  /** The port on which the running server listens. */
  readonly port?: number;
  /** Absent if the running server has no admin port. MariaDB's has no address of its own. */
  readonly adminPort?: { readonly port: number; readonly address?: string };
}

/** Each server skips the other's comment. */
export const connectionsQuestions: readonly Text[] = [
  [
    'SELECT @@global.max_connections AS most, @@global.port AS port, CURRENT_USER() AS account /*M! , @@global.extra_port AS extra_port */',
    ' /*!80014 , @@global.admin_address AS admin_address, @@global.admin_port AS admin_port */',
  ],
  ["SHOW GLOBAL STATUS LIKE 'Threads_connected'"],
];

const adminPortIn = (row: Row): Pick<Connections, 'adminPort'> => {
  if (row['extra_port']) return { adminPort: { port: Number(row['extra_port']) } };
  if (!row['admin_address']) return {};
  return { adminPort: { port: Number(row['admin_port']), address: String(row['admin_address']) } };
};

export const readConnections = (answers: readonly (readonly Row[])[]): Connections | undefined => {
  const row = answers[0]?.[0];
  if (row?.['most'] === undefined) return undefined;
  const limit = Number(row['most']);
  // The connection that asks is counted too, except on MariaDB's admin port.
  const isApart = 'extra_port' in row && String(row['account']).startsWith(`${adminUser}@`);
  const others = Number(answers[1]?.[0]?.['Value']) - (isApart ? 0 : 1);
  return {
    limit,
    isFull: others >= limit,
    ...(row['port'] ? { port: Number(row['port']) } : {}),
    ...adminPortIn(row),
  };
};

/**
 * The first options of a program that is to log in with root's rights. `answers`: those to `connectionsQuestions` on the admin
 * port, or none if that did not work.
 */
export const loginOptionsBy = (socket: string, answers: readonly (readonly Row[])[]): readonly string[] =>
  readConnections(answers)?.isFull ? [`--defaults-file=${adminLoginPath}`] : socketOptions(socket);

export const socketOptions = (socket: string): readonly string[] => [
  '--no-defaults',
  '--host=localhost',
  `--socket=${socket}`,
  '--user=root',
];
