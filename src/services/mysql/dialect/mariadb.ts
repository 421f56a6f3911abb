/** The settings and SQL for MariaDB 10.11 and later. */

import { dirname } from 'node:path';
import type { Row } from '../../../host/sql/port.ts';
import { isBefore } from '../../../lib/version.ts';
import { encodeSecret, encodeText, type Text } from '../../../model/secret.ts';
import { beyond, countBehind, nameBeyond, parseBinlogState } from '../gtid/mariadb-state.ts';
import type { RelayPosition, ReplicationState, SourceLogs } from '../observed.ts';
import { leadVariable } from '../source/statements.ts';
import { common, pair, readLink, readShared } from './common.ts';
import type { AccountPurpose, Dialect, ServerBase, SettingsInput } from './dialect.ts';
import { fencingSql } from './fencing.ts';
import { mariadbReceived, mariadbRelay } from './received.ts';
import { column, flag, isRelayUnopened, nonSystemAccounts, number, reportsReadOnly, text } from './rows.ts';
import { tlsColumns, tlsOptions } from './tls.ts';

const settings = (input: SettingsInput): readonly (readonly [string, string])[] => [
  ...common(input),
  ['gtid_strict_mode', 'ON'],
  ['log_slave_updates', 'ON'],
  ['slave_net_timeout', '4'],
  // Images and other option files may turn this on; replication would then stay stopped after each start.
  ['skip_slave_start', 'OFF'],
  ['binlog_format', 'ROW'],
  // A file system's own directory is no database.
  ['ignore_db_dirs', 'lost+found'],
  ...(input.options.durability === 'semi-sync'
    ? ([
        ['rpl_semi_sync_slave_enabled', 'ON'],
        ['rpl_semi_sync_master_wait_point', 'AFTER_SYNC'],
      ] as const)
    : []),
];

const questions: readonly Text[] = [
  [
    'SELECT @@version AS version, @@global.server_id AS server_id, @@global.read_only AS read_only,',
    ' @@global.skip_networking AS skip_networking, @@global.gtid_binlog_state AS executed,',
    ' @@global.gtid_slave_pos AS slave_pos, @@global.rpl_semi_sync_master_enabled AS semi_sync,',
    ' @@global.binlog_expire_logs_seconds AS log_expiry, @@global.log_bin_basename AS log_base,',
    ' @@global.max_binlog_size AS max_log,',
    ` @@global.${leadVariable.mariadb} AS applier_init,`,
    tlsColumns,
    " uptime, set_ups, stops FROM (SELECT MAX(IF(variable_name = 'UPTIME', variable_value, NULL)) AS uptime,",
    " SUM(variable_name = 'COM_CHANGE_MASTER' AND variable_value <> '0') AS set_ups,",
    " SUM(variable_name IN ('COM_STOP_SLAVE', 'COM_STOP_ALL_SLAVES') AND variable_value <> '0') AS stops",
    ' FROM information_schema.global_status',
    " WHERE variable_name IN ('UPTIME', 'COM_CHANGE_MASTER', 'COM_STOP_SLAVE', 'COM_STOP_ALL_SLAVES')) AS counts",
  ],
  [
    'SELECT grantee, privilege_type AS privilege FROM information_schema.user_privileges',
    " WHERE privilege_type IN ('READ_ONLY ADMIN', 'SUPER')",
  ],
];

/** Before 10.11 the SUPER privilege also bypasses read_only. */
const bypassing = (rows: readonly Row[] = [], version: string): readonly Row[] =>
  rows.filter((row) => text(row, 'privilege') !== 'SUPER' || isBefore(version, 10, 11));

const readServer = (answers: readonly (readonly Row[])[]): ServerBase => {
  const row = answers[0]?.[0];
  const shared = readShared(row);
  return {
    ...shared,
    readOnly: reportsReadOnly(row, 'read_only'),
    blank: shared.executed === '' && text(row, 'slave_pos') === '',
    semiSyncSource: flag(row, 'semi_sync'),
    persisted: [],
    bypass: nonSystemAccounts(column(bypassing(answers[1], text(row, 'version')), 'grantee')),
    uptimeSeconds: number(row, 'uptime'),
  };
};

/**
 * What is wrong with the replication that the server has taken from its files, which it does not sync. If it cannot start the
 * threads, it reports no error. That differs from an operator's stop only by the count of statements.
 */
