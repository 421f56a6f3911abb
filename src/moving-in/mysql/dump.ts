/**
 * Copies the source into a private server as of one GTID position: definitions by the server's dump tool, and rows from a snapshot.
 * It needs neither SUPER nor RELOAD.
 */
import { Readable } from 'node:stream';
import { serverKinds } from '../../backup/mysql/full/kinds.ts';
import { definitionDifferences } from '../../backup/mysql/table/compare.ts';
import { quoted, readingStart, sessionStart, sqlName } from '../../backup/mysql/table/definition.ts';
import { createStatement, definitionOf } from '../../backup/mysql/table/exact-definition.ts';
import { consume, produce } from '../../host/processes/stream.ts';
import { reveal } from '../../host/reveal.ts';
import { withSession } from '../../host/sql/mysql2.ts';
import type { Session } from '../../host/sql/port.ts';
import { OperatorError } from '../../model/errors.ts';
import { quote } from '../../services/mysql/dialect/conditional.ts';
import { column, text } from '../../services/mysql/dialect/rows.ts';
import { executedIn, executedQuery } from '../../services/mysql/source/observe.ts';
import { withoutStraySemicolons, withoutUnlistedDefaults } from './bodies.ts';
import { databasesOn, type Table, tablesOn } from './catalog.ts';
import { lockOutWriters } from './lock.ts';
import type { Reached } from './open.ts';
import { copyRows } from './rows.ts';

export interface Dump extends Reached {
  /** A file with the authorities of `endpoint`. */
  readonly authority: string | undefined;
  /** The private server's. */
  readonly socket: string;
  readonly signal: AbortSignal;
}

const common = ['--max-allowed-packet=1G', '--default-character-set=utf8mb4'];

const tlsOptions = ({ server, authority }: Dump): readonly string[] => {
  const isMysql = server.dialect === 'mysql';
  if (authority !== undefined)
    return [`--ssl-ca=${authority}`, isMysql ? '--ssl-mode=VERIFY_IDENTITY' : '--ssl-verify-server-cert'];
  return isMysql
    ? ['--get-server-public-key']
    : ['--skip-ssl-verify-server-cert', server.offersTls ? '--ssl' : '--skip-ssl'];
};

const transfer = async (dump: Dump, what: readonly string[]): Promise<void> => {
  const { server, endpoint, socket, signal } = dump;
  const { clients } = serverKinds[server.dialect];
  const { host, port, credential } = endpoint;
  const from = ['--protocol=tcp', `--host=${host}`, `--port=${port}`, `--user=${credential.username}`];
  const how = ['--single-transaction', '--hex-blob', '--no-tablespaces', '--skip-add-locks'];
  const env = { MYSQL_PWD: reveal([credential.password]) };
  const rows = produce([...clients.dump, ...common, ...from, ...tlsOptions(dump), ...how, ...what], {
    signal,
    env,
  });
  // In binary mode the client runs none of its own commands, such as \!, whatever the dump has.
  const into = ['--binary-mode', '--comments', '--user=root', `--socket=${socket}`, '--database=mysql'];
  const load = [...clients.load, ...common, ...into, `--init-command=${sessionStart}`];
  await consume(load, Readable.from(withoutUnlistedDefaults(withoutStraySemicolons(rows.output))), {
    signal,
  }).finally(rows.end);
};

const systemTables = async ({ ask }: Session, prefix: string): Promise<readonly string[]> =>
  column(
    await ask("SELECT table_name AS name FROM information_schema.tables WHERE table_schema = 'mysql'"),
    'name',
  ).filter((name) => name.startsWith(prefix));

export const loadTimeZones = async (dump: Dump, source: Session): Promise<void> => {
  const how = ['--no-create-info', '--skip-triggers', '--skip-disable-keys'];
  await transfer(dump, [...how, '--', 'mysql', ...(await systemTables(source, 'time_zone'))]);
};

const noPosition = (why: string) =>
  new OperatorError(
    'tempfail',
    `the dump has no GTID position: ${why}`,
    'no action needed: the agent tries again',
  );

const snapshot = 'START TRANSACTION WITH CONSISTENT SNAPSHOT';

