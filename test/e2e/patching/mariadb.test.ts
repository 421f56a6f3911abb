/** MariaDB with Orchestrator gets new images by root volume replacement, also with power losses and a bad image. */
import { agentYaml, hurried } from '../../../lab/cluster/cluster.ts';
import { describeRolls } from './scenarios/roll.ts';

describeRolls({ name: 'roll-mariadb', yaml: hurried(agentYaml) });
