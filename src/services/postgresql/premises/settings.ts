/** The settings with which PostgreSQL goes on after it has lost data. Pure. */
import type { BrokenPremise } from '../../../model/premise.ts';
import { formingRefusal } from '../../common/premises/option.ts';
import type { PostgresqlOptions } from '../options.ts';

/** With what the server does while each is on. */
export const hidingSettings: ReadonlyMap<string, string> = new Map([
  ['data_sync_retry', 'it goes on after a write to its disk has failed'],
  ['ignore_invalid_pages', 'it drops the WAL that it fails to replay'],
  ['ignore_checksum_failure', 'it uses damaged pages'],
  ['zero_damaged_pages', 'it empties damaged pages'],
]);

const configuredIn = ({ settings }: PostgresqlOptions): readonly string[] =>
  Object.entries(settings)
    .filter(([, value]) => /^(on|t|tr|tru|true|y|ye|yes|1)$/i.test(String(value)))
    .map(([name]) => name.toLowerCase())
    .filter((name) => hidingSettings.has(name));

/** `names`: those that are on. */
export const brokenByHiding = (
  names: readonly string[],
  options: PostgresqlOptions,
): readonly BrokenPremise[] =>
  names.map((name) => ({
    name: 'skipped-errors',
    because: `${hidingSettings.get(name)} (${name} = on)`,
    remedy: configuredIn(options).includes(name)
      ? `remove ${name} from settings on every host, then: systemctl reload --no-block hostkeel`
      : `agent sql -e 'ALTER SYSTEM SET ${name} = off' -e 'SELECT pg_catalog.pg_reload_conf()' # if it stays, restart the server`,
  }));

export const brokenBySettings = (options: PostgresqlOptions): readonly BrokenPremise[] =>
  brokenByHiding(configuredIn(options), options);

export const refusalToForm = (options: PostgresqlOptions) =>
  formingRefusal(brokenBySettings(options), options);
