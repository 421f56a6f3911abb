/**
 * Keeps a muted voter from acknowledging, whatever its own server is set to (the in-sync rule in docs/internals/protocol.md).
 * Semi-sync has no list of replicas. So a locked account at the voter's address shadows the replication account, on this server only.
 */

import type { Sql } from '../../../host/sql/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { processlistByAddress, processlistInFull } from '../../../model/processlist.ts';
import type { Text } from '../../../model/secret.ts';
import { noPassword } from '../accounts/statements.ts';
import { quote, when } from '../dialect/conditional.ts';
import { number, text } from '../dialect/rows.ts';
import type { DialectName, Lock, Lockout, ReplicaConnection } from '../observed.ts';

/** Marks these accounts, and tells whoever finds one why it is there. */
const subject = quote('/CN=hostkeel: this host is outside the in-sync set');

/** A statement on accounts that waits for a replica keeps MariaDB's table locked. */
const locksQuery = {
  mariadb: `SET STATEMENT lock_wait_timeout = 0 FOR SELECT user AS user, host AS address FROM mysql.user WHERE x509_subject = ${subject}`,
  mysql: `SELECT user AS user, host AS address FROM mysql.user WHERE x509_subject = ${subject}`,
};

/** MySQL moves a transaction from the first set to the second. */
const positionQueries = {
  mariadb: ['SELECT @@global.gtid_binlog_pos AS gtids'],
  mysql: ['SELECT @@global.gtid_owned AS gtids', 'SELECT @@global.gtid_executed AS gtids'],
};

/** `users`: those with which replicas log in. Undefined on a replica. */
export const readLockout = async (
  sql: Sql,
  {
    dialect,
    socket,
    users,
    kept = false,
  }: {
    readonly dialect: DialectName;
    readonly socket: string;
    readonly users: readonly string[] | undefined;
    readonly kept?: boolean;
  },
  ctx: CallContext,
): Promise<Lockout> => {
  const names = ['unauthenticated user', ...(users ?? [])].map(quote).join(', ');
  const connections = `SELECT id, user, host, SUBSTRING_INDEX(host, ':', 1) AS address, command FROM ${processlistInFull} WHERE command LIKE 'Binlog Dump%' OR user IN (${names})`;
  const queries = [locksQuery[dialect], ...(users ? [connections, ...positionQueries[dialect]] : [])];
  const [locks = [], found = [], ...sets] = await sql.query(
    { socket, ...(kept && { kept }) },
    queries.map((one) => [one]),
    ctx,
  );
  const lockOf = (row: (typeof locks)[number]): Lock => ({
    user: text(row, 'user'),
    address: text(row, 'address'),
  });
  const isSender = (row: (typeof found)[number]): boolean => text(row, 'command').startsWith('Binlog Dump');
  const replicas = found
    .filter((row) => isSender(row) && users?.includes(text(row, 'user')))
    .map((row) => ({ address: text(row, 'address'), port: Number(text(row, 'host').split(':')[1]) }));
  return {
    ...(replicas.length > 0 && { replicas }),
    locks: locks.map(lockOf),
    connections: found.map((row) => ({
      ...lockOf(row),
      id: number(row, 'id'),
      isSender: isSender(row),
    })),
    position: sets
      .map(([row]) => text(row, 'gtids').replaceAll(/#\d+|\s/g, ''))
      .filter((set) => set !== '')
      .join(','),
  };
};

const accountOf = ({ user, address }: Lock): string => `${quote(user)}@${quote(address)}`;

/** A plugin that validates passwords would refuse an account without one. */
const identified = { mariadb: 'VIA unix_socket', mysql: `WITH caching_sha2_password AS '${noPassword}'` };

export const lockSql = (dialect: DialectName, lock: Lock): Text => [
  `CREATE USER ${accountOf(lock)} IDENTIFIED ${identified[dialect]} REQUIRE SUBJECT ${subject} ACCOUNT LOCK`,
];

export const unlockSql = (lock: Lock): Text => [`DROP USER IF EXISTS ${accountOf(lock)}`];

/** After a restart, the id may be a client's. */
export const disconnectSql = ({ id, user, address }: ReplicaConnection): readonly Text[] =>
  when(
    `EXISTS (SELECT 1 FROM ${processlistByAddress} WHERE id = ${id} AND user = ${quote(user)} AND address = ${quote(address)})`,
    `KILL CONNECTION ${id}`,
  ).map((one) => [one]);
