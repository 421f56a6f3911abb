/** The Orchestrator settings that `agent drill` needs to simulate a failover. Pure. */

import type { DrillSettings } from '../../model/drill.ts';
import type { Facts } from '../../model/facts.ts';
import type { Observed } from './observe.ts';
import type { Input } from './options.ts';
import { isNamedBy, unrecoveredBy } from './orders.ts';

export const drill = ({ options }: Input, _facts: Facts, { instances }: Observed): DrillSettings => {
  const known = instances.kind === 'known' ? instances.value : [];
  return {
    vetoes: options.hooks.veto.failover ? ['pre'] : [],
    barred: known
      .filter(
        ({ PromotionRule, Key }) =>
          PromotionRule === 'must_not' || isNamedBy(options, 'PromotionIgnoreHostnameFilters', Key.Hostname),
      )
      .map(({ Key }) => Key.Hostname),
    unrecovered: (address) => unrecoveredBy(options, address),
  };
};
