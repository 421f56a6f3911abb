/** The settings and SQL for MySQL 8.0.26 and later, 8.4 and 9.x, using only names that all of them know. */

import { dirname } from 'node:path';
import type { Row } from '../../../host/sql/port.ts';
import { countSet, formatSet, parseGtidSet, subtractSets } from '../../../lib/gtid-set.ts';
import { encodeSecret, encodeText, type Text } from '../../../model/secret.ts';
import { sandbox } from '../../common/sandbox.ts';
import type { ReplicationState, SourceLogs } from '../observed.ts';
import { leadVariable } from '../source/statements.ts';
import { common, pair, readLink, readShared } from './common.ts';
import type { AccountPurpose, Dialect, ServerBase, SettingsInput } from './dialect.ts';
import { fencingSql } from './fencing.ts';
import { mysqlReceived } from './received.ts';
import { column, flag, isRelayUnopened, nonSystemAccounts, number, text } from './rows.ts';
import { tlsColumns, tlsOptions } from './tls.ts';

/**
 * A complete unit in /etc, because MySQL's package has none, or one that would start on any data. It restarts a crashed
 * server, which comes up read-only.
 */
const mysqlUnit: Dialect['unitText'] = ({ options, markerPath }) => {
  const runtime = /^\/run\/([\w.@-]+)\/[^/]+$/.exec(options.socket)?.[1];
  return `# Written by hostkeel.
[Unit]
Description=MySQL server
After=network.target
# No server starts on data that is not known to be this cluster's, whoever asks for it.
ConditionPathExists=${markerPath}
RequiresMountsFor=${options.datadir}

[Service]
Type=notify
User=mysql
Group=mysql
ExecStart=/usr/sbin/mysqld --defaults-extra-file=/etc/mysql/hostkeel.cnf
Restart=on-failure
RestartSec=1
TimeoutSec=0
LimitNOFILE=65535
# A drop-in may give it these (AmbientCapabilities=): for memory that is never swapped, and for threads with priorities.
CapabilityBoundingSet=CAP_IPC_LOCK CAP_SYS_NICE
NoNewPrivileges=true
# Settings name folders for logs, undo and temporary tables wherever they lie: so not strict, and no /tmp of its own.
ProtectSystem=full
ProtectHome=true
${sandbox}PrivateTmp=false
${runtime === undefined ? '' : `RuntimeDirectory=${runtime}\nRuntimeDirectoryMode=0755\n`}
[Install]
WantedBy=multi-user.target
`;
};

const semiSyncPlugins = ['plugin_load_add', 'semisync_source.so;semisync_replica.so'] as const;

const nextStart: Dialect['nextStart'] = [
  // The relay log may hold the only other copy of an acknowledged commit.
  ['relay_log_recovery', 'OFF'],
  // The record, not this host's option, decides whether the server acknowledges.
  semiSyncPlugins,
];

const settings = (input: SettingsInput): readonly (readonly [string, string])[] => [
  ...common(input),
  ['super_read_only', 'ON'],
  ['gtid_mode', 'ON'],
  ['enforce_gtid_consistency', 'ON'],
  ['log_replica_updates', 'ON'],
  ['replica_net_timeout', '4'],
  // Images and other option files may turn this on; replication would then stay stopped after each start.
  ['skip_replica_start', 'OFF'],
  // The option is deprecated since 8.0.34: `loose_` lets a release start that has dropped it.
  ['loose_binlog_format', 'ROW'],
  // The X protocol would be another listener, which the agent does not manage.
  ['loose_mysqlx', 'OFF'],
  // The package's default directory need not exist; without one the server refuses to start.
  ['secure_file_priv', 'NULL'],
  ...(input.options.durability === 'lossless' ? [semiSyncPlugins] : []),
  ...(input.options.durability === 'semi-sync'
    ? ([
        semiSyncPlugins,
        ['loose_rpl_semi_sync_replica_enabled', 'ON'],
        ['loose_rpl_semi_sync_source_wait_point', 'AFTER_SYNC'],
      ] as const)
    : []),
];

