/** The settings of the option `statistics`, which preload pg_stat_statements. Pure. */
import { databaseFactsOf } from '../../model/formed.ts';
import { librariesIn } from './library-names.ts';
import type { Input, PostgresqlOptions } from './options.ts';
import type { Creation } from './tuning.ts';

type Values = PostgresqlOptions['settings'];

export const statisticsLibrary = 'pg_stat_statements';

/** The default is for data that a member has created, so that a single server needs no restart when it begins a cluster. */
export const wantsStatistics = ({ options }: Input, { connections, defaults }: Creation): boolean =>
  options.statistics ?? (connections !== undefined && databaseFactsOf(defaults).countsStatements);

/** It goes behind the operator's own libraries, because some of those have to be loaded first. */
export const statisticsSettings = (input: Input, creation: Creation, others: Values): Values => {
  const preloaded = String(others['shared_preload_libraries'] ?? '').trim();
  return wantsStatistics(input, creation) && !librariesIn(preloaded).includes(statisticsLibrary)
    ? { shared_preload_libraries: [preloaded, statisticsLibrary].filter(Boolean).join(', ') }
    : {};
};
