/** ZooKeeper regains its redundancy by itself: after a replacement at a new address, and after a torn log on a full disk. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { type Cluster, layCluster, prepareHost, secretName } from '../../../lab/cluster/cluster.ts';
import { overviewOf, sentenceOf, until, untilConverged } from '../../../lab/cluster/look.ts';
import { foundBy, frugalJava, pulsarImage, startsOf, untilWell } from '../../support/pulsar/hosts.ts';

const yaml = `cluster: { name: orders, provider: aws-asg, expected: 3 }
secrets: { provider: aws-secrets-manager, credentials: ${secretName} }
roles: { provider: ssm }
timing: { cycle: 10s, discovery: 10s, restart_interval: 1h }
services: { zookeeper: { profile: zookeeper, options: { heap: 64MiB, tls: off } } }
`;
const unit = 'hostkeel-zookeeper.service';
const data = '/var/lib/zookeeper';

let cluster: Cluster;

const client = (host: Host, ...command: readonly string[]): Promise<string> =>
  host.run(
    ['env', frugalJava, 'java', '-cp', '/opt/pulsar/lib/*', 'org.apache.zookeeper.ZooKeeperMain', ...command],
    { timeoutMs: 120_000 },
  );

const sentences = async (): Promise<string> =>
  (await Promise.all(cluster.bed.hosts.map(sentenceOf))).join('; ');

beforeAll(async () => {
  cluster = await layCluster({ name: 'quorum', yaml, image: await pulsarImage() });
  await cluster.bed.host('orders-1').attachDisk(data, 256);
  await cluster.bed.bootAll();
  await untilConverged(cluster.hosts);
  await client(cluster.bed.host('orders-1'), 'create', '/kept', 'acknowledged');
}, 900_000);
afterAll(async () => {
  await cluster?.aws.stop();
  await cluster?.bed.down();
}, 120_000);

it('repairs a torn log once its disk has room, and keeps the old files', async () => {
  const host = cluster.bed.host('orders-1');
  await host.run(['sh', '-c', `printf ZKL > ${data}/version-2/log.ff00000001`]);
  await host.disk(data).fill();
  await host.run(['systemctl', 'kill', '--signal=KILL', unit]);
  await until('the cause is named', async () => /is (too )?full/.test(await sentenceOf(host)), sentences);
  await host.disk(data).mend();
  await untilConverged(cluster.hosts);
  expect(await host.run(['sh', '-c', `cat ${data}/damaged-*/log.ff00000001`])).toBe('ZKL');
  expect(await host.journal('hostkeel.service')).toContain('the old files are kept');
  expect(await client(host, 'get', '/kept')).toContain('acknowledged');
}, 600_000);

it('loads the address of a replacement without the restart interval, and then survives the loss of the leader', async () => {
  const { bed, aws, group } = cluster;
  // The highest slot wins an election between equals, and the others then need its address.
  const slots = await Promise.all(bed.hosts.map((host) => host.readFile(`${data}/myid`)));
  const lost = bed.hosts[slots.indexOf('3\n')] as Host;
  const others = bed.hosts.filter(({ name }) => name !== lost.name);
  const starts = () => Promise.all(others.map((host) => startsOf(host, unit)));
  const before = await starts();
  await bed.removeHost(lost.name);
  await aws.world.terminate(lost.instanceId ?? '');
  const address = '10.77.0.24';
  const { id } = await aws.world.addInstance(group.name, { address });
  const heir = await bed.addHost({ name: 'orders-4', address, memoryMb: 512, instanceId: id });
  await prepareHost(heir, aws, yaml);
  await heir.boot();
  await until(
    'a loss would be survived',
    async () => (await overviewOf(heir))?.survives === true,
    sentences,
    300_000,
    1_000,
  );
  await untilWell(bed.hosts);
  expect(await starts()).toEqual(before.map((count) => count + 1));
  const modes = await Promise.all(bed.hosts.map((host) => foundBy(host, 'zookeeper', 'serving')));
  await bed.removeHost((bed.hosts[modes.indexOf('leader')] as Host).name);
  const writes = () =>
    client(bed.hosts[0] as Host, 'set', '/kept', 'later').then(
      () => true,
      () => false,
    );
  await until('a write commits', writes, sentences);
}, 900_000);
