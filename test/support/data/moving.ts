/** A plain server on loopback, and the built program that fills a standby's first data directory from it. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { sourceAccount, sourceLogin } from '../../../lab/cluster/standby.ts';
import type { DialectName } from '../../../src/backup/mysql/full/manifest.ts';
import { settingsFile } from '../../../src/backup/mysql/servers/server-settings.ts';
import { copyDirectory } from '../../../src/model/copy.ts';
import { Secret } from '../../../src/model/secret.ts';
import { compare, type Pair } from '../../../src/moving-in/mysql/compare.ts';
import { runsEvents } from '../../../src/services/mysql/contents/scheduler.ts';
import { dialects } from '../../../src/services/mysql/dialect/index.ts';
import { freePort } from '../builders/host.ts';
import { type Ask, startBacked } from './backed-server.ts';

type Settings = { [variable: string]: string | number };

/** `given` gets the source's own directory. */
export const startMoving = async (dialect: DialectName, given: (top: string) => readonly string[]) => {
  const port = await freePort();
  const network = [
    '--skip-networking=0',
    '--bind-address=127.0.0.1',
    `--port=${port}`,
    '--skip-name-resolve',
  ];
  const backed = await startBacked(dialect, (top) => [...given(top), ...network, '--binlog-format=ROW'], '');
  const { agent, askLive, at } = backed;
  await askLive(...sourceAccount(dialect).split(';'));
  const secret = { monitor: 'a', peer: 'b', replication: 'c', source: sourceLogin };
  const settings: Settings = {};

  /** One attempt. Returns why it was refused; empty if the data is there. */
  const fill = async (accept: readonly string[] = []): Promise<string> => {
    const options = {
      dialect,
      buffer_pool_share: 0.05,
      settings,
      source: { hosts: ['127.0.0.1'], port, accept, authority: 'none' },
    };
    agent.write(
      'agent.yaml',
      `cluster: { name: orders, provider: static, expected: 1, incarnation: one, members: [{ id: one, address: 127.0.0.1 }] }
host: { memory: 1GiB }
secrets: { provider: file, credentials: ${agent.write('secret.json', JSON.stringify(secret))} }
roles: { provider: file, path: ${agent.directory}/roles }
services: { mysql: { profile: mysql, options: ${JSON.stringify(options)} } }
`,
    );
    rmSync(at(copyDirectory), { recursive: true, force: true });
    mkdirSync(at(copyDirectory));
    const { code, stderr } = await agent.run(['restore', '--begin', 'source', '--into', at(copyDirectory)]);
    return code === 0 ? '' : stderr;
  };

  /** Adds the settings that a refusal prints, as an operator would paste them. */
  const carryOver = (refusal: string): Settings =>
    Object.assign(settings, parse(/add settings: (\{.*\}) on all hosts/.exec(refusal)?.[1] ?? '{}'));

  /** Starts a server on the data, with the settings. `differences` is what `agent cutover --check` finds. */
  const onFilled = <T>(
    use: (ask: Ask, differences: () => ReturnType<typeof compare>, pair: Pair) => Promise<T>,
  ): Promise<T> => {
    const data = join(copyDirectory, 'data');
    const gtids = {
      gtid_mode: 'ON',
      enforce_gtid_consistency: 'ON',
      secure_file_priv: 'NULL',
      mysqlx: 'OFF',
    };
    const lines = Object.entries({ ...settings, ...(dialect === 'mysql' && gtids) }).map((pair) =>
      pair.join('='),
    );
    writeFileSync(at(join(data, settingsFile)), `[mysqld]\n${lines.join('\n')}\n`);
    const credential = { username: 'mover', password: new Secret('mover', '1', sourceLogin.password) };
    const pair = {
      dialect: dialects[dialect],
      source: { host: '127.0.0.1', port, credential },
      own: { socket: at(join(data, 's.sock')) },
      runsEvents: runsEvents(dialect, settings['event_scheduler']?.toString()),
      signal: new AbortController().signal,
    };
    return backed.onRestored(data, (ask) => use(ask, () => compare(pair, () => undefined), pair), true);
  };
  return {
    source: askLive,
    port,
    socket: backed.server.socket,
    settings,
    fill,
    carryOver,
    onFilled,
    stop: backed.stop,
  };
};
