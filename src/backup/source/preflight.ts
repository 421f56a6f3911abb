/** Refuses a source that could not be followed, before its data is read. */
import type { Session } from '../../host/sql/port.ts';
import { isBefore } from '../../lib/version.ts';
import { OperatorError } from '../../model/errors.ts';
import { docPage } from '../../model/remedies.ts';
import { qualified, quoteName, type SourceServer, text } from '../../services/standby.ts';
import type { DialectName } from '../full/manifest.ts';
import { accountsOn, databasesOn, tablesOn } from './catalog.ts';

/** This cluster's server, and the user names of the agent's accounts. */
export interface Receiver {
  readonly dialect: DialectName;
  readonly version: string;
  readonly nameCase: string;
  readonly users: readonly string[];
}

/** Without one of these, a dump silently leaves objects out. */
const privileges = ['SELECT', 'SHOW VIEW', 'TRIGGER', 'EVENT', 'LOCK TABLES', 'REPLICATION SLAVE'];

const missingPrivileges = async ({ ask }: Session): Promise<readonly string[]> => {
  const held = (await ask('SHOW GRANTS')).flatMap(
    (row) => /^GRANT ([A-Z_, ]+) ON \*\.\* /.exec(String(Object.values(row)[0]))?.[1]?.split(', ') ?? [],
  );
  return held.includes('ALL PRIVILEGES') ? [] : privileges.filter((one) => !held.includes(one));
};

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
  const missing = await missingPrivileges(source);
  if (missing.length > 0) return [`grant its account ${missing.join(', ')} ON *.*`];
  const variables = await source.ask('SHOW GLOBAL VARIABLES');
  const value = (name: string): string =>
    text(
      variables.find((row) => row['Variable_name'] === name),
      'Value',
    );
  const [retention] = await source
    .ask("SELECT value AS hours FROM mysql.rds_configuration WHERE name = 'binlog retention hours'")
    .catch(() => []);
  const databases = await databasesOn(source);
  const unsafe = (await tablesOn(source)).filter(({ engine }) => engine !== 'InnoDB').map(qualified);
  const names = databases.includes('hostkeel')
    ? []
    : (await accountsOn(source, own.dialect)).map(({ name }) => name);
  const taken = own.users.filter((user) => names.includes(`${quoteName(user)}@\`%\``));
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
    [taken.length > 0, `it has the accounts ${taken.join(', ')}: give this cluster's keys other usernames`],
  ];
  return rules.flatMap(([isBroken, problem]) => (isBroken ? [problem] : []));
};

export const refuseUnfit = async (source: Session, server: SourceServer, own: Receiver): Promise<void> => {
  const problems = await problemsOf(source, server, own);
  if (problems.length === 0) return;
  throw new OperatorError(
    'refused',
    `${server.host} cannot be the source: ${problems.join('; ')}`,
    `see ${docPage('source')}`,
  );
};
