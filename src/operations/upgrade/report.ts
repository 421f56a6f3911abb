/** Reports how far an upgrade has come, and whether there is a way back. Pure. */
import { columns } from '../../lib/columns.ts';
import type { UpgradeOrder, UpgradeReport } from '../../model/upgrade.ts';
import { hasOrder, oldPrimaryOf, type UpgradeCluster, type UpgradeHost } from './cluster.ts';
import { changesSeries, releaseOf } from './order.ts';

const wayBackOf = (order: UpgradeOrder, { instance, replicates, problem }: UpgradeHost) => {
  const until = changesSeries(order)
    ? `; that ends with the first change that ${order.from} cannot apply`
    : '';
  const because = replicates
    ? `${instance} runs ${order.from} and replicates${until}`
    : `${instance}: ${problem}`;
  return { instance, open: replicates, because };
};

const stateOf = (
  order: UpgradeOrder,
  { hosts, isYoung }: UpgradeCluster,
  kept: UpgradeHost | undefined,
): UpgradeReport['state'] => {
  if (order.ended) return order.goal === 'rollback' ? 'rolled-back' : 'finished';
  const isAtRest = hosts.every((host) =>
    host.version === undefined
      ? host.status?.state !== 'busy'
      : hasOrder(order, host) && host.status?.state === 'settled',
  );
  return kept !== undefined && isAtRest && (kept.replicates || !isYoung) ? 'kept' : 'running';
};

const activityOf = (order: UpgradeOrder | undefined, host: UpgradeHost) => {
  const problem = (host.votes && host.problem) || '';
  if (order?.ended !== false || !host.answers) return { activity: problem };
  if (!hasOrder(order, host)) return { activity: 'has not taken the order yet' };
  return { activity: host.status?.activity || problem, failure: host.status?.failure };
};

export const upgradeReport = (order: UpgradeOrder | undefined, cluster: UpgradeCluster): UpgradeReport => {
  const hosts = cluster.hosts.map((host) => ({
    instance: host.instance,
    primary: host === cluster.primary,
    version: host.version && releaseOf(host.version),
    ...activityOf(order, host),
    ...(host.status?.lacksOldPackages && { lacksOldPackages: true as const }),
  }));
  const report = { schema: 'hostkeel/upgrade/1', state: 'none', hosts } as const;
  if (order === undefined) return report;
  const { goal, from, to, ended } = order;
  const kept = goal === 'upgrade' && !ended ? oldPrimaryOf(order, cluster) : undefined;
  return {
    ...report,
    state: stateOf(order, cluster, kept),
    goal,
    from,
    to,
    ...(kept && { wayBack: wayBackOf(order, kept) }),
  };
};

const packagesCaveat = ({ hosts, wayBack, from }: UpgradeReport): string => {
  const lacking = hosts.flatMap(({ instance, lacksOldPackages }) =>
    lacksOldPackages && instance !== wayBack?.instance ? [instance] : [],
  );
  return lacking.length === 0
    ? ''
    : ` only for the writes, unless a repository has ${from}, whose packages ${lacking.join(', ')} could not keep`;
};

export const upgradeSentence = (report: UpgradeReport): string => {
  const { state, goal, from, to, wayBack } = report;
  switch (state) {
    case 'none':
      return 'no upgrade is under way';
    case 'running':
      return `${goal === 'rollback' ? `the rollback to ${from}` : `the upgrade from ${from} to ${to}`} is under way; to watch it: agent upgrade --yes`;
    case 'kept':
      return wayBack?.open
        ? `the primary runs ${to}, and the way back is open${packagesCaveat(report)}: ${wayBack.because}. Next: agent upgrade --finish, or agent upgrade --rollback`
        : `the primary runs ${to}, and there is NO way back now (${wayBack?.because}). Next: agent upgrade --finish`;
    case 'finished':
      return `the upgrade to ${to} is finished; new hosts need that version too, so update the group's image`;
    case 'rolled-back':
      return `the upgrade to ${to} was rolled back; agent rebuild --forget deletes the data that a host has moved aside`;
  }
};

export const upgradeText = (report: UpgradeReport): string => {
  const { hosts, plan } = report;
  return [
    ...columns(
      hosts.map(({ instance, primary, version = '-', activity }) => [
        instance,
        primary ? 'primary' : 'replica',
        version,
        activity,
      ]),
    ),
    '',
    ...hosts.flatMap(({ instance, failure }) =>
      failure ? [`${instance}: ${failure.because}`, `  remedy: ${failure.remedy}`] : [],
    ),
    ...(plan?.map((line, i) => `${i + 1}. ${line}`) ?? [upgradeSentence(report)]),
  ].join('\n');
};
