/** MariaDB's stored configuration is changed from a machine that is no member, under load. */
import { agentYaml, hurried } from '../../../lab/cluster/cluster.ts';
import { storedConfigurationOf } from '../../support/configuration/database.ts';

storedConfigurationOf({
  name: 'stored-maria',
  yaml: hurried(agentYaml, 'cycle: 10s', 'discovery: 10s', 'restart_interval: 1s'),
  service: 'mysql',
  setting: { max_digest_length: 777 },
  query: 'SELECT @@max_digest_length',
  rollback: { value: '1024', cost: 'a switchover; about' },
  fatal: { default_tmp_storage_engine: 'absent' },
});
