/** The server's settings for its admin port, and the address at which the agent reaches that port. Pure. */
import type { Connections } from '../../../model/mysql-connections.ts';
import type { DialectName } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';

const loopback = '127.0.0.1';

const isWildcard = (address: string): boolean => ['0.0.0.0', '*', '::'].includes(address);

/** MariaDB's default is one. The agent, its fence, a backup and a person may each need several at once. */
const mariadbConnections = 32;

/** MariaDB's port listens wherever its main one does. MySQL's gets a thread, so that it is not queued behind refused clients. */
export const adminPortSettings = (
  dialect: DialectName,
  { admin_port: port, bind }: MysqlOptions,
): readonly (readonly [string, string])[] => {
  if (port === false) return [];
  return dialect === 'mariadb'
    ? [
        ['extra_port', String(port)],
        ['extra_max_connections', String(mariadbConnections)],
      ]
    : [
        ['admin_address', bind.startsWith('127.') ? bind : loopback],
        ['admin_port', String(port)],
        ['create_admin_listener_thread', 'ON'],
      ];
};

export const adminHostOf = (
  { bind }: MysqlOptions,
  { address = bind }: Connections['adminPort'] & {},
): string => (isWildcard(address) ? loopback : address);
