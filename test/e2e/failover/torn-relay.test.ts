/** A MariaDB replica streams again by itself, whichever of its replication's files a power loss has left empty. */
import { expect, it } from 'vitest';
import { must } from '../../../lab/bed/run.ts';
import { untilConverged } from '../../../lab/cluster/look.ts';
import { cluster, shareCluster } from '../../../lab/cluster/shared.ts';
import { primaryHostOf, settledCluster, streamsFrom, untilStreamed } from '../../../lab/cluster/standing.ts';

shareCluster(() => settledCluster({ name: 'torn-relay' }));

it.each(['master.info', 'relay-log.info', '*relay*.index', '*relay*.0*'])('%s', async (files) => {
  const { hosts } = cluster;
  const primary = await primaryHostOf(hosts);
  const [replica = primary] = hosts.filter((host) => host !== primary);
  // So that the files exist after the power loss.
  await replica.run(['sync', '--file-system', '/var/lib/mysql']);
  await replica.pullPlug();
  await must([
    'chroot',
    replica.root,
    'sh',
    '-ec',
    `cd /var/lib/mysql; ls ${files}; truncate --size=0 ${files}`,
  ]);
  await replica.boot('started');
  await untilStreamed(hosts, `after ${files}`, 120_000);
  await untilConverged(hosts);
  expect(await streamsFrom(replica)).toBe(primary.address);
});
