/** A replica whose new root volume gives the server's user another id keeps its data. */
import { expect, it, onTestFinished } from 'vitest';
import { agentYaml, postgresqlYaml } from '../../../lab/cluster/cluster.ts';
import { dataPathOf } from '../../../lab/cluster/data-disks.ts';
import { attachDataVolumes } from '../../../lab/cluster/new-images.ts';
import { settledCluster } from '../../../lab/cluster/standing.ts';
import { untilWhole } from '../../support/postgresql/cluster.ts';

it.for([
  { server: 'postgresql', yaml: postgresqlYaml, user: 'postgres', file: 'data/PG_VERSION' },
  { server: 'mariadb', yaml: agentYaml, user: 'mysql', file: 'ibdata1' },
] as const)(
  '$server streams again without a copy',
  { timeout: 1_800_000 },
  async ({ server, yaml, user, file }) => {
    const cluster = await settledCluster({
      name: 'new-user-id',
      server,
      yaml,
      prepare: (host) => attachDataVolumes(host),
    });
    onTestFinished(() => cluster.down(), 120_000);
    const primary = await untilWhole(cluster.hosts);
    const replica = cluster.hosts.find((host) => host !== primary) ?? expect.fail('there is no replica');
    const path = dataPathOf(replica);
    const identity = () => replica.run(['stat', '-c', '%U:%G %i %w', `${path}/${file}`]);
    const before = await identity();

    // The bed has one image. So the data gets the ids of another account, and its top directory those that mount-volume.sh gives it.
    const disown = `systemctl stop hostkeel; systemctl stop ${server === 'mariadb' ? server : 'hostkeel-db'}
    chown -hR --from=${user} daemon ${path}; chown -hR --from=:${user} :daemon ${path}; chown ${user}: ${path}`;
    await replica.run(['sh', '-ec', disown], { timeoutMs: 300_000 });
    await replica.powerOff();
    await cluster.bed.replaceRoot(replica.name, { imageId: 'ami-0d1a6e8f2b7c94a02' });
    await replica.boot('started');

    expect(await untilWhole(cluster.hosts)).toBe(primary);
    expect(await identity()).toBe(before);
  },
);
