/** An operator's downtime and filters for one server in Orchestrator. The agents' own election obeys them too. Pure. */
import type { SeenServer } from '../../model/arbiter.ts';
import type { TopologyInstance } from './api.ts';
import { goPatternMatches } from './go-pattern.ts';
import type { OrchestratorOptions } from './options.ts';
import { stampMs } from './stamps.ts';

/** Whether one of the patterns of that setting matches the host. */
export const isNamedBy = ({ settings }: OrchestratorOptions, setting: string, host: string): boolean =>
  [settings[setting]]
    .flat()
    .some((pattern) => typeof pattern === 'string' && goPatternMatches(pattern, host));

/** The option that keeps Orchestrator from recovering a primary at this address; undefined if there is none. */
export const unrecoveredBy = (options: OrchestratorOptions, address: string): string | undefined => {
  if (options.recover.masters.length === 0) return 'recover.masters';
  return isNamedBy(options, 'RecoveryIgnoreHostnameFilters', address)
    ? 'settings.RecoveryIgnoreHostnameFilters'
    : undefined;
};

/** A recovery puts a dead primary in downtime for a year, and an agent of 0.6.0 a dead replica before a takeover. */
export const isAutomaticDowntime = (reason: string): boolean =>
  ['lost-in-recovery', 'left-out-of-a-takeover'].includes(reason);

export const ordersAbout = (
  options: OrchestratorOptions,
  { Key: { Hostname: host }, IsDowntimed, DowntimeReason, DowntimeEndTimestamp }: TopologyInstance,
): Pick<SeenServer, 'spared' | 'excluded'> => {
  const isDown = IsDowntimed && !isAutomaticDowntime(DowntimeReason);
  const option = unrecoveredBy(options, host);
  const until = stampMs(DowntimeEndTimestamp);
  const downtime = isDown && { because: 'the primary is in downtime', ...(until > 0 && { until }) };
  // An option outlasts a downtime.
  const spared = option === undefined ? downtime : { because: `the option ${option} excludes the primary` };
  const isExcluded = isDown || isNamedBy(options, 'PromotionIgnoreHostnameFilters', host);
  return { ...(spared && { spared }), ...(isExcluded ? { excluded: true } : {}) };
};
