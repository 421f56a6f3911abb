/** Outside replicas and settings break the premises of a MySQL cluster: status and verdicts say so. */
import { agentYaml, hurried, withoutOrchestrator } from '../../../lab/cluster/cluster.ts';
import { mysqlPremises } from '../../support/failover/mysql-premises.ts';

mysqlPremises('mysql', hurried(withoutOrchestrator(agentYaml), 'cycle: 6s'));