const questions: readonly Text[] = [
  [
    'SELECT @@version AS version, @@global.server_id AS server_id,',
    ' @@global.read_only AS read_only, @@global.super_read_only AS super_read_only,',
    ' @@global.skip_networking AS skip_networking, @@global.gtid_executed AS executed,',
    ' @@global.binlog_expire_logs_seconds AS log_expiry, @@global.log_bin_basename AS log_base,',
    ' @@global.max_binlog_size AS max_log,',
    ` @@global.${leadVariable.mysql} AS applier_init,`,
    tlsColumns,
    " (SELECT COUNT(*) FROM information_schema.plugins WHERE plugin_name = 'clone' AND plugin_status = 'ACTIVE') AS clones",
  ],
  [
    'SELECT grantee FROM information_schema.user_privileges',
    " WHERE privilege_type IN ('SUPER', 'CONNECTION_ADMIN', 'SYSTEM_VARIABLES_ADMIN')",
  ],
  ['SELECT variable_name AS name FROM performance_schema.persisted_variables'],
  [
    'SELECT variable_name AS name, variable_value AS value FROM performance_schema.global_variables',
    " WHERE variable_name = 'rpl_semi_sync_source_enabled'",
  ],
  ["SELECT variable_value AS uptime FROM performance_schema.global_status WHERE variable_name = 'Uptime'"],
];

const readServer = (answers: readonly (readonly Row[])[]): ServerBase => {
  const row = answers[0]?.[0];
  const shared = readShared(row);
  return {
    ...shared,
    readOnly: flag(row, 'read_only'),
    superReadOnly: flag(row, 'super_read_only'),
    blank: shared.executed === '',
    clones: flag(row, 'clones'),
    semiSyncSource: flag(answers[3]?.[0], 'value'),
    ...(answers[3]?.[0] === undefined ? { lacksSemiSync: true as const } : {}),
    persisted: column(answers[2], 'name'),
    bypass: nonSystemAccounts(
      column(answers[1], 'GRANTEE').concat(column(answers[1], 'grantee')).filter(Boolean),
    ),
    uptimeSeconds: number(answers[4]?.[0], 'uptime'),
  };
};

/** What MySQL's reader of logs says of a file that is missing, empty or cut short. */
const unreadable =
  /end of the file|corrupted data|truncated in the middle|invalid (format description )?event|crc check|could not (open|find)\b.* log|reading the header|bad magic/i;

/** 13121 is a relay log's read failure. 13117 is any fatal error of the applier, among them one in the log that it starts with. */
const isRelayDamaged = (row: Row): boolean => {
  const code = number(row, 'Last_SQL_Errno');
  if (code === 13_121 || isRelayUnopened('Replica', row)) return true;
  return code === 13_117 && unreadable.test(text(row, 'Last_SQL_Error'));
};

const readReplication: Dialect['readReplication'] = (rows) => {
  const row = rows[0];
  if (row === undefined) return undefined;
  return {
    ...readLink(row, 'Source', 'Replica'),
    received: mysqlReceived(row),
    retrieved: text(row, 'Retrieved_Gtid_Set').replaceAll(/\s/g, ''),
    ...(isRelayDamaged(row) ? { relayDamaged: true as const } : {}),
    // By default the replica gives up after ten tries from 8.4 on, and after a day in earlier versions.
    persistent: number(row, 'Connect_Retry') <= 1 && number(row, 'Source_Retry_Count') >= 86_400,
  };
};

/** gtid_purged lists the transactions that were executed but are in no binary log. */
const readLogs = (rows: readonly Row[]): SourceLogs | undefined => {
  const purged = rows[0]?.['purged'];
  return typeof purged !== 'string' ? undefined : purged.trim() === '' ? 'whole' : 'cut';
};

const applyReceived = ({ io, sql }: ReplicationState): readonly Text[] => [
  ...(io === 'stopped' ? [] : [['STOP REPLICA IO_THREAD']]),
  ...(sql === 'stopped' ? [['START REPLICA SQL_THREAD']] : []),
];

const replicateFrom: Dialect['replicateFrom'] = ({ address, port, credential, tls }) => [
  [
    `CHANGE REPLICATION SOURCE TO SOURCE_HOST='${encodeText(address, 'sql')}', SOURCE_PORT=${port}, `,
    `SOURCE_USER='${encodeText(credential.username, 'sql')}', SOURCE_PASSWORD='`,
    encodeSecret(credential.password, 'sql'),
    // caching_sha2_password sends the password only over TLS, or encrypted with the source's key.
    `', SOURCE_CONNECT_RETRY=1, SOURCE_RETRY_COUNT=4294967295, SOURCE_AUTO_POSITION=1, SOURCE_SSL=1, GET_SOURCE_PUBLIC_KEY=1${tlsOptions('SOURCE', tls)}`,
  ],
  ['START REPLICA'],
];

const login: Dialect['login'] = ({ username, password }, tls) => [
  [
    `CHANGE REPLICATION SOURCE TO SOURCE_USER='${encodeText(username, 'sql')}', SOURCE_PASSWORD='`,
    encodeSecret(password, 'sql'),
    `', SOURCE_SSL=1, GET_SOURCE_PUBLIC_KEY=1${tlsOptions('SOURCE', tls)}`,
  ],
];

