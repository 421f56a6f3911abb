/** All hosts lose power, and only the replicas return: one of them becomes the primary, with every commit. */
import { expect, it, onTestFinished } from 'vitest';
import { describeSeen, faultsOf, startLoad } from '../../../lab/client/load.ts';
import { agentYaml, layCluster, postgresqlYaml, withoutOrchestrator } from '../../../lab/cluster/cluster.ts';
import { attachDataDisks } from '../../../lab/cluster/data-disks.ts';
import { rolesOf } from '../../support/postgresql/cluster.ts';

const synced = withoutOrchestrator(agentYaml, 'settings: { sync_relay_log: 1 }');

it.each([
  ['postgresql', postgresqlYaml],
  ['mysql', synced],
] as const)(
  '%s goes on without its primary',
  async (server, yaml) => {
    const cluster = await layCluster({ name: 'blackout', server, yaml });
    onTestFinished(() => cluster.down(), 120_000);
    for (const host of cluster.hosts) await attachDataDisks(host);
    await cluster.bed.bootAll();
    const [primary, ...replicas] = await rolesOf(cluster.hosts);
    const load = await startLoad(cluster, { idle: false });
    await load.untilAcknowledged(Date.now() + 3_000, [primary]);
    await Promise.all(cluster.hosts.map((host) => host.pullPlug()));
    await Promise.all(replicas.map((host) => host.boot()));
    await load.untilAcknowledged(Date.now(), replicas, 180_000);
    const seen = await load.stop(replicas);
    console.log(describeSeen(`${server} after a blackout`, seen));
    expect(faultsOf(seen)).toEqual([]);
  },
  900_000,
);
