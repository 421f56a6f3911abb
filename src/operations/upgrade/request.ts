/** Turns an operator's request into the next order and its plan, or refuses it. Pure. */
import { OperatorError } from '../../model/errors.ts';
import { docPage } from '../../model/remedies.ts';
import type { UpgradeOrder, UpgradeRequest } from '../../model/upgrade.ts';
import { leastVoters } from '../../protocol/terms/origin.ts';
import { newVersionWrites, type UpgradeCluster, type UpgradeHost, wasUndone } from './cluster.ts';
import { changesSeries, isAtGoal, isUpgraded, releaseOf } from './order.ts';

export interface RequestInput {
  readonly cluster: UpgradeCluster;
  /** The newest order, also one that has ended. */
  readonly last: UpgradeOrder | undefined;
  readonly incarnation: string;
  readonly instance: string;
  /** Unix ms. */
  readonly now: number;
  readonly hasBackups: boolean;
}

const refused = (because: string, remedy: string): OperatorError =>
  new OperatorError('refused', because, remedy);

/** The changes of series that are supported. */
const nextSeries: { readonly [series: string]: string } = { '10.11': '11.8', '8.0': '8.4' };

export const seriesName = (version: string): string => version.split('.', 2).join('.');

const stampOf = ({ last, cluster, incarnation, instance, now }: RequestInput) => {
  const number = (last?.number ?? 0) + 1;
  return {
    incarnation,
    instance,
    number,
    run: `${number}-${Math.round(now)}`,
    epoch: cluster.epoch,
    ended: false,
  };
};

const begin = (input: RequestInput, { goal, to, backups }: UpgradeRequest): UpgradeOrder | undefined => {
  const { hosts, hindrance } = input.cluster;
  if (to === undefined) throw refused('no upgrade is under way', 'begin one: agent upgrade --to VERSION');
  const voters = hosts.filter(({ votes }) => votes);
  const unfit = voters.find(({ problem }) => problem !== undefined);
  const problem = hindrance ?? (unfit && `${unfit.instance}: ${unfit.problem}`);
  if (problem !== undefined)
    throw refused(`the cluster is not ready for an upgrade: ${problem}`, 'agent status');
  const versions = [input.cluster.primary, ...hosts].flatMap(({ version }) => version ?? []).map(releaseOf);
  const from = versions.find((version) => !isUpgraded({ to }, version));
  if (from === undefined && versions.includes(to)) return undefined;
  if (from === undefined)
    throw refused(
      `the cluster runs ${versions[0]}, which is newer than ${to}`,
      'name a later version with --to',
    );
  if (voters.length < leastVoters)
    throw refused(
      `an upgrade without an outage needs ${leastVoters} voters, and this cluster has ${voters.length}`,
      `see ${docPage('mysql/upgrades')}, "A single server"`,
    );
  if (changesSeries({ from, to }) && nextSeries[seriesName(from)] !== seriesName(to))
    throw refused(
      `an upgrade from ${seriesName(from)} to ${seriesName(to)} is not supported`,
      `agent upgrade --to ${nextSeries[seriesName(from)] ?? seriesName(from)}`,
    );
  if (backups && !input.hasBackups)
    throw refused(
      'an upgrade begins with a backup, and no backup target is configured',
      `configure one (${docPage('mysql/backups')}), or add --no-backup`,
    );
  return { ...stampOf(input), goal, from, to, backups };
};

const canTakeBack = (order: UpgradeOrder, { votes, version, replicates, status }: UpgradeHost): boolean =>
  votes && replicates && version !== undefined && !isUpgraded(order, version) && status?.state !== 'busy';

/** Undefined if the request changes nothing. Throws if it is refused. */
export const orderFor = (input: RequestInput, request: UpgradeRequest): UpgradeOrder | undefined => {
  const { last, cluster } = input;
  const { goal, to } = request;
  if (last === undefined || last.ended)
    return last?.goal === goal && to === undefined ? undefined : begin(input, request);
  if (to !== undefined && to !== last.to)
    throw refused(
      `the upgrade to ${last.to} has not ended`,
      'agent upgrade --finish, or agent upgrade --rollback',
    );
  const next = { ...last, ...stampOf(input), backups: last.backups && request.backups };
  if (goal === 'upgrade' || goal === last.goal) {
    const movesAgain = last.goal === 'upgrade' && wasUndone(last, cluster);
    return movesAgain || next.backups !== last.backups ? { ...next, run: last.run } : undefined;
  }
  if (goal === 'rollback') {
    if (newVersionWrites(last, cluster) && !cluster.hosts.some((host) => canTakeBack(last, host)))
      throw refused(
        `there is no way back: no voter with ${last.from} replicates from the primary`,
        `repair its replication (agent status), or go on: agent upgrade --finish --yes`,
      );
    return { ...next, goal };
  }
  if (last.goal === 'upgrade') return { ...next, goal, run: last.run };
  const busy = cluster.hosts.find(
    ({ status, answers }) => status?.state === 'busy' || (!answers && !newVersionWrites(last, cluster)),
  );
  if (busy !== undefined)
    throw refused(
      `${busy.instance} may be in the middle of its rollback`,
      'try again when it replicates: agent upgrade',
    );
  return { ...next, goal };
};

/** What an order will do, for people. */
export const planOf = (order: UpgradeOrder, { hosts, primary }: UpgradeCluster): readonly string[] => {
  const { goal, from, to, backups } = order;
  const left = hosts.filter(({ version }) => version !== undefined && !isAtGoal(order, version));
  const names = (some: readonly UpgradeHost[]): string => some.map(({ instance }) => instance).join(', ');
  const moves = left.includes(primary);
  const replicas = left.filter((host) => host !== primary);
  const switchover = (version: string) =>
    moves && `${primary.instance} switches over to a host with ${version}: writes fail for some seconds`;
  const keeps = moves && goal === 'upgrade';
  const lines =
    goal === 'rollback'
      ? [
          switchover(from),
          `one at a time, each upgraded host moves its data aside, installs ${from} and is rebuilt${left.length === 0 ? '' : `: ${names(left)}`}`,
        ]
      : [
          `the packages of ${to} are downloaded${moves && changesSeries(order) ? ` (to see first what would break: agent upgrade --check --to ${to})` : ''}`,
          keeps &&
            `each host keeps its packages of ${from} for a rollback; with dnf, only if a repository still has them`,
          moves && backups && 'a replica takes a backup',
          replicas.length > 0 &&
            `one at a time, these replicas stop, install ${to} and catch up: ${names(replicas)}`,
          switchover(to),
          keeps &&
            `${primary.instance} keeps ${from} and replicates, until agent upgrade --finish or --rollback`,
          keeps &&
            changesSeries(order) &&
            'meanwhile it is not promoted, and acknowledges commits only if no other replica can',
          moves && !keeps && `${primary.instance} installs ${to} too`,
          !keeps && 'no way back is left',
        ];
  return [...lines, backups && changesSeries(order) && 'a replica takes a new backup'].filter(
    (line) => line !== false,
  );
};
