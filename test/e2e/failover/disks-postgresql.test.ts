/** PostgreSQL replaces a primary whose disk is stalled or full, and keeps one that is only slow. */
import { postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { describeDisks } from './scenarios/disks.ts';

describeDisks({
  name: 'disks-pg',
  server: 'postgresql',
  yaml: postgresqlYaml,
  service: 'db',
  lock: 'LOCK client.numbers; SELECT pg_sleep(12)',
  bulk: "CREATE TABLE client.bulk AS SELECT n, repeat('x', 1000) AS v FROM generate_series(1, 10000) AS n",
});
