/** PostgreSQL gets new images by root volume replacement, also with power losses and a bad image. */
import { hurried, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { describeRolls } from './scenarios/roll.ts';

describeRolls({ name: 'roll-pg', server: 'postgresql', yaml: hurried(postgresqlYaml) });
