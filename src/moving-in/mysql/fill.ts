/** Makes the first data directory of a standby from a dump of its source. */

import { serverKinds } from '../../backup/mysql/full/kinds.ts';
import { type Progress, tooFull } from '../../backup/mysql/seed/progress.ts';
import { versionOf } from '../../backup/mysql/servers/mysql/programs.ts';
import { adoptSettings, pluginsQuestion } from '../../backup/mysql/servers/server-settings.ts';
import { readingStart } from '../../backup/mysql/table/definition.ts';
import { runTool } from '../../backup/runner/tool.ts';
import { spaceOf } from '../../backup/store/room.ts';
import { withSession } from '../../host/sql/mysql2.ts';
import type { Session } from '../../host/sql/port.ts';
import { messageOf } from '../../lib/message.ts';
import { bufferPoolBytes } from '../../model/buffer-pool.ts';
import { quoteName } from '../../services/mysql/contents/names.ts';
import { quote } from '../../services/mysql/dialect/conditional.ts';
import { variableName } from '../../services/mysql/settings/reserved.ts';
import { executedIn, executedQuery } from '../../services/mysql/source/observe.ts';
import { readAccounts, writeAccounts } from './accounts.ts';
import { configuredAmong, makeBlank, withPrivateServer } from './blank.ts';
import { type Dump, loadDump } from './dump.ts';
import { reachSource, type Sides } from './open.ts';
import { refuseUnfit } from './preflight.ts';

/** Writes the option file of the server that loads the dump, and returns its further arguments. */
const loaderSettings = async (sides: Sides, data: string): Promise<readonly string[]> => {
  const { dialect, options } = sides;
  const variables = Object.fromEntries(
    Object.entries(options.settings).map(([key, value]) => [variableName(key), String(value)]),
  );
  const gtids = { gtid_mode: 'ON', enforce_gtid_consistency: 'ON', secure_file_priv: 'NULL', mysqlx: 'OFF' };
  await adoptSettings(data, {
    variables: dialect.name === 'mysql' ? { ...variables, ...gtids } : variables,
    plugins: variables['plugin_load_add']?.replaceAll('.so', '').split(';') ?? [],
  });
  return [
    `--innodb_buffer_pool_size=${bufferPoolBytes(await sides.memoryBytes(), options.buffer_pool_share)}`,
    ...configuredAmong(sides, ['innodb_buffer_pool_size', 'mysql_native_password']).map(
      (line) => `--${line}`,
    ),
    // After a crash the load starts over.
    '--innodb_flush_log_at_trx_commit=0',
  ];
};

const notCopied = (why: string): void => void process.stderr.write(`not copied: ${why}\n`);

/** Accounts and columns may need them. INSTALL loads only files of this host's own plugin directory. */
const installPlugins = async (source: Session, target: Session): Promise<void> => {
  const own = (await target.ask(pluginsQuestion)).map(({ plugin }) => plugin);
  for (const { plugin, so_file: file } of await source.ask(pluginsQuestion))
    if (!own.includes(plugin))
      await target
        .ask(`INSTALL PLUGIN ${quoteName(String(plugin))} SONAME ${quote(String(file))}`)
        .catch((error: unknown) => notCopied(messageOf(error)));
};

/** Returns the position of the data. */
const load = async (dump: Dump, progress: Progress): Promise<string> => {
  const { server, endpoint, socket, signal } = dump;
  const accounts = await withSession(endpoint, signal, async (source) => {
    await source.ask(readingStart);
    await withSession({ socket }, signal, (target) => installPlugins(source, target));
    return readAccounts(source, server.dialect);
  });
  const position = await loadDump(dump, (bytes) => progress.add(bytes));
  await progress.say({ phase: 'preparing' });
  await withSession({ socket }, signal, async (target) => {
    for (const failure of await writeAccounts(target, accounts)) notCopied(failure);
    if (server.dialect === 'mysql') await target.ask(`SET GLOBAL gtid_purged = ${quote(position)}`);
  });
  return position;
};

const sizeQuery =
  'SELECT SUM(data_length) AS data, SUM(index_length) AS indexes FROM information_schema.tables';

/** Returns a description of the data. `into`: the agent's directory for a copy. */
export const fillByDump = async (
  sides: Sides,
  into: string,
  progress: Progress,
  signal: AbortSignal,
): Promise<string> => {
  const { dialect, sql, secret, ctx } = sides;
  const reached = await reachSource(sides);
  const { server, endpoint } = reached;
  const [size] = await withSession(endpoint, signal, async (source) => {
    await source.ask(readingStart);
    await refuseUnfit(source, server, {
      dialect: dialect.name,
      version: await versionOf({ server: (args) => [dialect.binary, ...args] }, signal),
      nameCase: sides.configured('lower_case_table_names') ?? '0',
      users: ['replication', 'monitor', 'orchestrator'].flatMap(
        (key) => secret.credentials[key]?.username ?? [],
      ),
    });
    return source.ask(sizeQuery);
  });
  const total = Number(size?.['data']);
  const full = tooFull(into, await spaceOf(into), total + Number(size?.['indexes']));
  if (full !== undefined) throw full;
  const data = await makeBlank(sides, reached, into, signal);
  const settings = await loaderSettings(sides, data);
  await progress.say({ phase: 'receiving', from: server.host, total });
  const position = await withPrivateServer(sides, { data, settings, reached, signal }, (dump) =>
    load(dump, progress),
  );
  const [after] = await sql.query(endpoint, [[executedQuery(dialect.name)]], ctx).catch(() => []);
  const states = { before: server.executed, after: executedIn(after) };
  await serverKinds[dialect.name].settle({ directory: data, position, ...states, sql, signal });
  await runTool(['sync', '-f', data], signal);
  return `a dump of ${server.host}`;
};
