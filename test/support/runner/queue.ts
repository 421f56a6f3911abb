/**
 * The order of test files. Those that take minutes begin first: one that began last would run alone. Those that mostly wait for
 * timers take turns with those that mostly compute.
 */
import { BaseSequencer, type TestSpecification } from 'vitest/node';

const long = [
  'trouble/crash-group.variation',
  'trouble/second-loss.variation',
  'failover/losses',
  'integration/pulsar/cluster.variation',
  'integration/package/install',
  'forming/mysql',
  'failover/agents',
  'failover/guards',
  'image/bake',
  'integration/start',
  'trouble/begun',
  'pulsar/together',
  'failover/switchovers',
  'integration/mysql/backup',
  'trouble/faults-aws',
  'services/postgresql-backups',
  'trouble/adopted.variation',
  'failover/successors',
  'integration/terraform',
  'trouble/lost-zone',
  'image/pulsar',
  'forming/formed',
  'integration/package/contents',
  'trouble/replaced',
  'integration/mysql/mysql-failover',
  'integration/pulsar/security',
  'integration/mysql/waiting',
  'trouble/secrets',
  'integration/mysql/moments',
  'trouble/crash',
  'services/postgresql',
  'trouble/waiting',
  'integration/zookeeper/truth',
  'trouble/faults',
  'services/shop',
  'failover/fast',
  'integration/mysql/mysql-backup',
  'forming/preinstalled',
  'integration/mysql/mysql-copy',
  'integration/mysql/takeover',
  'integration/mysql/mysql-join.variation',
  'conformance/failover',
  'conformance/no-promotion',
];

const rankOf = ({ moduleId }: TestSpecification): number => {
  const at = long.findIndex((name) => moduleId.endsWith(`/${name}.test.ts`));
  return at === -1 ? long.length : at;
};

export class LongFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => rankOf(a) - rankOf(b));
  }
}
