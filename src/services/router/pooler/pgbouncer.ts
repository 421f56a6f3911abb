/** PgBouncer's configuration and systemd unit. Its one server is the router's port, so no change of primary changes them. Pure. */
import { denyMetadata } from '../../../model/instance-metadata.ts';
import { type Credential, encodeAll, type Text } from '../../../model/secret.ts';
import { unitPlaces } from '../../common/places.ts';
import { sandbox } from '../../common/sandbox.ts';
import { bindOf, localHostOf } from '../options.ts';
import { group, poolerPlacesOf, program } from './places.ts';
import { lifetimeSeconds } from './script.ts';
import { type Limits, type Pooled, tlsOf } from './settings.ts';

export const preparedProblem = (version: string): string | undefined =>
  version.localeCompare('1.21', 'en', { numeric: true }) < 0
    ? `this host's PgBouncer ${version} cannot carry prepared statements: turn them off in the driver, or use 1.21 or later, as in Debian 13`
    : undefined;

export const configText = (
  input: Pooled,
  version: string,
  { runtime, files } = poolerPlacesOf(input),
): string => {
  const { options, pooler } = input;
  const { mode } = tlsOf(input);
  const holdSeconds = Math.ceil(options.hold / 1_000);
  const settings = {
    listen_addr: bindOf(options),
    listen_port: pooler.port,
    listen_backlog: 4_096,
    unix_socket_dir: runtime,
    auth_type: 'hba',
    auth_hba_file: files.rules,
    auth_file: files.users,
    pool_mode: 'transaction',
    // As a simple query, it also drops the unnamed statement.
    ...(pooler.reset && { server_reset_query: 'DISCARD ALL', server_reset_query_always: 1 }),
    default_pool_size: pooler.pool_size,
    max_client_conn: 5_000,
    ...(preparedProblem(version) === undefined && { max_prepared_statements: 200 }),
    // JDBC sends it.
    ignore_startup_parameters: 'extra_float_digits',
    server_lifetime: lifetimeSeconds,
    server_login_retry: 1,
    // None of these may end before the router's hold.
    server_connect_timeout: holdSeconds + 15,
    client_login_timeout: holdSeconds + 30,
    query_wait_timeout: holdSeconds + 90,
    tcp_keepidle: 60,
    log_connections: 0,
    log_disconnections: 0,
    log_stats: 0,
    ...(mode === 'off'
      ? { client_tls_sslmode: 'disable', server_tls_sslmode: 'prefer' }
      : {
          client_tls_sslmode: mode === 'require' ? 'require' : 'allow',
          client_tls_cert_file: files.certificate,
          client_tls_key_file: files.certificate,
          // It knows every server by the router's address.
          server_tls_sslmode: 'verify-ca',
          server_tls_ca_file: files.serverAuthority,
        }),
  };
  const users = [...new Set(pooler.session_users)].map((name) => `${name} = pool_mode=session\n`).join('');
  return `[databases]
* = host=${localHostOf(options)} port=${options.primary_port}

[pgbouncer]
${Object.entries(settings)
  .map(([name, value]) => `${name} = ${value}\n`)
  .join('')}${users && `\n[users]\n${users}`}`;
};

/** The server sees only the pooler's connection, so the pooler holds each client to its user's limits. */
export const rulesText = (users: readonly Limits[]): string =>
  [
    'host all all 127.0.0.1/32 scram-sha-256',
    ...users.flatMap(({ name, allow = ['0.0.0.0/0'], require_tls }) => {
      const user = `all "${name.replaceAll('"', '""')}"`;
      return [
        ...allow.map((network) => `${require_tls ? 'hostssl' : 'host'} ${user} ${network} scram-sha-256`),
        `host ${user} 0.0.0.0/0 reject`,
      ];
    }),
    'host all all 0.0.0.0/0 scram-sha-256\n',
  ].join('\n');

/** With a verifier it could log in only to a server that has the same salt, and so not after a cutover. */
export const usersText = (logins: readonly Credential[]): Text =>
  logins.flatMap(({ username, password }) => [
    '"',
    ...encodeAll([username], 'userlist'),
    '" "',
    ...encodeAll([password], 'userlist'),
    '"\n',
  ]);

/** It names the address, because a new one takes a restart. */
export const unitText = (input: Pooled): string => `[Unit]
Description=PgBouncer at ${bindOf(input.options)}:${input.pooler.port}, which pools connections to the primary
After=network.target ${unitPlaces(input.service).unitName}
StartLimitIntervalSec=0

[Service]
Type=notify
User=haproxy
Group=${group}
RuntimeDirectory=${poolerPlacesOf(input).runtime.replace('/run/', '')}
RuntimeDirectoryMode=0700
ExecStart=${program} ${poolerPlacesOf(input).files.config}
ExecReload=/bin/sh -c 'kill -HUP $MAINPID'
# Open transactions may end first.
KillSignal=SIGINT
TimeoutStopSec=10
Restart=always
RestartSec=1
LimitNOFILE=65536
NoNewPrivileges=true
CapabilityBoundingSet=
ProtectSystem=strict
ProtectHome=true
${denyMetadata}
${sandbox}
[Install]
WantedBy=multi-user.target
`;
