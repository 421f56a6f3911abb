/** The server's settings and its unit, as text. */
import { bufferPoolBytes } from '../../../model/buffer-pool.ts';
import type { FileWant } from '../../../model/want.ts';
import { fingerprintOf } from '../../common/fingerprint.ts';
import type { Dialect } from '../dialect/dialect.ts';
import { isAge } from '../expiry.ts';
import { type Marker, names } from '../marker.ts';
import type { MysqlOptions } from '../options.ts';
import { variableName } from '../reserved.ts';

export interface ConfigInput {
  readonly dialect: Dialect;
  readonly options: MysqlOptions;
  readonly address: string;
  readonly memoryBytes: number;
  /** Undefined while the data directory is not ours yet. */
  readonly marker: Marker | undefined;
}

const written = (value: string | number | boolean): string =>
  typeof value === 'boolean' ? (value ? 'ON' : 'OFF') : String(value);

const named = (_key: string, value: string | number | boolean): string => written(value);

/** The age of binary logs is for the agent to keep: a server would go by it right after its start. */
const ours: typeof named = (key, value) => (isAge(key) ? '0' : written(value));

/** The agent's settings, then the operator's: none of them is one of the agent's (reserved.ts). */
export const settingsOf = (input: ConfigInput, textOf = ours): ReadonlyMap<string, string> => {
  const { dialect, options, address, memoryBytes, marker } = input;
  const decided = marker?.decided === true;
  const settings = new Map(
    dialect.settings({
      options,
      address,
      networking: decided,
      // Undecided, nobody replicates with it; so that there is one restart and not two.
      serverId: decided ? marker.serverId : undefined,
      bufferPoolBytes: bufferPoolBytes(memoryBytes, options.buffer_pool_share),
    }),
  );
  for (const [key, value] of Object.entries(options.settings))
    settings.set(variableName(key), textOf(key, value));
  return settings;
};

const lines = (settings: ReadonlyMap<string, string>): readonly string[] =>
  [...settings].map(([key, value]) => `${key} = ${value}`);

const configFile = (input: ConfigInput, settings = settingsOf(input)): FileWant => ({
  kind: 'file',
  path: input.dialect.configPath,
  mode: 0o644,
  owner: 'root',
  group: 'root',
  content: ['# Written by hostkeel; changes are undone.\n', input.dialect.config(lines(settings))],
  because:
    input.marker?.decided === true
      ? 'settings of a member: closed until its own agent opens it'
      : 'settings of a server without a role: closed, and nobody reaches it over the network',
});

const unitFile = ({ dialect, options }: ConfigInput): FileWant => ({
  kind: 'file',
  path: dialect.unitPath,
  mode: 0o644,
  owner: 'root',
  group: 'root',
  content: [dialect.unitText({ options, markerPath: `${options.datadir}/${names.marker}` })],
  because: 'no server starts on data whose owner is not known',
});

/** What a server is configured with; its unit takes all of it up at a restart. */
export const settingsFiles = (input: ConfigInput): readonly FileWant[] => [
  configFile(input),
  unitFile(input),
];

/** Of what only a restart takes up. With the age as it is named: earlier releases gave it to the server, and nothing restarts for that. */
export const coldOf = (input: ConfigInput): string =>
  fingerprintOf([configFile(input, settingsOf(input, named)), unitFile(input)]);
