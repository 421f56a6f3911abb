/** A host of each kind of cluster gets a new root from EC2, and its agent finds its data again. */
import { readFileSync, rmSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { CreateReplaceRootVolumeTaskCommand } from '@aws-sdk/client-ec2';
import { expect, it, onTestFinished } from 'vitest';
import { startAwsIn } from '../../../lab/aws/in-bed.ts';
import { blankDevice } from '../../../lab/bed/blank-device.ts';
import { createBed, type Host } from '../../../lab/bed/index.ts';
import { top } from '../../../lab/bed/paths.ts';
import { type Cluster, idOf } from '../../../lab/cluster/cluster.ts';
import { debian13Image } from '../../../lab/cluster/images.ts';
import { agent, overviewOf, until, untilConverged } from '../../../lab/cluster/look.ts';
import { attachDataVolumes, imageIdOf, registerImage } from '../../../lab/cluster/new-images.ts';
import { settledCluster } from '../../../lab/cluster/standing.ts';
import { version } from '../../../packaging/programs.ts';
import { recordPath } from '../../../src/model/image.ts';
import { layPulsar } from '../../support/pulsar/hosts.ts';

const long = 1_500_000;
const patiently = { timeout: 120_000, interval: 1_000 };

const expectTags = async (host: Host, server: string, collation = 'none'): Promise<void> => {
  expect(await agent(host, 'image', 'tags', `hostkeel:server=${server}`)).toMatchObject({
    code: 0,
    stdout: `hostkeel:server=${server}\nhostkeel:collation=${collation}\nhostkeel:release=${version}\n`,
  });
};

const replaceRoot = async ({ aws }: Pick<Cluster, 'aws'>, host: Host, ImageId: string): Promise<void> => {
  const { clients, rootVolumes } = aws.world;
  await clients.ec2.send(new CreateReplaceRootVolumeTaskCommand({ InstanceId: idOf(host), ImageId }));
  await until(
    'the task has succeeded',
    async () => (await rootVolumes.tasks()).at(-1)?.state === 'succeeded',
    async () => JSON.stringify([await rootVolumes.tasks(), await aws.unknownActions()]),
  );
  expect(imageIdOf(host)).toBe(ImageId);
};

/** `file`: one of its data, which a copy would make anew. */
const expectReturn = async (cluster: Cluster, host: Host, file: string): Promise<void> => {
  const made = (): number => statSync(join(host.root, file)).birthtimeMs;
  const before = made();
  await replaceRoot(cluster, host, await registerImage(cluster));
  await untilConverged(cluster.hosts, 600_000);
  expect(made()).toBe(before);
  await cluster.aws.assertNoUnknownActions();
};

it(
  'MariaDB: status calls an image old until the host has a new root; a bad image has no agent',
  async () => {
    const builtAt = new Date(Date.now() - 400.5 * 86_400_000);
    const cluster = await settledCluster({
      name: 'root-mariadb',
      prepare: async (host) => {
        await attachDataVolumes(host);
        utimesSync(join(host.root, recordPath), builtAt, builtAt);
      },
    });
    onTestFinished(cluster.down, 120_000);
    const [first, , host] = cluster.hosts as [Host, Host, Host];
    await expect.poll(async () => (await overviewOf(first))?.outcome, patiently).toBe('pass');
    expect(await agent(first, 'status')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(
        '400 days old; to roll out a new one: agent fleet image --group orders --to',
      ),
    });
    await expectTags(host, 'mariadb-10.11');
    expect(await agent(host, 'image', 'tags', 'hostkeel:server=mariadb-11.8')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('"tags: { server: mariadb-10.11, collation: none }"'),
    });

    await expectReturn(cluster, host, 'var/lib/mysql/ibdata1');
    const isNewer = async () =>
      (await overviewOf(first))?.members
        .filter(({ image }) => (image?.builtAt ?? 0) > builtAt.getTime())
        .map(({ instance }) => instance);
    await expect.poll(isNewer, patiently).toEqual([idOf(host)]);
    expect((await agent(first, 'status')).stdout).toMatch(/ IMAGE /);

    await replaceRoot(cluster, host, await registerImage(cluster, { bad: true }));
    await expect
      .poll(() => host.journal('hostkeel.service').catch(String), patiently)
      .toContain('status=1/FAILURE');
    expect(await overviewOf(host)).toBeUndefined();
  },
  long,
);

it.each([
  ['postgresql', 'postgresql-17', 'glibc-2.41 icu-76', 'var/lib/hostkeel-db/data/PG_VERSION'],
  ['mysql', 'mysql-9.7', 'none', 'var/lib/mysql/ibdata1'],
] as const)(
  '%s: the host returns with the files that it had',
  async (server, series, collation, file) => {
    const cluster = await settledCluster({
      name: `root-${server}`,
      server,
      prepare: (host) => attachDataVolumes(host),
    });
    onTestFinished(cluster.down, 120_000);
    const host = cluster.bed.host('orders-3');
    await expectTags(host, series, collation);
    await expectReturn(cluster, host, file);
  },
  long,
);

it(
  'Pulsar: the host returns with the files that it had',
  async () => {
    const cluster = await layPulsar('root-pulsar');
    onTestFinished(cluster.down, 120_000);
    for (const host of cluster.hosts) await attachDataVolumes(host);
    await cluster.bed.bootAll();
    await untilConverged(cluster.hosts, 600_000);
    const host = cluster.bed.host('orders-3');
    await expectTags(host, 'pulsar-4.0');
    await expectReturn(cluster, host, 'var/lib/zookeeper/myid');
  },
  long,
);

it(
  "cloud-init runs the user data again on a new root, and the modules' script mounts the volume as it is",
  async () => {
    const bed = await createBed({ name: 'root-cloud-init', image: await debian13Image() });
    onTestFinished(bed.down, 120_000);
    const aws = await startAwsIn(bed);
    onTestFinished(aws.stop);
    const { device, release } = await blankDevice(bed.directory, 256);
    onTestFinished(release);
    const { id, address } = await aws.world.runInstance({ address: '10.77.0.11' });
    const host = await bed.addHost({
      name: 'alone',
      address,
      instanceId: id,
      devices: { '/dev/sdf': device },
    });
    const script = readFileSync(join(top, 'packer/examples/modules/cluster/mount-volume.sh'), 'utf8');
    const userData = {
      bootcmd: [['sh', '-c', script, 'mount-volume', '/var/lib/mysql', '/dev/sdf']],
      runcmd: ['echo first boot >>/var/lib/mysql/boots'],
    };
    const NoCloud = {
      'meta-data': { 'instance-id': id },
      'user-data': `#cloud-config\n${JSON.stringify(userData)}`,
    };
    rmSync(join(host.root, 'etc/cloud/cloud-init.disabled'));
    await host.writeFile(
      '/etc/cloud/cloud.cfg.d/99_instance.cfg',
      JSON.stringify({ datasource: { NoCloud } }),
    );
    await host.boot();
    const boots = () => host.run(['cat', '/var/lib/mysql/boots']).catch(String);
    await expect.poll(boots, patiently).toBe('first boot\n');
    await replaceRoot({ aws }, host, await registerImage({ bed, aws }, { tags: {} }));
    await expect.poll(boots, patiently).toBe('first boot\nfirst boot\n');
    expect(await host.readFile('/etc/fstab')).toContain(' /var/lib/mysql ext4 ');
  },
  long,
);
