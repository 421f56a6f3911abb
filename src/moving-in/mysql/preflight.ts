/** Refuses a source that could not be followed, before its data is read. */
import type { DialectName } from '../../backup/mysql/full/manifest.ts';
import { sqlName } from '../../backup/mysql/table/definition.ts';
import type { Session } from '../../host/sql/port.ts';
import { isBefore } from '../../lib/version.ts';
import { OperatorError } from '../../model/errors.ts';
import { docPage } from '../../model/remedies.ts';
import { column } from '../../services/mysql/dialect/rows.ts';
import type { SourceServer } from '../../services/mysql/source/observed.ts';
import { accountsOn, databasesOn, objectsOn, tablesOn } from './catalog.ts';
import { variablesOn } from './variables.ts';

/** This cluster's server, and the user names of the agent's accounts. */
export interface Receiver {
  readonly dialect: DialectName;
  readonly version: string;
  readonly nameCase: string;
  readonly users: readonly string[];
}

/** Without one of these, a dump silently leaves objects out. */
const privileges = ['SELECT', 'SHOW VIEW', 'TRIGGER', 'EVENT', 'LOCK TABLES', 'REPLICATION SLAVE'];

export const missingPrivileges = async (
  { ask }: Session,
  needed: readonly string[],
): Promise<readonly string[]> => {
  const held = (await ask('SHOW GRANTS')).flatMap(
    (row) => /^GRANT ([A-Z_, ]+) ON \*\.\* /.exec(String(Object.values(row)[0]))?.[1]?.split(', ') ?? [],
  );
  return held.includes('ALL PRIVILEGES') ? [] : needed.filter((one) => !held.includes(one));
};

/** A server takes the account with the most specific host, even an anonymous one. The agent's have `%`. */
const shadowing = async (source: Session, { dialect, users }: Receiver) =>
  (await accountsOn(source, dialect)).filter(
    ({ user, host, isRole }) =>
      !isRole && host !== 'localhost' && (users.includes(user) || (user === '' && host !== '%')),
  );

/** The dump tools stop at a view whose table, column, function or definer is gone. */
const staleViews = async (source: Session): Promise<readonly string[]> => {
  const stale: string[] = [];
  for (const { name } of (await objectsOn(source)).filter(({ type }) => type === 'view'))
    await source.ask(`SHOW COLUMNS FROM ${name}`).catch(() => stale.push(name));
  return stale;
};

const transactionHistories = `SELECT CONCAT(table_schema, '.', table_name) AS name FROM information_schema.columns
  WHERE generation_expression = 'ROW START' AND data_type = 'bigint'`;

const problemsOf = async (
  source: Session,
  server: SourceServer,
  own: Receiver,
): Promise<readonly string[]> => {
  const [major = 0, minor = 0] = server.version.split('.').map(Number);
  if (server.dialect !== own.dialect)
    return [
      `it runs ${server.version}, whose GTIDs ${own.dialect} cannot follow: set dialect: ${server.dialect}`,
    ];
  const missing = await missingPrivileges(source, privileges);
  if (missing.length > 0) return [`grant its account ${missing.join(', ')} ON *.*`];
  const variables = await variablesOn(source);
  const value = (name: string): string => variables.get(name) ?? '';
  const [retention] = await source
    .ask("SELECT value AS hours FROM mysql.rds_configuration WHERE name = 'binlog retention hours'")
    .catch(() => []);
  const databases = await databasesOn(source);
  const unsafe = (await tablesOn(source)).filter(({ engine }) => engine !== 'InnoDB').map(sqlName);
  const taken = databases.includes('hostkeel') ? [] : await shadowing(source, own);
  const stale = await staleViews(source);
  const byTransaction = own.dialect === 'mariadb' ? await source.ask(transactionHistories) : [];
  const nameCase = value('lower_case_table_names');
  const rules: readonly (readonly [isBroken: boolean, problem: string])[] = [
    [
      isBefore(own.version, major, minor),
      `it runs ${server.version}: install that series or a later one here`,
    ],
    [value('log_bin') !== 'ON', 'turn its binary log on'],
    [!['ROW', ''].includes(value('binlog_format')), 'set its binlog_format to ROW'],
    [own.dialect === 'mysql' && value('gtid_mode') !== 'ON', 'set its gtid_mode to ON'],
    [server.executed === '', 'it has no GTID yet: commit a transaction there'],
    [
      server.upstream !== undefined && (value('log_slave_updates') || value('log_replica_updates')) !== 'ON',
      'it is a replica that does not log what it applies: name its primary',
    ],
    [
      retention?.['hours'] === null,
      "it purges binary logs at once: run there CALL mysql.rds_set_configuration('binlog retention hours', 72)",
    ],
    [
      nameCase !== own.nameCase,
      `set lower_case_table_names: ${nameCase} in this cluster's settings, as it has`,
    ],
    [databases.length === 0, 'it has no database'],
    [
      unsafe.length > 0,
      `convert ${unsafe.slice(0, 5).join(', ')} to InnoDB: no snapshot covers other engines`,
    ],
    [
      byTransaction.length > 0,
      `${column(byTransaction, 'name').join(', ')} is versioned by transaction id, which no other server can continue: version it by time`,
    ],
    [
      stale.length > 0,
      `it has views that cannot be read: correct them, or run there DROP VIEW ${stale.join(', ')}`,
    ],
    ...taken.map(
      ({ name, user }) =>
        [
          true,
          `its account ${name} would lock out the agent: ${user === '' ? 'drop it' : `give this cluster's key with the username ${user} another one`}`,
        ] as const,
    ),
  ];
  return rules.flatMap(([isBroken, problem]) => (isBroken ? [problem] : []));
};

export const refuseUnfit = async (source: Session, server: SourceServer, own: Receiver): Promise<void> => {
  const problems = await problemsOf(source, server, own);
  if (problems.length === 0) return;
  throw new OperatorError(
    'refused',
    `${server.host} cannot be the source: ${problems.join('; ')}`,
    `see ${docPage('mysql/source')}`,
  );
};
