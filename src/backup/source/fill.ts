/** Makes the first data directory of a standby from a dump of its source. */
import { join } from 'node:path';
import { rm } from '../../host/files/guarded.ts';
import { withSession } from '../../host/sql/mysql2.ts';
import { bufferPoolBytes } from '../../model/buffer-pool.ts';
import { executedIn, executedQuery, quote, variableName } from '../../services/standby.ts';
import { serverKinds } from '../full/kinds.ts';
import { type Progress, spaceOf, tooFull } from '../seed/progress.ts';
import { startScratch } from '../servers/mariadb/scratch-server.ts';
import { mysqlPrograms, versionOf } from '../servers/mysql/programs.ts';
import { startMysqlScratch } from '../servers/mysql/scratch-server.ts';
import { endOf } from '../servers/mysql/settle.ts';
import { asOwnerOf, type OwnServer, startMs, writeForServer } from '../servers/own-server.ts';
import { adoptSettings } from '../servers/server-settings.ts';
import { runTool } from '../servers/tool.ts';
import { readAccounts, writeAccounts } from './accounts.ts';
import { loadDump } from './dump.ts';
import { reachSource, type Sides } from './open.ts';
import { refuseUnfit } from './preflight.ts';

const settingsOf = ({ options }: Sides): { readonly [name: string]: string } =>
  Object.fromEntries(
    Object.entries(options.settings).map(([key, value]) => [variableName(key), String(value)]),
  );

const startBlank = async (sides: Sides, into: string, signal: AbortSignal): Promise<OwnServer> => {
  const { dialect, sql, options } = sides;
  const [data, init, variables] = [join(into, 'data'), join(into, 'init.sql'), settingsOf(sides)];
  const given = (...names: readonly string[]) =>
    names.flatMap((name) => (variables[name] === undefined ? [] : [`--${name}=${variables[name]}`]));
  await writeForServer(init, dialect.initialSql);
  const layout = given('lower_case_table_names', 'innodb_page_size');
  await runTool([...(await asOwnerOf(into)), ...dialect.initialise(data, init), ...layout], signal);
  await rm(init);
  const gtids = { gtid_mode: 'ON', enforce_gtid_consistency: 'ON', secure_file_priv: 'NULL', mysqlx: 'OFF' };
  await adoptSettings(data, {
    variables: dialect.name === 'mysql' ? { ...variables, ...gtids } : variables,
    plugins: variables['plugin_load_add']?.replaceAll('.so', '').split(';') ?? [],
  });
  const settings = [
    `--innodb_buffer_pool_size=${bufferPoolBytes(await sides.memoryBytes(), options.buffer_pool_share)}`,
    ...given('innodb_buffer_pool_size', 'mysql_native_password'),
    // After a crash the load starts over.
    '--innodb_flush_log_at_trx_commit=0',
  ];
  return dialect.name === 'mariadb'
    ? startScratch(data, { sql, signal, settings })
    : startMysqlScratch(data, { sql, signal, settings, programs: mysqlPrograms, readsGrantTables: true });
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
    await refuseUnfit(source, server, {
      dialect: dialect.name,
      version: await versionOf({ server: (args) => [dialect.binary, ...args] }, signal),
      nameCase: settingsOf(sides)['lower_case_table_names'] ?? '0',
      users: ['replication', 'monitor', 'orchestrator'].flatMap(
        (key) => secret.credentials[key]?.username ?? [],
      ),
    });
    return source.ask(sizeQuery);
  });
  const total = Number(size?.['data']);
  const full = tooFull(into, await spaceOf(into), total + Number(size?.['indexes']));
  if (full !== undefined) throw full;
  const own = await startBlank(sides, into, signal);
  const load = async (): Promise<string> => {
    await progress.say({ phase: 'receiving', from: server.host, total });
    const accounts = await withSession(endpoint, signal, (source) => readAccounts(source, dialect.name));
    const [{ socket }, { authority }] = [own, sides.source];
    const position = await loadDump({
      ...reached,
      authority,
      socket,
      signal,
      onBytes: (n) => progress.add(n),
    });
    await progress.say({ phase: 'preparing' });
    await withSession({ socket }, signal, async (target) => {
      for (const failure of await writeAccounts(target, accounts))
        process.stderr.write(`not copied: ${failure}\n`);
      if (dialect.name === 'mysql') await target.ask(`SET GLOBAL gtid_purged = ${quote(position)}`);
      await target.ask('SHUTDOWN');
    });
    await endOf(own, startMs);
    return position;
  };
  const position = await load().finally(own.stop);
  const [after] = await sql.query(endpoint, [[executedQuery(dialect.name)]], ctx).catch(() => []);
  const [directory, states] = [join(into, 'data'), { before: server.executed, after: executedIn(after) }];
  await serverKinds[dialect.name].settle({ directory, position, ...states, sql, signal });
  await runTool(['sync', '-f', directory], signal);
  return `a dump of ${server.host}`;
};
