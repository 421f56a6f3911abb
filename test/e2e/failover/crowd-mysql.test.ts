/** MySQL without Orchestrator switches over and fails over while a pool holds every connection. */
import { agentYaml, withoutOrchestrator } from '../../../lab/cluster/cluster.ts';
import { describeCrowd } from './scenarios/crowd.ts';

describeCrowd({
  name: 'crowd-mysql',
  server: 'mysql',
  connections: 40,
  yaml: withoutOrchestrator(agentYaml, 'settings: { max_connections: 40 }'),
});
