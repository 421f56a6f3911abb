/** Tells a configuration of plain commands, as a Procfile has them, from one that the engine has to watch. Pure. */
import type { LoadedConfig } from '../load.ts';
import { isObject } from '../merge.ts';
import { valueAt } from '../path.ts';

/** Lists of what is allowed: a key that is added later needs the engine until somebody says otherwise. */
const plainKeys = {
  file: ['version', 'cluster', 'timing', 'services'],
  service: ['profile', 'depends_on', 'options'],
  options: ['command', 'args', 'environment', 'directory', 'restart', 'stop', 'ports'],
} as const;

const hasOnly = (value: unknown, keys: readonly string[]): boolean =>
  isObject(value) && Object.keys(value).every((key) => keys.includes(key));

const isCommand = (service: unknown): boolean =>
  hasOnly(service, plainKeys.service) &&
  valueAt(service, ['profile']) === 'service' &&
  hasOnly(valueAt(service, ['options']), plainKeys.options) &&
  valueAt(service, ['options', 'command']) !== undefined;

/** Whether the text of the files alone decides what these services run, and nothing is to do but to keep that running. */
export const isPlain = (
  { raw, references }: Pick<LoadedConfig, 'raw' | 'references'>,
  services: readonly string[],
): boolean =>
  references.length === 0 &&
  hasOnly(raw, plainKeys.file) &&
  services.every((name) => isCommand(valueAt(raw, ['services', name])));
