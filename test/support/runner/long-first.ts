/** Files that take minutes though they are short to read begin first: one that began last would run alone. */
import { BaseSequencer, type TestSpecification } from 'vitest/node';

const long = [
  'trouble/replaced',
  'trouble/last-resort',
  'trouble/faults-aws',
  'trouble/begun',
  'trouble/adopted',
  'trouble/crash',
  'trouble/lost-zone',
  'failover/successor',
  'integration/pulsar/cluster',
  'integration/package/contents',
  'integration/mysql/mysql-join',
  'integration/mysql/mysql-copy',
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
