/** How the stored Pulsar cluster is made. */
import { bakedPulsar, frugalJava } from '../../test/support/pulsar/hosts.ts';
import { layCluster, secrets, spreadOverZones } from '../cluster/cluster.ts';
import { untilAnswered, untilConverged } from '../cluster/look.ts';
import { forClusters } from '../image/baked.ts';
import { releasedDeb } from './released.ts';
import type { Recipe } from './stored.ts';

/** The messages are `order-1` and so on. The subscription has acknowledged the first ones, and the others are its backlog. */
export const storedTopic = {
  topic: 'persistent://public/default/orders',
  subscription: 'billing',
  messages: 10,
  acknowledged: 4,
} as const;

const secretName = 'orders/pulsar';

/** The shortest configuration, with small servers and short timers. */
const yaml = `cluster: { name: orders, provider: aws-asg, expected: 3, settle: 2s }
secrets: { provider: aws-secrets-manager, credentials: ${secretName} }
roles: { provider: ssm, path: /hostkeel }
timing: { cycle: 6s, forming_cycle: 3s, discovery: 10s, restart_interval: 1s }
services:
  zookeeper:
    profile: zookeeper
    options: { heap: 96MiB }
  bookkeeper:
    profile: bookkeeper
    options: { heap: 160MiB, direct_memory: 128MiB }
  broker:
    profile: broker
    options:
      heap: 256MiB
      direct_memory: 192MiB
      settings: { metadataStoreBatchingEnabled: false }
`;

const patienceMs = 900_000;

export const storedPulsar: Recipe = {
  paths: `var/lib/zookeeper var/lib/bookkeeper opt/pulsar/conf etc/default/hostkeel-*
    etc/systemd/system/hostkeel-zookeeper* etc/systemd/system/hostkeel-bookkeeper* etc/systemd/system/hostkeel-broker*`,

  lay: async (commit, world) => {
    const { image } = await bakedPulsar([], 'debian-12', await releasedDeb(commit));
    const cluster = await layCluster({
      name: 'stored-pulsar',
      yaml,
      memoryMb: 1_536,
      image: await forClusters(image, {
        'etc/systemd/system/hostkeel-.service.d/small.conf': `[Service]\nEnvironment="${frugalJava}"\n`,
      }),
      ...(world && { world }),
    });
    if (world === undefined) {
      await cluster.aws.world.putSecret(secretName, { peer: secrets.peer });
      await spreadOverZones(cluster);
    }
    return cluster;
  },

  play: async ({ bed, hosts }) => {
    const { topic, subscription, messages, acknowledged } = storedTopic;
    const host = bed.host('orders-1');
    const tool = (name: string, ...args: readonly string[]) =>
      host.run(['env', frugalJava, `/opt/pulsar/bin/${name}`, ...args], { timeoutMs: patienceMs });
    await bed.bootAll('started');
    await untilConverged(hosts, patienceMs);
    await untilAnswered(host, ['status'], 0, 'would be survived.', patienceMs);
    await tool('pulsar-admin', 'topics', 'create-subscription', topic, '-s', subscription);
    const texts = Array.from({ length: messages }, (_, at) => `order-${at + 1}`);
    await tool('pulsar-client', 'produce', topic, '--disable-batching', '-m', texts.join(','));
    await tool('pulsar-client', 'consume', topic, '-s', subscription, '-n', String(acknowledged));
    const stats = JSON.parse(await tool('pulsar-admin', 'topics', 'stats', topic));
    const backlog = stats.subscriptions[subscription].msgBacklog;
    if (backlog !== messages - acknowledged) throw new Error(`the backlog is ${backlog}`);
  },
};