/** MariaDB knows the position of a snapshot. */
const mariadbSnapshot = async ({ ask }: Session): Promise<string> => {
  const [file, offset] = await ask(snapshot, "SHOW SESSION STATUS LIKE 'binlog\\_snapshot\\_%'");
  const place = `${quote(text(file, 'Value'))}, ${Number(offset?.['Value'])}`;
  const position = executedIn(await ask(`SELECT BINLOG_GTID_POS(${place}) AS executed`));
  if (position === '') throw noPosition(`the source knows none at ${place}`);
  return position;
};

/** MySQL does not, so its tables are locked while the snapshot begins. The source ends the lock after 10 s by itself. */
const mysqlSnapshot = (source: Session, { endpoint, signal }: Dump): Promise<string> =>
  withSession(endpoint, signal, async (lock) => {
    const tables = await tablesOn(source);
    await lock.ask('SET SESSION lock_wait_timeout = 2, wait_timeout = 10');
    await lockOutWriters(lock, tables);
    const position = executedIn(await lock.ask(executedQuery('mysql')));
    await source.ask(snapshot);
    if (executedIn(await lock.ask(executedQuery('mysql'))) === position) return position;
    throw noPosition('the source committed while its tables were locked');
  });

/** Makes a table again that the dump tool has printed inexactly. */
const mendDefinition = async (
  { server }: Dump,
  source: Session,
  target: Session,
  table: Table,
): Promise<void> => {
  const exact = await definitionOf(source.ask, table, server.dialect);
  if (definitionDifferences(exact, await definitionOf(target.ask, table, server.dialect)).length > 0)
    await target.ask(
      `USE ${quoted(table.schema)}`,
      `DROP TABLE ${sqlName(table)}`,
      createStatement(exact, table),
    );
};

/** The source must not end the session while the private server is busy, which may take hours. */
const patience = `SET SESSION wait_timeout = 604800, net_write_timeout = 86400
  /*M! , idle_transaction_timeout = 0, idle_readonly_transaction_timeout = 0 */`;

/** Generated columns are computed again, and may depend on the zone. In one with summer time, an hour would be ambiguous. */
const fixedZoneOn = async ({ ask }: Session): Promise<string> => {
  const zone = text((await ask('SELECT @@global.time_zone AS zone'))[0], 'zone');
  return /^[+-]\d\d:\d\d$/.test(zone) ? zone : '+00:00';
};

const loadTables = async (dump: Dump, source: Session, target: Session, onBytes: (bytes: number) => void) => {
  const zone = `time_zone = '${await fixedZoneOn(source)}'`;
  await target.ask(sessionStart);
  for (const table of await tablesOn(source)) {
    await source.ask('SAVEPOINT unlocked');
    await target.ask("SET SESSION sql_mode = '', time_zone = '+00:00'");
    await mendDefinition(dump, source, target, table);
    await source.ask(`SET SESSION character_set_results = binary, ${zone}`);
    await target.ask(
      `SET SESSION sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', ${zone} /*M! , check_constraint_checks = 0 */`,
    );
    await copyRows({ source, target, onBytes }, table, table.isVersioned);
    // This ends the table's metadata lock.
    await source.ask(
      'ROLLBACK TO SAVEPOINT unlocked',
      "SET SESSION character_set_results = utf8mb4, time_zone = '+00:00'",
    );
  }
};

/** Returns the position of the loaded data. Counters are read after the snapshot has begun, so none is behind it. */
export const loadDump = (dump: Dump, onBytes: (bytes: number) => void): Promise<string> =>
  withSession(dump.endpoint, dump.signal, async (source) => {
    const isMariadb = dump.server.dialect === 'mariadb';
    await source.ask(readingStart, patience, 'SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ');
    // Replicated statements may name one of RDS's tables.
    const rds = isMariadb ? await systemTables(source, 'rds_') : [];
    if (rds.length > 0) await transfer(dump, ['--skip-triggers', '--', 'mysql', ...rds]);
    const position = await (isMariadb ? mariadbSnapshot(source) : mysqlSnapshot(source, dump));
    const all = ['--no-data', '--databases', '--', ...(await databasesOn(source))];
    await transfer(dump, ['--skip-triggers', '--routines', '--events', ...all]);
    await withSession({ socket: dump.socket }, dump.signal, (target) =>
      loadTables(dump, source, target, onBytes),
    );
    await transfer(dump, ['--no-create-db', '--no-create-info', ...all]);
    return position;
  });
