/** What makes a PostgreSQL cluster of three hosts, as the bench drives it. */
import { type Host, step } from '../../bed/index.ts';
import { type Cluster, idOf } from '../../cluster/cluster.ts';
import { untilReady } from '../parts/gaps.ts';

export interface Manager {
  readonly name: string;
  /** It runs on a host that boots with these enabled. */
  readonly units: readonly string[];
  /** For a host that is off. */
  configure?(host: Host, hosts: readonly Host[]): Promise<void>;
  /** Until it says that either replica could take over. */
  untilReady(cluster: Cluster): Promise<void>;
  switchover(primary: Host, to: Host): Promise<unknown>;
  /** The command that replaces this replica's data with a copy, and waits for it. */
  copyCommand(replica: Host): readonly string[];
}

export const agents: Manager = {
  name: 'hostkeel',
  units: ['hostkeel.service'],
  untilReady: (cluster) => untilReady(cluster, true),
  switchover: (primary, to) => primary.run(['agent', 'switchover', '--yes', '--to', idOf(to)]),
  copyCommand: () => ['agent', 'rebuild', '--anyway', '--discard', '--yes'],
};

/** Boots the cluster's hosts with one of the `managers`, and waits until it is ready. */
export const bootUnder = async (
  cluster: Cluster,
  manager: Manager,
  managers: readonly Manager[],
): Promise<void> => {
  const { hosts } = cluster;
  for (const host of hosts) {
    for (const unit of managers.flatMap(({ units }) => units)) await host.disable(unit);
    for (const unit of manager.units) await host.enable(unit);
    await manager.configure?.(host, hosts);
  }
  await Promise.all(hosts.map((host) => host.boot()));
  await step(`${manager.name}: a cluster of three`, () => manager.untilReady(cluster));
};
