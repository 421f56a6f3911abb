/** The Orchestrator settings that `agent drill` needs to simulate a failover. Pure. */
import type { DrillSettings } from '../../model/drill.ts';
import type { Facts } from '../../model/facts.ts';
import type { ProfileInput } from '../profile.ts';
import { goPatternMatches } from './go-pattern.ts';
import type { Observed } from './observe.ts';
import type { OrchestratorOptions } from './options.ts';

export const drill = (
  { options }: ProfileInput<OrchestratorOptions>,
  _facts: Facts,
  { instances }: Observed,
): DrillSettings => {
  const { graceful, failover } = options.hooks.veto;
  const known = instances.kind === 'known' ? instances.value : [];
  const names = (setting: string, host: string): boolean =>
    [options.settings[setting]]
      .flat()
      .some((pattern) => typeof pattern === 'string' && goPatternMatches(pattern, host));
  return {
    vetoes: [...(graceful ? ['pre-graceful'] : []), ...(failover ? ['pre'] : [])],
    barred: known
      .filter(
        ({ PromotionRule, Key }) =>
          PromotionRule === 'must_not' || names('PromotionIgnoreHostnameFilters', Key.Hostname),
      )
      .map(({ Key }) => Key.Hostname),
    unrecovered: (address) => {
      if (options.recover.masters.length === 0) return 'recover.masters';
      return names('RecoveryIgnoreHostnameFilters', address)
        ? 'settings.RecoveryIgnoreHostnameFilters'
        : undefined;
    },
  };
};
