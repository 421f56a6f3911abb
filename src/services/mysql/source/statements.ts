/** The SQL of a standby cluster in both dialects (the standby rule in docs/internals/protocol.md). Pure. */
import { sha256 } from '../../../lib/sha256.ts';
import { type Credential, encodeSecret, type Text } from '../../../model/secret.ts';
import { quote } from '../dialect/conditional.ts';
import type { DialectName } from '../observed.ts';

export const standbyPrefix = 'standby_';

/** The name is this cluster's own, because the tables of its source arrive too. */
export const standbyTable = ({ cluster, incarnation }: { cluster: string; incarnation: string }): string =>
  `${standbyPrefix}${sha256(`${cluster}/${incarnation}`).slice(0, 16)}`;

/** Exists if the agent's accounts are the standby's own. Neither table has rows: reading them could wait for a cutover. */
export const accountsTable = (standby: string): string => `${standby}_accounts`;

export const createStandbyTable = (table: string): string =>
  `CREATE TABLE IF NOT EXISTS hostkeel.${table} (one TINYINT NOT NULL PRIMARY KEY) ENGINE=InnoDB`;

/** A standby's primary has `leadValue` in this variable, where another primary has read_only off. A restart clears it. */
export const leadVariable = { mariadb: 'init_slave', mysql: 'init_replica' } as const;
export const leadValue = 'SET @hostkeel_standby_primary = 1';

export const setLead = (dialect: DialectName, on: boolean): string =>
  `SET GLOBAL ${leadVariable[dialect]} = '${on ? leadValue : ''}'`;

export const isLeading = (dialect: DialectName): string =>
  `@@global.${leadVariable[dialect]} = '${leadValue}'`;

export const hasTable = (table: string): string =>
  `EXISTS (SELECT 1 FROM information_schema.tables WHERE table_schema = 'hostkeel' AND table_name = '${table}')`;

export const executedVariable = (dialect: DialectName): string =>
  `@@global.${dialect === 'mariadb' ? 'gtid_binlog_state' : 'gtid_executed'}`;

/** MySQL breaks the line after each UUID's transactions. */
export const hasExactly = (dialect: DialectName, executed: string): string =>
  `REPLACE(${executedVariable(dialect)}, '\\n', '') = ${quote(executed)}`;

export const texts = (...statements: readonly string[]): readonly Text[] => statements.map((one) => [one]);

/** Fails unless the condition holds. MySQL has no conditional SIGNAL outside of stored programs. */
export const ensure = (condition: string, otherwise: string): readonly Text[] =>
  texts(`SET @verdict = IF(${condition}, '', ${quote(otherwise)})`, 'SET SESSION sql_mode = @verdict');

/** Keeps the cycle and the roles' loop apart until the connection ends. A statement that its caller has given up still holds the lock. */
export const exclusively = (condition: string): readonly Text[] => [
  ...texts("SET SESSION sql_mode = '', autocommit = 1, lock_wait_timeout = 5"),
  ...ensure("GET_LOCK('hostkeel.standby', 5)", 'another change of the standby is running'),
  ...ensure(condition, 'the role of this server has just changed'),
];

export const setReadOnly = (dialect: DialectName): string =>
  `SET GLOBAL ${dialect === 'mysql' ? 'super_read_only' : 'read_only'} = 1`;

export const letRootWrite = (dialect: DialectName): readonly Text[] =>
  dialect === 'mysql' ? texts('SET GLOBAL super_read_only = 0') : [];

/** Changes a read-only server without a transaction. */
export const unlogged = (dialect: DialectName, statements: readonly Text[]): readonly Text[] => [
  ...texts('SET SESSION sql_log_bin = 0'),
  ...letRootWrite(dialect),
  ...statements,
  [setReadOnly(dialect)],
];

export const channel = 'hostkeel_source';

export const onLink = (dialect: DialectName, verb: string, rest = ''): string =>
  dialect === 'mariadb'
    ? `${verb} SLAVE '${channel}' ${rest}`
    : `${verb} REPLICA ${rest} FOR CHANNEL '${channel}'`;

export const removeLink = (dialect: DialectName): readonly Text[] =>
  texts(onLink(dialect, 'STOP'), onLink(dialect, 'RESET', 'ALL'));

/** Neither server can remove a channel only if it exists. So this creates one, which fails if the channel is there and receives. */
export const removeUnseenLink = (dialect: DialectName): readonly Text[] => [
  dialect === 'mariadb'
    ? [`CHANGE MASTER '${channel}' TO MASTER_HOST='none'`]
    : [`CHANGE REPLICATION SOURCE TO SOURCE_HOST='none' FOR CHANNEL '${channel}'`],
  ...removeLink(dialect),
];

/** MySQL keeps this login in memory only, so it is in no copy or backup. */
export const startLink = (dialect: DialectName, { username, password }: Credential): Text =>
  dialect === 'mariadb'
    ? [onLink(dialect, 'START')]
    : [
        `START REPLICA USER=${quote(username)} PASSWORD='`,
        encodeSecret(password, 'sql'),
        `' FOR CHANNEL '${channel}'`,
      ];

interface LinkTarget {
  readonly host: string;
  readonly port: number;
  readonly offersTls: boolean;
  readonly authority?: string | undefined;
}

export const createLink = (
  dialect: DialectName,
  { host, port, offersTls, authority }: LinkTarget,
  { username, password }: Credential,
): readonly Text[] => {
  const options = (word: string): string =>
    [
      `HOST=${quote(host)}`,
      `PORT=${port}`,
      'CONNECT_RETRY=1',
      `SSL=${offersTls || authority !== undefined ? 1 : 0}`,
      `SSL_CA=${quote(authority ?? '')}`,
      `SSL_VERIFY_SERVER_CERT=${authority === undefined ? 0 : 1}`,
    ]
      .map((option) => `${word}_${option}`)
      .join(', ');
  if (dialect === 'mysql')
    return texts(
      `CHANGE REPLICATION SOURCE TO ${options('SOURCE')}, SOURCE_RETRY_COUNT=4294967295, SOURCE_AUTO_POSITION=1,
        GET_SOURCE_PUBLIC_KEY=1 FOR CHANNEL '${channel}'`,
      // RDS writes to tables of its own. MySQL keeps the GTID of a filtered transaction; MariaDB gets those tables instead.
      `CHANGE REPLICATION FILTER REPLICATE_WILD_IGNORE_TABLE = ('mysql.rds%') FOR CHANNEL '${channel}'`,
    );
  return [
    // A demoted cluster continues after its own last transaction.
    ...texts('SET @position = @@global.gtid_current_pos', 'SET GLOBAL gtid_slave_pos = @position'),
    [
      `CHANGE MASTER '${channel}' TO ${options('MASTER')}, MASTER_USE_GTID=slave_pos, `,
      `MASTER_USER=${quote(username)}, MASTER_PASSWORD='`,
      encodeSecret(password, 'sql'),
      "'",
    ],
  ];
};
