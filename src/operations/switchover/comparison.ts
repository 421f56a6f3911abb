/** A switchover's target whose data differs from the primary's, or may differ. Pure. */

import { someNames } from '../../lib/some-names.ts';
import type { Objection, SwitchoverPlan } from '../../model/switchover.ts';
import { comparisonReport } from '../../protocol/terms/comparison-report.ts';
import { whyLastChoice } from '../../protocol/terms/premises-report.ts';
import { serviceOf } from '../../protocol/terms/server-report.ts';
import { type SwitchoverInput, type SwitchoverSnapshot, statusesOf } from './snapshot.ts';

/** 0 for a member without a finding, 1 for one that awaits its comparison or breaks a premise, 2 for one that differs. */
export const comparisonRank = (
  { statuses, service }: Pick<SwitchoverSnapshot, 'statuses' | 'service'>,
  instance: string,
): number => {
  const status = statuses.get(instance);
  if (comparisonReport.anyAge(status, service).differingTables.length > 0) return 2;
  return Number(whyLastChoice(status, service) !== undefined);
};

export const differenceOf = (
  { to }: SwitchoverPlan,
  input: Pick<SwitchoverInput, 'facts' | 'own'>,
): readonly Objection[] => {
  const { differingTables, differingCount, awaitsComparison } = comparisonReport.anyAge(
    statusesOf(input).get(to.instance),
    serviceOf(input.own) ?? '',
  );
  const forced = `agent switchover --to ${to.instance} --force --yes`;
  if (differingTables.length > 0)
    return [
      {
        because: `${to.instance} differs from the primary in ${someNames(differingTables, differingCount)}`,
        remedy: `run agent rebuild --yes there, or accept its data: ${forced}`,
      },
    ];
  if (!awaitsComparison) return [];
  return [
    {
      because: `${to.instance} has tables outside InnoDB, and was not compared since it ended as the primary`,
      remedy: `wait until its agent has compared them, or accept its data: ${forced}`,
    },
  ];
};
