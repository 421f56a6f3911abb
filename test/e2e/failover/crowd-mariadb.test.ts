/** MariaDB with Orchestrator switches over and fails over while a pool holds every connection. */
import { agentYaml } from '../../../lab/cluster/cluster.ts';
import { describeCrowd } from './scenarios/crowd.ts';

describeCrowd({
  name: 'crowd-mariadb',
  connections: 40,
  yaml: agentYaml.replace('profile: mysql\n', '$&    options:\n      settings: { max_connections: 40 }\n'),
});
