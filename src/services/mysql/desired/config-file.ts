/** The server's settings and its unit, as text. */

import { bufferPoolBytes } from '../../../model/buffer-pool.ts';
import type { FileWant } from '../../../model/want.ts';
import { fingerprintOf } from '../../common/fingerprint.ts';
import { rootFile } from '../../common/wants.ts';
import { adminPortSettings } from '../admin-port/settings.ts';
import { isAge } from '../backup/expiry.ts';
import { schedulerSetting, schedulerVariable } from '../contents/scheduler.ts';
import { type Marker, names } from '../datadir/marker.ts';
import type { Dialect } from '../dialect/dialect.ts';
import type { MysqlOptions } from '../options.ts';
import { spellings, variableName } from '../settings/reserved.ts';
import { statisticsSettings } from '../settings/statistics.ts';
import { type Machine, tunedSettings } from '../settings/tuning.ts';
import { requireVariable } from '../tls/mode.ts';
import type { ServerTls } from '../tls/observed.ts';
import { tlsPaths } from '../tls/paths.ts';

export interface ConfigInput extends Machine {
  readonly dialect: Dialect;
  readonly options: MysqlOptions;
  readonly address: string;
  /** Undefined while the data directory is not ours yet. */
  readonly marker: Marker | undefined;
  readonly tls?: ServerTls | undefined;
}

const written = (value: string | number | boolean): string =>
  typeof value === 'boolean' ? (value ? 'ON' : 'OFF') : String(value);

const named = (_key: string, value: string | number | boolean): string => written(value);

/** The agent enforces the retention of binary logs. The server gets 0, or it would purge right after its start. */
const ours: typeof named = (key, value) => (isAge(key) ? '0' : written(value));

/** Each line of this option counts, so the operator's is spelled apart from the agent's own. */
const lineKey = (name: string): string => (name === 'plugin_load_add' ? 'plugin-load-add' : name);

/** The certificate comes with the restart after which the server listens. The agent decides when TLS is required. */
const withTls = (settings: ReadonlyMap<string, string>, listens: boolean): ReadonlyMap<string, string> => {
  const files = { ssl_ca: tlsPaths.serverAuthority, ssl_cert: tlsPaths.server, ssl_key: tlsPaths.server };
  const others = [...settings].filter(([key]) => !spellings(key).includes(requireVariable));
  return new Map([...others, ...(listens ? Object.entries(files) : [])]);
};

/** The running server gets it by SET GLOBAL. */
const requiring = ({ tls, marker }: ConfigInput): Dialect['nextStart'] =>
  tls?.requires && marker?.decided ? [[requireVariable, 'ON']] : [];

/** The agent's settings, then the operator's. reserved.ts keeps the operator from setting those that the agent manages. */
const coldSettings = (input: ConfigInput, textOf: typeof named): ReadonlyMap<string, string> => {
  const { dialect, options, address, memoryBytes, marker } = input;
  const decided = marker?.decided === true;
  const settings = new Map(
    dialect.settings({
      options,
      address,
      networking: decided,
      // An undecided server does not replicate, so its id can wait. That saves one of two restarts.
      serverId: decided ? marker.serverId : undefined,
      bufferPoolBytes: bufferPoolBytes(memoryBytes, options.buffer_pool_share),
    }),
  );
  for (const [key, value] of Object.entries(options.settings))
    settings.set(lineKey(variableName(key)), textOf(key, value));
  return input.tls?.offers ? withTls(settings, decided) : settings;
};

/** Events run on the writable primary only, so every server starts without the scheduler. desired/events.ts turns it on. */
const withoutScheduler = (
  settings: ReadonlyMap<string, string>,
  { options }: ConfigInput,
): ReadonlyMap<string, string> =>
  new Map([
    ...[...settings].filter(([key]) => !spellings(key).includes(schedulerVariable)),
    [schedulerVariable, schedulerSetting(options.settings) === 'DISABLED' ? 'DISABLED' : 'OFF'],
  ]);

/** The settings that a running server must have. Those of `tuning` and `statistics` are only defaults. */
export const settingsOf = (input: ConfigInput): ReadonlyMap<string, string> =>
  new Map([
    ...withoutScheduler(coldSettings(input, ours), input),
    ...input.dialect.nextStart,
    ...requiring(input),
  ]);

const lines = (settings: ReadonlyMap<string, string>): readonly string[] =>
  [...settings].map(([key, value]) => `${key} = ${value}`);

const tuned = (input: ConfigInput): ReadonlyMap<string, string> =>
  new Map([
    ...tunedSettings(input.dialect.name, input.options, input.marker, input),
    ...statisticsSettings(input.dialect.name, input.options, input.marker),
  ]);

/** Not in the fingerprint, so that an upgrade of the agent causes no restart. The operator's own settings replace them. */
const adminPort = ({ dialect, options, marker }: ConfigInput): Dialect['nextStart'] =>
  marker?.decided ? adminPortSettings(dialect.name, options) : [];

const configFile = (input: ConfigInput, settings: ReadonlyMap<string, string>): FileWant =>
  rootFile(
    input.dialect.configPath,
    ['# Written by hostkeel; changes are undone.\n', input.dialect.config(lines(settings))],
    input.marker?.decided === true
      ? 'settings of a member: read-only until its own agent makes it writable'
      : 'settings of a server without a role: read-only, with networking off',
  );

const unitFile = ({ dialect, options }: ConfigInput): FileWant =>
  rootFile(
    dialect.unitPath,
    [dialect.unitText({ options, markerPath: `${options.datadir}/${names.marker}` })],
    'no server starts on data whose owner is not known',
  );

/** The server's configuration files. A restart of its unit applies all of them. */
export const settingsFiles = (input: ConfigInput): readonly FileWant[] => [
  configFile(input, new Map([...tuned(input), ...adminPort(input), ...settingsOf(input)])),
  unitFile(input),
];

/**
 * The fingerprint of what needs a restart. The state has it, so any change of its input restarts every server.
 * It has the log retention as configured, and only the names of the tuned settings, so that no reading of the disk's size or
 * of the cores causes a restart. New values take effect at the next start.
 */
export const coldOf = (input: ConfigInput): string => {
  const tunedNames = [...tuned(input).keys()].map((key) => [key, ''] as const);
  const settings = new Map([...tunedNames, ...coldSettings(input, named)]);
  if (input.marker?.lackedPlugins) settings.set('plugins', '');
  return fingerprintOf([configFile(input, settings), unitFile(input)]);
};
