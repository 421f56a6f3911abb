/** Files that take minutes though they are short to read begin first: one that began last would run alone. */
import { BaseSequencer, type TestSpecification } from 'vitest/node';

const long = [
  'trouble/crash-group.variation',
  'trouble/last-resort',
  'trouble/second-loss.variation',
  'trouble/replaced',
  'trouble/faults-aws',
  'trouble/adopted',
  'trouble/begun',
  'trouble/crash',
  'trouble/secrets',
  'trouble/lost-zone',
  'trouble/waiting',
  'trouble/faults',
  'trouble/surroundings',
  'trouble/unspoken',
  'trouble/copied',
  'trouble/governor',
  'failover/returns',
  'failover/loss',
  'failover/switchover',
  'failover/successor',
  'failover/partition',
  'failover/mixed',
  'failover/semi-sync',
  'failover/fast',
  'forming/steady',
  'forming/bootstrap',
  'integration/pulsar/cluster',
  'integration/package/contents',
  'integration/package/install',
  'integration/mysql/backup',
  'integration/mysql/moments',
  'integration/mysql/mysql-backup',
  'integration/zookeeper/truth',
  'integration/mysql/mysql-failover',
  'integration/mysql/mysql-join.variation',
  'integration/mysql/mysql-copy',
  'integration/mysql/mysql',
  'integration/mysql/takeover',
  'integration/mysql/boot',
  'integration/mysql/mariadb-failover',
  'integration/mysql/mariadb',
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