const faultsAtStart = (
  row: Row,
  server: Row | undefined,
): Pick<ReplicationState, 'relayDamaged' | 'loginStale'> => {
  if (isRelayUnopened('Slave', row)) return { relayDamaged: true };
  if (text(server, 'set_ups') !== '0') return {};
  const isStopped = ['IO', 'SQL'].every((one) => text(row, `Slave_${one}_Running`) === 'No');
  if (text(server, 'stops') === '0' && (isStopped || text(row, 'Using_Gtid') === 'No'))
    return { relayDamaged: true };
  return text(row, 'Slave_IO_Running') === 'Connecting' && number(row, 'Last_IO_Errno') === 1_045
    ? { loginStale: true }
    : {};
};

const readReplication: Dialect['readReplication'] = (rows, answers) => {
  const row = rows[0];
  if (row === undefined) return undefined;
  const relay = mariadbRelay(row);
  return {
    ...readLink(row, 'Master', 'Slave'),
    received: mariadbReceived(row, answers[0]?.[0]),
    retrieved: text(row, 'Gtid_IO_Pos').replaceAll(/\s/g, ''),
    persistent: number(row, 'Connect_Retry') <= 1,
    ...(relay === undefined ? {} : { relay }),
    ...faultsAtStart(row, answers[0]?.[0]),
  };
};

/**
 * With both threads stopped and GTIDs in use, START SLAVE deletes the relay log, even for the applier alone. Switching to
 * file and position keeps it. The source's position is set too; otherwise a restart in between would skip unapplied events.
 */
const keepRelay = ({ file, position, sourceFile, sourcePosition }: RelayPosition): Text => [
  `CHANGE MASTER TO RELAY_LOG_FILE='${encodeText(file, 'sql')}', RELAY_LOG_POS=${position}, `,
  `MASTER_LOG_FILE='${encodeText(sourceFile, 'sql')}', MASTER_LOG_POS=${sourcePosition}, MASTER_USE_GTID=no`,
];

/** One of the first events of the oldest binary log lists the transactions that came before it. */
const readLogs = (rows: readonly Row[]): SourceLogs | undefined => {
  const list = rows.find((row) => text(row, 'Event_type') === 'Gtid_list');
  return list === undefined ? undefined : text(list, 'Info') === '[]' ? 'whole' : 'cut';
};

const applyReceived = ({ io, sql, relay }: ReplicationState): readonly Text[] => {
  // The receiver is stopped first. Otherwise it could stop unseen, and starting the applier would delete the relay log.
  if (io !== 'stopped') return [['STOP SLAVE IO_THREAD']];
  if (sql !== 'stopped') return [];
  return [...(relay === undefined ? [] : [keepRelay(relay)]), ['START SLAVE SQL_THREAD']];
};

/** From 10.10 on, CHANGE MASTER can derive the replica position from what the server wrote itself. */
const knowsDemotion = (version: string): boolean => !isBefore(version, 10, 10);

const replicateFrom: Dialect['replicateFrom'] = ({ address, port, credential, tls }, demoted, version) => [
  ...(demoted && !knowsDemotion(version) ? [['SET GLOBAL gtid_slave_pos = @@global.gtid_current_pos']] : []),
  [
    `CHANGE MASTER TO MASTER_HOST='${encodeText(address, 'sql')}', MASTER_PORT=${port}, `,
    `MASTER_USER='${encodeText(credential.username, 'sql')}', MASTER_PASSWORD='`,
    encodeSecret(credential.password, 'sql'),
    `', MASTER_CONNECT_RETRY=1, MASTER_USE_GTID=slave_pos${tlsOptions('MASTER', tls)}`,
    demoted && knowsDemotion(version) ? ', MASTER_DEMOTE_TO_SLAVE=1' : '',
  ],
  ['START SLAVE'],
];

const login: Dialect['login'] = ({ username, password }, tls) => [
  [
    `CHANGE MASTER TO MASTER_USER='${encodeText(username, 'sql')}', MASTER_PASSWORD='`,
    encodeSecret(password, 'sql'),
    `'${tlsOptions('MASTER', tls)}`,
  ],
];

