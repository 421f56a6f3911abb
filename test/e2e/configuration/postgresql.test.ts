/** PostgreSQL's stored configuration is changed from a machine that is no member, under load. */
import { hurried, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { storedConfigurationOf } from '../../support/configuration/database.ts';

storedConfigurationOf({
  name: 'stored-pg',
  server: 'postgresql',
  yaml: hurried(postgresqlYaml, 'cycle: 10s', 'discovery: 10s', 'restart_interval: 1s'),
  service: 'db',
  setting: { max_locks_per_transaction: 777 },
  query: 'SHOW max_locks_per_transaction',
  rollback: { value: '64', cost: 'a switchover; then no writes while the new primary restarts' },
  fatal: { huge_pages: 'on', huge_page_size: '4MB' },
  preload: { setting: 'shared_preload_libraries', value: 'pg_stat_statements' },
});
