/**
 * Finds the agent's settings that the running server does not use, and what overrode them. They rarely change, so the result
 * is cached.
 */

import type { ServicePorts } from '../../../engine/profile/profile.ts';
import type { Files } from '../../../host/files/port.ts';
import type { CallContext } from '../../../model/call.ts';
import type { LoadedRecord } from '../../../model/state.ts';
import type { Instant } from '../../../model/time.ts';
import type { UnitState } from '../../../model/units.ts';
import { perServer } from '../../common/per-server.ts';
import { bootDropIn, lastFile } from '../desired/boot-files.ts';
import { type ConfigInput, coldOf, settingsOf } from '../desired/config-file.ts';
import { readRunning, type Source, variablesQuery } from '../dialect/running.ts';
import type { Override, ServerState, SettingsState } from '../observed.ts';
import { comparable, type Differing, differing, isSame } from './overrides.ts';
import { spellings, variableName } from './reserved.ts';
import { type Winner, winnersIn } from './winning-line.ts';

/** Time between two checks of the same server process, in ms. */
const restMs = 60_000;

interface CachedSettings {
  readonly key: string;
  readonly at: number;
  readonly state: SettingsState | undefined;
}

const cacheOf = perServer<{ last?: CachedSettings }>(() => ({}));

/** For each kind of source: its name in messages, and the remedy. The next start reads the agent's settings last. */
const words: { readonly [kind in Source['kind']]: readonly [by: string, remedy: (name: string) => string] } =
  {
    file: ['', () => 'the next start of the server takes the right value'],
    statement: ['SET GLOBAL', (name) => `SET GLOBAL ${name} to it, or restart the server`],
    persisted: ['SET PERSIST', (name) => `RESET PERSIST ${name}, and restart the server`],
    'command-line': ["the server's command line", () => "remove it from the unit's drop-ins and MYSQLD_OPTS"],
    server: ['the server itself', () => "check the server's error log"],
    default: ['no file that the server names', () => "look for --defaults-file in the unit's drop-ins"],
  };

/** Sizes and limits, which the server may adjust by itself. It takes the agent's other settings unchanged. */
const isAdjusted = (name: string, { options }: ConfigInput): boolean =>
  name === 'innodb_buffer_pool_size' ||
  Object.keys(options.settings).some((key) => spellings(variableName(key)).includes(name));

/**
 * Blames another option file if it sets the variable last, and to the value in effect. Undefined for a value that the server
 * read from the agent's own file and adjusted.
 */
const overrideOf = (
  { name, wanted, value, source }: Differing,
  winner: Winner | undefined,
  config: ConfigInput,
): Override | undefined => {
  const [by, remedy] = words[source.kind];
  const override = { variable: name, wanted, found: value, remedy: remedy(name) };
  if (source.kind !== 'file') return { ...override, by };
  const ownFiles = [config.dialect.configPath, lastFile];
  if (winner !== undefined && !ownFiles.includes(winner.path) && isSame(name, winner.value, value))
    return { ...override, by: `${winner.path}:${winner.line}` };
  if (!ownFiles.includes(source.path))
    return { ...override, by: `${source.path}, as it was when the server started` };
  return isAdjusted(name, config)
    ? undefined
    : { ...override, by: 'a line that was in an option file when the server started' };
};

const unitPlaces = ['/etc/systemd/system', '/run/systemd/system', '/usr/lib/systemd/system'];

/** Finds a drop-in that is read after the agent's and resets its command line, its environment or its ExecStartPre guard. */
const findOverruling = async (files: Files, unit: string): Promise<string | undefined> => {
  const names = new Set([unit, 'mysql.service', 'mysqld.service', 'service']);
  for (const directory of unitPlaces.flatMap((place) => [...names].map((name) => `${place}/${name}.d`))) {
    const later = (await files.list(directory)).filter((name) => name > bootDropIn && name.endsWith('.conf'));
    for (const name of later) {
      const content = (await files.text(`${directory}/${name}`).catch(() => undefined)) ?? '';
      if (/^\s*(ExecStart\s*=|(Environment|ExecStartPre)\s*=\s*$)/m.test(content))
        return `${directory}/${name}`;
    }
  }
  return undefined;
};

const readSettings = async (
  { files, sql }: Pick<ServicePorts, 'files' | 'sql'>,
  config: ConfigInput,
  isPending: boolean,
  ctx: CallContext,
): Promise<SettingsState> => {
  const { dialect, options } = config;
  const wanted = comparable(settingsOf(config));
  const question = variablesQuery(dialect.name, [...wanted.keys()]);
  const [[rows = []], overruling] = await Promise.all([
    isPending ? [] : sql.query({ socket: options.socket }, [question], ctx),
    findOverruling(files, dialect.unit),
  ]);
  const found = differing(wanted, readRunning(rows));
  const winner = found.length === 0 ? () => undefined : await winnersIn(files, dialect.name);
  const overrides = found.flatMap((one) => overrideOf(one, winner(one.name), config) ?? []);
  return { overrides, isPending, ...(overruling === undefined ? {} : { overruling }) };
};

/** Undefined when the settings could not be read. Cached for a minute, unless the server restarts or the settings change. */
export const observeSettings = async (
  ports: Pick<ServicePorts, 'files' | 'sql'>,
  config: ConfigInput,
  /** Part of the cache key, so that a value corrected at runtime is checked again. */
  start: Pick<UnitState, 'invocation'> & Pick<ServerState, 'serverId' | 'logExpiry'>,
  loaded: LoadedRecord | undefined,
  { mono }: Instant,
  ctx: CallContext,
): Promise<SettingsState | undefined> => {
  const cold = coldOf(config);
  const isPending = loaded?.invocation === start.invocation && loaded.cold !== cold;
  const key = [start.invocation, start.serverId, start.logExpiry, cold, isPending].join(' ');
  const cache = cacheOf(ports.sql, config.options.socket);
  const { last } = cache;
  if (last?.key === key && mono - last.at < restMs) return last.state;
  const state = await readSettings(ports, config, isPending, ctx).catch(() => undefined);
  cache.last = { key, at: mono, state };
  return state;
};