const grants: { readonly [purpose in AccountPurpose]: readonly { on: string; what: string }[] } = {
  orchestrator: [
    {
      on: '*.*',
      what:
        'RELOAD, PROCESS, REPLICATION SLAVE, BINLOG MONITOR, REPLICA MONITOR, REPLICATION SLAVE ADMIN, ' +
        'REPLICATION MASTER ADMIN, BINLOG ADMIN, CONNECTION ADMIN',
    },
    { on: 'mysql.*', what: 'SELECT' },
    { on: 'hostkeel.*', what: 'SELECT' },
  ],
  replication: [{ on: '*.*', what: 'REPLICATION SLAVE' }],
  monitor: [
    { on: '*.*', what: 'BINLOG MONITOR, REPLICA MONITOR' },
    { on: 'hostkeel.*', what: 'SELECT' },
  ],
};

const unitText: Dialect['unitText'] = ({ options, markerPath }) =>
  `# Written by hostkeel.
[Unit]
# No server starts on data that is not known to be this cluster's, whoever asks for it.
ConditionPathExists=${markerPath}
RequiresMountsFor=${options.datadir}

[Service]
# It boots closed; meanwhile the cluster has no writer.
RestartSec=1
`;

export const mariadb: Dialect = {
  name: 'mariadb',
  binary: '/usr/sbin/mariadbd',
  packages: ['mariadb-server', 'MariaDB-server', 'mariadb1011-server'],
  unit: 'mariadb.service',
  configPath: '/etc/mysql/mariadb.conf.d/zz-hostkeel.cnf',
  config: (lines) =>
    [
      // Keeps the package's installation from creating a database in the data directory before its owner is known.
      '[mariadb-install-db]',
      'srcdir = /nonexistent',
      '',
      '[mariadbd]',
      ...lines,
      '',
    ].join('\n'),
  unitPath: '/etc/systemd/system/mariadb.service.d/hostkeel.conf',
  unitText,
  closed: { options: ['--read-only=ON'], sql: 'SET GLOBAL read_only = ON;\n' },
  lastSettings: [],
  settings,
  nextStart: [],
  initialise: (dataDirectory) => [
    '/usr/bin/mariadb-install-db',
    '--no-defaults',
    '--auth-root-authentication-method=socket',
    '--auth-root-socket-user=root',
    '--cross-bootstrap',
    '--skip-name-resolve',
    '--skip-test-db',
    `--datadir=${dataDirectory}`,
    // Temporary tables are named by process id only, and /tmp is shared.
    `--tmpdir=${dirname(dataDirectory)}`,
  ],
  initialSql: '',
  ownFiles: () => [],
  questions,
  readServer,
  replicationQuery: ['SHOW SLAVE STATUS'],
  readReplication,
  logsQuery: ['SHOW BINLOG EVENTS LIMIT 4'],
  readLogs,
  makeWritable: [['SET GLOBAL read_only = 0']],
  closing: fencingSql.mariadb,
  forget: () => [],
  replicateFrom,
  // A demotion takes only what was logged with the present server_id.
  resumeAfterLog: [['SET @logged = @@global.gtid_binlog_pos'], ['SET GLOBAL gtid_slave_pos = @logged']],
  login,
  // A former replica keeps its position, even if it logged none of those transactions.
  baseline: (serverId) => [
    [`SET @baseline = COALESCE(NULLIF(@@global.gtid_slave_pos, ''), '0-${serverId}-1')`],
    // A separate statement: reading a global variable in this one deadlocks the whole server.
    ['SET GLOBAL gtid_binlog_state = @baseline'],
  ],
  delayBy: (seconds) => [`CHANGE MASTER TO MASTER_DELAY=${seconds}`],
  startReplication: [['START SLAVE']],
  stopReplication: [['STOP SLAVE']],
  resetReplication: [['STOP SLAVE'], ['RESET SLAVE ALL']],
  applyReceived,
  grants: (purpose) => grants[purpose],
  errant: (own, primaryGtids) => pair(parseBinlogState, own, primaryGtids, beyond),
  nameErrant: (gtid, own, primaryGtids) =>
    pair(parseBinlogState, own, primaryGtids, (a, b) => nameBeyond(gtid, a, b)) ?? gtid,
  madeBy: (gtid, _server, serverIds) => serverIds.includes(Number(gtid.split('-')[1])),
  behind: (own, primaryGtids) => pair(parseBinlogState, own, primaryGtids, countBehind),
};
