/** Validates Orchestrator's options: its regular expressions, and those that must equal MySQL's. Pure. */
import type { Json } from '../../model/json.ts';
import { optionsSchema as serverOptions } from '../mysql/options.ts';
import { goPatternProblem } from './go-pattern.ts';
import type { Input, OrchestratorOptions } from './options.ts';

/** Settings whose string, list items or map keys are patterns. */
const patternKeys: ReadonlySet<string> = new Set([
  'ClusterNameToAlias',
  'DataCenterPattern',
  'DiscoveryIgnoreHostnameFilters',
  'DiscoveryIgnoreMasterHostnameFilters',
  'DiscoveryIgnoreReplicaHostnameFilters',
  'DiscoveryIgnoreReplicationUsernameFilters',
  'OSCIgnoreHostnameFilters',
  'PhysicalEnvironmentPattern',
  'ProblemIgnoreHostnameFilters',
  'PromotionIgnoreHostnameFilters',
  'RecoveryIgnoreHostnameFilters',
  'RegionPattern',
  'RejectHostnameResolvePattern',
]);

const textsOf = (value: Json): readonly string[] => {
  if (typeof value === 'string') return [value];
  if (Array.isArray(value)) return value.filter((item) => typeof item === 'string');
  return typeof value === 'object' && value !== null ? Object.keys(value) : [];
};

const problem = (subject: string, pattern: string): readonly string[] => {
  const because = goPatternProblem(pattern);
  return because === undefined
    ? []
    : [`${subject}: the pattern ${JSON.stringify(pattern)} does not compile: ${because}`];
};

/** A filter of clusters is `*`, `alias=NAME`, `alias~=PATTERN`, or a pattern for the cluster's name. */
const filterPattern = (filter: string): string => {
  if (filter === '*' || filter.startsWith('alias=')) return '';
  return filter.startsWith('alias~=') ? filter.slice('alias~='.length) : filter;
};

/** Each message names the key, the pattern and why it does not compile. */
export const patternProblems = ({ recover, settings }: OrchestratorOptions): readonly string[] => [
  ...Object.entries(recover).flatMap(([key, filters]) =>
    filters.flatMap((filter) => problem(`recover.${key}`, filterPattern(filter))),
  ),
  ...Object.entries(settings).flatMap(([key, value]) =>
    patternKeys.has(key) ? textsOf(value).flatMap((text) => problem(`settings.${key}`, text)) : [],
  ),
];

export const contradictions = ({ options, config }: Input): readonly string[] =>
  Object.entries(config.services).flatMap(([name, { profile, options: written }]) => {
    const port = profile === 'mysql' ? serverOptions.safeParse(written).data?.port : undefined;
    return port === undefined || port === options.mysql_port
      ? []
      : [
          `mysql_port: is ${options.mysql_port}, but services.${name}.options.port is ${port}: write the same in both places`,
        ];
  });
