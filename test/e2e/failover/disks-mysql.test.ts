/** MySQL without Orchestrator replaces a primary whose disk is stalled or full, and keeps one that is only slow. */
import { agentYaml, withoutOrchestrator } from '../../../lab/cluster/cluster.ts';
import { describeDisks } from './scenarios/disks.ts';

describeDisks({
  name: 'disks-mysql',
  server: 'mysql',
  yaml: withoutOrchestrator(agentYaml),
  service: 'mysql',
  lock: 'FLUSH TABLES WITH READ LOCK; DO SLEEP(12)',
  bulk: `CREATE TABLE client.bulk (n INT PRIMARY KEY, v TEXT);
    INSERT INTO client.bulk WITH RECURSIVE s (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < 1000)
    SELECT n, REPEAT('x', 10000) FROM s`,
});
