/** Makes an empty data directory for a standby, and refuses a source whose variables a server on it would not have. */
import { dirname, join } from 'node:path';
import { startScratch } from '../../backup/mysql/servers/mariadb/scratch-server.ts';
import { mysqlPrograms } from '../../backup/mysql/servers/mysql/programs.ts';
import { startMysqlScratch } from '../../backup/mysql/servers/mysql/scratch-server.ts';
import { asOwnerOf, endOf, writeForServer } from '../../backup/mysql/servers/own-server.ts';
import { settingsFile } from '../../backup/mysql/servers/server-settings.ts';
import { readingStart } from '../../backup/mysql/table/definition.ts';
import { runTool } from '../../backup/runner/tool.ts';
import { rm } from '../../host/files/guarded.ts';
import { withSession } from '../../host/sql/mysql2.ts';
import type { Session } from '../../host/sql/port.ts';
import { OperatorError } from '../../model/errors.ts';
import { limitVariables, meaningVariables } from '../../model/mysql-variables.ts';
import { docPage } from '../../model/remedies.ts';
import { runsEvents } from '../../services/mysql/contents/scheduler.ts';
import { quote } from '../../services/mysql/dialect/conditional.ts';
import { isAccepted, settingsToAdd } from '../accept.ts';
import type { Difference } from '../report.ts';
import { type Dump, loadTimeZones } from './dump.ts';
import type { Reached, Sides } from './open.ts';
import { variableDifferences } from './variables.ts';

/** `name=value` for those of the variables that are configured. */
export const configuredAmong = ({ configured }: Sides, names: readonly string[]): readonly string[] =>
  names.flatMap((name) => (configured(name) === undefined ? [] : `${name}=${configured(name)}`));

const layout = ['lower_case_table_names', 'innodb_page_size'];

/** Runs a private server on `data` for `use`, and shuts it down cleanly. */
export const withPrivateServer = async <T>(
  { dialect, sql }: Sides,
  {
    data,
    settings,
    reached,
    signal,
  }: {
    readonly data: string;
    readonly settings: readonly string[];
    readonly reached: Reached;
    readonly signal: AbortSignal;
  },
  use: (dump: Dump) => Promise<T>,
): Promise<T> => {
  const { tls } = reached.endpoint;
  const authority = tls && join(dirname(data), 'source-ca.pem');
  if (authority) await writeForServer(authority, tls.ca);
  const own = await (dialect.name === 'mariadb'
    ? startScratch(data, { sql, signal, settings })
    : startMysqlScratch(data, { sql, signal, settings, programs: mysqlPrograms, readsGrantTables: true }));
  try {
    const result = await use({ ...reached, authority, socket: own.socket, signal });
    await withSession({ socket: own.socket }, signal, ({ ask }) => ask('SHUTDOWN'));
    await endOf(own);
    return result;
  } finally {
    await own.stop();
    if (authority) await rm(authority, { force: true });
  }
};

/** A server starts with a named zone only once it has the tables. */
const setZone = async ({ configured, dialect }: Sides, own: Session): Promise<void> => {
  const zone = configured('default_time_zone')?.replace(/^(["'])(.*)\1$/, '$2');
  if (zone === undefined) return;
  await own.ask(`SET GLOBAL time_zone = ${quote(zone)}`).catch(() => {
    const [tool, client] =
      dialect.name === 'mariadb' ? ['mariadb-tzinfo-to-sql', 'mariadb'] : ['mysql_tzinfo_to_sql', 'mysql'];
    throw new OperatorError(
      'refused',
      `default_time_zone is ${zone}, which the source's time zone tables lack: correct it, or run there ${tool} /usr/share/zoneinfo | ${client} mysql`,
      `see ${docPage('mysql/source')}`,
    );
  });
};

const refusal = (host: string, differences: readonly Difference[]): OperatorError => {
  const settings = settingsToAdd(differences);
  const fixed = differences.filter(({ setting }) => setting === undefined);
  const remedies = [
    ...(settings === ''
      ? []
      : [`add ${settings} on all hosts, or name a variable in source.accept to do without it`]),
    ...fixed.map(
      ({ name, because }) =>
        `${name} is ${because}, and no setting carries it over: name it in source.accept`,
    ),
  ];
  return new OperatorError(
    'refused',
    `statements would mean something else here than on ${host}: ${remedies.join('; ')}`,
    `see ${docPage('mysql/source')}`,
  );
};

/** Leaves a directory `data` in `into`, with the source's time zone tables. Only a running server shows what its settings add up to. */
export const makeBlank = async (
  sides: Sides,
  reached: Reached,
  into: string,
  signal: AbortSignal,
): Promise<string> => {
  const { dialect, configured } = sides;
  const data = join(into, 'data');
  const init = join(into, 'init.sql');
  await writeForServer(init, dialect.initialSql);
  const fixed = configuredAmong(sides, layout).map((line) => `--${line}`);
  await runTool([...(await asOwnerOf(into)), ...dialect.initialise(data, init), ...fixed], signal);
  await rm(init);
  const names = [...layout, ...meaningVariables, ...limitVariables].filter(
    (name) => !/^(default_time_zone|event_scheduler)$/.test(name),
  );
  const lines = [
    ...configuredAmong(sides, names),
    ...(dialect.name === 'mysql' ? ['secure_file_priv=NULL', 'mysqlx=OFF'] : []),
  ];
  await writeForServer(
    join(data, settingsFile),
    `[mysqld]\n${lines.map((line) => `loose_${line}\n`).join('')}`,
  );
  const differences = await withPrivateServer(sides, { data, settings: [], reached, signal }, (dump) =>
    withSession(dump.endpoint, signal, (source) =>
      withSession({ socket: dump.socket }, signal, async (own) => {
        for (const { ask } of [source, own]) await ask(readingStart);
        await loadTimeZones(dump, source);
        await setZone(sides, own);
        const willRun = runsEvents(dialect.name, configured('event_scheduler'));
        return variableDifferences(source, own, { willRun, mayBeStopped: reached.server.readOnly });
      }),
    ),
  );
  await rm(join(data, settingsFile));
  const open = differences.filter((one) => !isAccepted(one, sides.source.accept));
  if (open.length > 0) throw refusal(reached.server.host, open);
  return data;
};
