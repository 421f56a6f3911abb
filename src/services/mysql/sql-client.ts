/** The session of `agent sql`: root over the socket, or the agent's account on a full server, kept from making an errant transaction. */
import type { Profile } from '../../engine/profile/profile.ts';
import { connectionsQuestions, loginOptionsBy, socketOptions } from '../../model/mysql-connections.ts';
import { withoutTimeouts } from '../../model/mysql-session.ts';
import type { SqlClient } from '../../model/sql-client.ts';
import { reportsWritable } from './dialect/rows.ts';
import { placeOf, readOnlyQuery } from './existing-server.ts';
import { observedDialect } from './observe.ts';
import type { DialectName } from './observed.ts';
import type { MysqlOptions } from './options.ts';

/**
 * MariaDB's read_only does not stop root, and both servers log a FLUSH even in a read-only session. The server evaluates this
 * at each connection, so it also holds for a client that reconnects after a switchover.
 */
const protection = (dialect: DialectName): string => {
  const isWritable = "CAST(@@global.read_only AS CHAR) IN ('0', 'OFF')";
  const readOnly = dialect === 'mariadb' ? 'tx_read_only' : 'transaction_read_only';
  return `SET SESSION sql_log_bin = IF(${isWritable}, 1, 0), SESSION ${readOnly} = IF(${isWritable}, 0, 1), ${withoutTimeouts}`;
};

export const clientOf = (dialect: DialectName, socket: string, login = socketOptions(socket)): SqlClient => ({
  server: { kind: dialect, socket },
  argv: [dialect, ...login, '--default-character-set=utf8mb4', `--init-command=${protection(dialect)}`],
  executeOption: '--execute',
  refusedOptions: ['--ini', '--loose'],
});

const notice =
  'this server is read-only, so the session is too, and has no binary log. Do not override that: write on the primary, which agent status names';

export const sqlClient: NonNullable<Profile<MysqlOptions, unknown>['sqlClient']> = async (
  { options },
  ports,
  ctx,
) => {
  const { dialect, installed } = await observedDialect(ports, options);
  if (!installed) return undefined;
  const { socket } = (await placeOf(ports.files, dialect)) ?? options;
  // The client itself says why a server does not answer.
  const row = (await ports.sql.query({ socket }, [[readOnlyQuery]], ctx).catch(() => []))[0]?.[0];
  const asking = ports.sql.query({ socket, byAdminPort: true }, connectionsQuestions, ctx);
  const login = loginOptionsBy(socket, await asking.catch(() => []));
  return {
    ...clientOf(dialect.name, socket, login),
    ...(row && !reportsWritable(row, 'closed') && { notice }),
  };
};
