/** PostgreSQL switches over, fails over and rewinds while a pool holds every connection. */
import { postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { describeCrowd } from './scenarios/crowd.ts';

describeCrowd({
  name: 'crowd-pg',
  server: 'postgresql',
  connections: 100,
  yaml: postgresqlYaml,
});
