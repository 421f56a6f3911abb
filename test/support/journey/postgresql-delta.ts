/** The journey's step for a PostgreSQL replica that is rebuilt over its old data. */
import { expect } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { rolesOf, succeeds, untilWhole } from '../postgresql/cluster.ts';

/** The cluster has a backup. A file that is written anew gets another time of birth. */
export const rebuildsOverOldData = async (hosts: readonly Host[]): Promise<void> => {
  const [, replica] = await rolesOf(hosts);
  const birth = () => replica.run(['stat', '--format=%i %.9W', '/var/lib/hostkeel-db/data/base/1/1255']);
  const before = await birth();
  const rebuild = ['rebuild', '--anyway', '--discard'];
  expect(await succeeds(replica, ...rebuild, '--dry-run')).toContain('fetches what differs');
  await replica.run(['agent', ...rebuild, '--yes'], { timeoutMs: 400_000 });
  await untilWhole(hosts);
  expect(await replica.journal('hostkeel-db.fill.service')).toContain('restored from the repository');
  expect(await birth()).toBe(before);
};
