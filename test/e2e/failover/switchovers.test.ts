/** One cluster whose hosts run two versions of the agent fails over, and then moves its writes on purpose. */
import { agentYaml } from '../../support/cluster/cluster.ts';
import { shareCluster } from '../../support/cluster/shared.ts';
import { settledCluster } from '../../support/cluster/standing.ts';

/** A planned takeover may be stopped by a pause of the cluster, which each agent comes to know of soon. */
const yamlAtBoot = `${agentYaml}    options:
      hooks: { veto: { graceful: true, failover: true } }
timing: { cycle: 5s }
`;

shareCluster(() => settledCluster({ name: 'switchovers', yamlAtBoot }));

await import('./scenarios/mixed.ts');
await import('./scenarios/switchover.ts');
