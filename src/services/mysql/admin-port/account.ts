/** The account with which the agent logs in on the admin port, and the file that has its password. Pure. */
import { sha256 } from '../../../lib/sha256.ts';
import { adminClientAddress, adminLoginPath, adminLoginText, adminUser } from '../../../model/admin-port.ts';
import {
  deriveSecret,
  nativePasswordHash,
  type Secret,
  type SecretBundle,
  secretTag,
  type Text,
} from '../../../model/secret.ts';
import type { Want } from '../../../model/want.ts';
import { rootFile } from '../../common/wants.ts';
import { accountName } from '../accounts/login-table.ts';
import { noPassword } from '../accounts/statements.ts';
import { accountsIn } from '../accounts/wanted.ts';
import { quote } from '../dialect/conditional.ts';
import type { DialectName, ServerState } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import { adminHostOf } from './settings.ts';

/** Its row in `hostkeel.account`. Changing `version` makes primaries grant again. */
const recorded = { purpose: 'admin-port', version: 1 };

const account = `'${adminUser}'@'${adminClientAddress}'`;
const role = 'hostkeel_agent_role';

/** Whoever has the key `peer` commands the agents already. The replication login is also given to other clusters. */
const secretOf = ({ credentials }: SecretBundle, key: 'peer' | 'peer-other'): Secret | undefined => {
  const password = credentials[key]?.password;
  return password && deriveSecret(password, adminUser);
};

/** MySQL's validate_password may demand each kind of character. MariaDB gets a hash, which no plugin can judge. */
const passwordOf = (dialect: DialectName, secret: Secret): Text =>
  dialect === 'mysql' ? ['Aa1-', secret] : [secret];

/**
 * The rights that get past read_only come by a role. The others are the account's own, because a definer
 * has no default role on MariaDB.
 */
const onMariadb = (secret: Secret): readonly Text[] => {
  const identified = ["IDENTIFIED BY PASSWORD '", nativePasswordHash(secret), "'"];
  return [
    [`CREATE USER IF NOT EXISTS ${account} `, ...identified, ' ACCOUNT LOCK'],
    [`CREATE ROLE IF NOT EXISTS ${role}`],
    [`GRANT READ_ONLY ADMIN, SUPER ON *.* TO ${role}`],
    [`GRANT ALL ON *.* TO ${account} WITH GRANT OPTION`],
    [`REVOKE READ_ONLY ADMIN, SUPER ON *.* FROM ${account}`],
    [`GRANT ${role} TO ${account} WITH ADMIN OPTION`],
    [`SET DEFAULT ROLE ${role} FOR ${account}`],
    [`ALTER USER ${account} `, ...identified, ' PASSWORD EXPIRE NEVER ACCOUNT UNLOCK'],
  ];
};

/** With root as its role, it also has the privileges that a later release gives to root. */
const onMysql = (secret: Secret): readonly Text[] => [
  [
    `CREATE USER IF NOT EXISTS ${account} IDENTIFIED WITH caching_sha2_password AS '${noPassword}' ACCOUNT LOCK`,
  ],
  [`GRANT SERVICE_CONNECTION_ADMIN ON *.* TO ${account}`],
  [`GRANT 'root'@'localhost' TO ${account}`],
  [`SET DEFAULT ROLE 'root'@'localhost' TO ${account}`],
  [
    `ALTER USER ${account} IDENTIFIED BY '`,
    ...passwordOf('mysql', secret),
    "' PASSWORD EXPIRE NEVER ACCOUNT UNLOCK",
  ],
];

/** The least that lets an account have the one connection beyond `max_connections`. */
const reservedConnection = { mariadb: 'CONNECTION ADMIN', mysql: 'SERVICE_CONNECTION_ADMIN' };

/** The accounts with which other members log in, as far as the server has them. */
const memberUsers = ({ accounts }: ServerState, bundle: SecretBundle): readonly string[] =>
  accountsIn(bundle)
    .filter(({ purpose }) => purpose !== 'orchestrator')
    .map(({ username }) => username)
    .filter((username) => accounts.some((row) => row.username === username));

const rowOf = ({ accounts }: ServerState) => accounts.find(({ purpose }) => purpose === recorded.purpose);

/**
 * For the writable primary; empty when all is there. Idempotent. A MariaDB that refuses hashes gets no account, because its
 * binary log would show the password.
 */
export const adminAccountStatements = (
  dialect: DialectName,
  server: ServerState,
  bundle: SecretBundle,
): readonly Text[] => {
  const secret = secretOf(bundle, 'peer');
  const users = memberUsers(server, bundle);
  if (secret === undefined || users.length === 0 || server.refusesHashes) return [];
  const tag = secretTag(secret);
  const grants = sha256(JSON.stringify([recorded.version, users])).slice(0, 8);
  const row = rowOf(server);
  if (row?.tag === tag && row.grants === grants) return [];
  const values = [recorded.purpose, adminUser, tag, grants].map(quote).join(', ');
  return [
    ...(dialect === 'mariadb' ? onMariadb(secret) : onMysql(secret)),
    ...users.map((user) => [`GRANT ${reservedConnection[dialect]} ON *.* TO ${accountName(user)}`]),
    // Last, so that the row exists only when all the rest is done.
    [`REPLACE INTO hostkeel.account (purpose, username, tag, grants) VALUES (${values})`],
  ];
};

export const hasAdminAccount = (server: ServerState): boolean => rowOf(server) !== undefined;

/** The file exists only while the server has the port. Otherwise any local user could listen there, and be sent the password. */
export const adminLoginWants = (
  dialect: DialectName,
  options: MysqlOptions,
  server: ServerState,
  bundle: SecretBundle,
): readonly Want[] => {
  const adminPort = server.connections?.adminPort;
  const secrets = [secretOf(bundle, 'peer'), secretOf(bundle, 'peer-other')].filter(
    (one) => one !== undefined,
  );
  if (adminPort === undefined || options.admin_port === false || secrets.length === 0)
    return [{ kind: 'absent', path: adminLoginPath, because: 'the agent has no admin port on this server' }];
  const content = adminLoginText({
    socket: options.socket,
    host: adminHostOf(options, adminPort),
    port: adminPort.port,
    passwords: secrets.map((secret) => passwordOf(dialect, secret)),
  });
  const because = 'the agent logs in with it when the server is full';
  return [{ ...rootFile(adminLoginPath, content, because), mode: 0o600, lasting: true }];
};