const grants: { readonly [purpose in AccountPurpose]: readonly { on: string; what: string }[] } = {
  orchestrator: [
    {
      on: '*.*',
      what:
        'RELOAD, PROCESS, REPLICATION SLAVE, REPLICATION CLIENT, REPLICATION_SLAVE_ADMIN, ' +
        'CONNECTION_ADMIN, SESSION_VARIABLES_ADMIN',
    },
    { on: 'mysql.slave_master_info', what: 'SELECT' },
    { on: 'hostkeel.*', what: 'SELECT' },
  ],
  replication: [
    // New members also clone the data with this login.
    { on: '*.*', what: 'REPLICATION SLAVE, BACKUP_ADMIN' },
  ],
  monitor: [
    { on: '*.*', what: 'REPLICATION CLIENT' },
    { on: 'hostkeel.*', what: 'SELECT' },
  ],
};

export const mysql: Dialect = {
  name: 'mysql',
  binary: '/usr/sbin/mysqld',
  // Percona's comes last: its repository may be there for Orchestrator alone, and a new member must get what the others have.
  packages: [
    'mysql-server-core',
    'mysql-server-core-8.0',
    'mysql-server',
    'mysql-community-server',
    'percona-server-server',
  ],
  unit: 'mysql.service',
  configPath: '/etc/mysql/hostkeel.cnf',
  config: (lines) => ['[mysqld]', ...lines, ''].join('\n'),
  unitPath: '/etc/systemd/system/mysql.service',
  unitText: mysqlUnit,
  closed: {
    options: ['--read-only=ON', '--super-read-only=ON'],
    // A value from SET PERSIST overrides the command line. This statement runs after it is applied.
    sql: 'SET GLOBAL super_read_only = ON;\n',
  },
  // New members clone the data with it. If it is missing, the server warns and starts, but loads no plugin named later.
  lastSettings: ['plugin_load_add = mysql_clone.so'],
  settings,
  nextStart,
  initialise: (dataDirectory, sqlFile) => [
    '/usr/sbin/mysqld',
    '--no-defaults',
    '--initialize-insecure',
    `--datadir=${dataDirectory}`,
    `--init-file=${sqlFile}`,
    `--tmpdir=${dirname(dataDirectory)}`,
  ],
  // root has no password to steal: only the system's root can log in, over the socket. `insecure` applies only until this
  // has run, and the server does not listen meanwhile.
  initialSql: [
    "INSTALL PLUGIN auth_socket SONAME 'auth_socket.so';",
    "ALTER USER 'root'@'localhost' IDENTIFIED WITH auth_socket;",
    '',
  ].join('\n'),
  ownFiles: (server) => [{ name: 'auto.cnf', content: `[auto]\nserver-uuid=${server}\n` }],
  questions,
  readServer,
  replicationQuery: ['SHOW REPLICA STATUS'],
  readReplication,
  logsQuery: ['SELECT @@global.gtid_purged AS purged'],
  readLogs,
  // In offline_mode a writable server would still refuse its clients.
  makeWritable: [
    ['SET GLOBAL offline_mode = 0'],
    ['SET GLOBAL super_read_only = 0'],
    ['SET GLOBAL read_only = 0'],
  ],
  closing: fencingSql.mysql,
  forget: (variables) => variables.map((name) => [`RESET PERSIST IF EXISTS \`${name}\``]),
  replicateFrom,
  resumeAfterLog: [],
  login,
  baseline: () => [["SET GLOBAL gtid_purged = CONCAT(@@global.server_uuid, ':1')"]],
  delayBy: (seconds) => [`CHANGE REPLICATION SOURCE TO SOURCE_DELAY=${seconds}`],
  startReplication: [['START REPLICA']],
  stopReplication: [['STOP REPLICA']],
  resetReplication: [['STOP REPLICA'], ['RESET REPLICA ALL']],
  applyReceived,
  grants: (purpose) => grants[purpose],
  errant: (own, primaryGtids) =>
    pair(parseGtidSet, own, primaryGtids, (a, b) => {
      const rest = subtractSets(a, b);
      return rest.size === 0 ? [] : formatSet(rest).split(',');
    }),
  nameErrant: (gtid) => gtid,
  madeBy: (gtid, server) => gtid.startsWith(`${server}:`),
  behind: (own, primaryGtids) =>
    pair(parseGtidSet, own, primaryGtids, (a, b) => countSet(subtractSets(b, a))),
};
