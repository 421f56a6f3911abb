/** Outside replicas and settings break the premises of a MariaDB cluster with Orchestrator: status and verdicts say so. */
import { agentYaml, hurried } from '../../../lab/cluster/cluster.ts';
import { mysqlPremises } from '../../support/failover/mysql-premises.ts';

mysqlPremises('mariadb', hurried(agentYaml, 'cycle: 6s'));
