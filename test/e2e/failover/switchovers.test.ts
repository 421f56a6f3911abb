/** One cluster whose hosts run two versions of the agent fails over, changes its durability, and moves its writes on purpose. */
import { agentYaml } from '../../../lab/cluster/cluster.ts';
import { shareCluster } from '../../../lab/cluster/shared.ts';
import { settledCluster } from '../../../lab/cluster/standing.ts';

/** A switchover may be stopped by a pause of the cluster, which each agent comes to know of soon. */
const yamlAtBoot = `${agentYaml}    options:
      hooks: { veto: { graceful: true, failover: true } }
timing: { cycle: 5s }
`;

shareCluster(() => settledCluster({ name: 'switchovers', yamlAtBoot }));

await import('./scenarios/mixed.ts');
await import('./scenarios/durability.ts');
await import('./scenarios/switchover.ts');
