/** MariaDB with Orchestrator replaces a primary whose disk is stalled or full, and keeps one that is only slow. */
import { agentYaml } from '../../../lab/cluster/cluster.ts';
import { describeDisks } from './scenarios/disks.ts';

describeDisks({
  name: 'disks-my',
  yaml: agentYaml,
  service: 'mysql',
  lock: 'FLUSH TABLES WITH READ LOCK; DO SLEEP(12)',
  bulk: "CREATE TABLE client.bulk (n INT PRIMARY KEY, v TEXT) SELECT seq AS n, REPEAT('x', 1000) AS v FROM client.seq_1_to_10000",
});
