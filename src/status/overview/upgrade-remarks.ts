/** The remark on an upgrade of the servers that has not ended. Pure. */
import { upgradeClusterOf } from '../../operations/upgrade/cluster.ts';
import { upgradeStatusReport } from '../../operations/upgrade/order.ts';
import { upgradeReport, upgradeSentence } from '../../operations/upgrade/report.ts';
import type { OverviewInput } from './input.ts';

export const upgradeRemarks = ({ facts, own }: OverviewInput, service: string): readonly string[] => {
  const order = upgradeStatusReport.anyAge(own, service).upgrade?.order;
  const cluster = order?.ended === false ? upgradeClusterOf(facts, service, own) : undefined;
  return cluster === undefined ? [] : [upgradeSentence(upgradeReport(order, cluster))];
};
