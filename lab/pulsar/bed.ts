/** The Pulsar cluster of the bed, the demo, the soak and the bench: small servers, with their data on disks of their own. */
import { stringify } from 'yaml';
import { brokerSettings } from '../../test/support/pulsar/frugal.ts';
import { hook, pulsarImage } from '../../test/support/pulsar/hosts.ts';
import { defaultName } from '../bed/cli-usage.ts';
import type { Host } from '../bed/index.ts';
import { type Cluster, layCluster, secrets, spreadOverZones } from '../cluster/cluster.ts';
import { statePath } from '../cluster/data-disks.ts';
import { laySuccessor } from '../cluster/successor.ts';

export const pulsarSecretName = 'orders/pulsar';
/** The application's. It keeps all messages. */
export const namespace = 'shop/orders';
export const role = 'orders';
export const diskPaths = {
  ledger: '/ledgers',
  journal: '/journal',
  ZooKeeper: '/var/lib/zookeeper',
} as const;

export type Service = 'zookeeper' | 'bookkeeper' | 'broker';

export interface PulsarOptions {
  readonly name: string;
  /** The default: only TLS, and no client without a token. */
  readonly secure: boolean;
  /** Hosts, each with ZooKeeper and a bookie. Default 3. */
  readonly size?: number;
  /** How many of them have a broker. Default: all. */
  readonly brokers?: number;
  readonly settings?: { readonly [service in Service]?: object };
  readonly memoryMb?: number | undefined;
  readonly detached?: boolean;
}

export interface PulsarBed {
  /** Its `hosts` are the first ones; those of its bed are the present ones. */
  readonly cluster: Cluster;
  readonly secure: boolean;
  hostsWith(service: Service): readonly Host[];
  /** Terminates the host, and returns a blank one with its services, which is off. */
  replace(lost: Host, address?: string): Promise<Host>;
}

/** The agents' timers are short. Those by which the servers notice a loss are the defaults. */
export const pulsarYaml = ({ secure, size = 3, settings = {} }: PulsarOptions): string => {
  const service = (profile: Service, options: object, preset: object = {}) => ({
    profile,
    options: { ...options, ...(!secure && { tls: 'off' }), settings: { ...preset, ...settings[profile] } },
  });
  const broker = {
    heap: '256MiB',
    direct_memory: '192MiB',
    tenants: {
      shop: {
        namespaces: {
          orders: {
            retention: { time: 'unlimited' },
            ...(secure && { grants: { [role]: ['produce', 'consume'] } }),
          },
        },
      },
    },
  };
  return stringify({
    cluster: { name: 'orders', provider: 'aws-asg', expected: size, settle: '2s', termination_hook: hook },
    secrets: { provider: 'aws-secrets-manager', credentials: pulsarSecretName },
    roles: { provider: 'ssm', path: '/hostkeel' },
    timing: { cycle: '6s', forming_cycle: '3s', discovery: '10s', restart_interval: '1s' },
    services: {
      zookeeper: service('zookeeper', {
        heap: '96MiB',
        data: diskPaths.ZooKeeper,
      }),
      bookkeeper: service('bookkeeper', {
        heap: '160MiB',
        direct_memory: '128MiB',
        journal: diskPaths.journal,
        ledgers: [diskPaths.ledger],
        racks: 'zone',
      }),
      broker: service('broker', broker, brokerSettings),
      ...(secure && { 'pulsar-client': { profile: 'pulsar-client', options: { role: 'admin' } } }),
    },
  });
};

const tagsOf = (hasBroker: boolean): { readonly [name: string]: string } =>
  hasBroker ? {} : { 'hostkeel:services': 'zookeeper,bookkeeper' };

/** Blank hosts in three zones, not booted. */
export const layPulsarBed = async (options: PulsarOptions): Promise<PulsarBed> => {
  const { name, secure, size = 3, brokers = size, memoryMb = 1536, detached = false } = options;
  const cluster = await layCluster({
    name,
    size,
    memoryMb,
    detached,
    yaml: pulsarYaml(options),
    image: await pulsarImage(),
    tags: (number) => tagsOf(number < brokers),
  });
  const { bed, aws, hosts } = cluster;
  try {
    await aws.world.putSecret(pulsarSecretName, {
      peer: secrets.peer,
    });
    await spreadOverZones({ aws, hosts });
    for (const host of hosts) {
      for (const path of [statePath, ...Object.values(diskPaths)]) await host.attachDisk(path);
    }
  } catch (error) {
    await cluster.down();
    throw error;
  }
  const withBroker = new Set(hosts.slice(0, brokers));
  return {
    cluster,
    secure,
    hostsWith: (service) => bed.hosts.filter((host) => service !== 'broker' || withBroker.has(host)),
    replace: async (lost, address) => {
      const host = await laySuccessor(cluster, lost, address);
      if (withBroker.delete(lost)) withBroker.add(host);
      return host;
    },
  };
};

export const serviceUrlOf = ({ secure, hostsWith }: PulsarBed): string => {
  const brokers = hostsWith('broker').map(({ address }) => `${address}:${secure ? 6651 : 6650}`);
  return `${secure ? 'pulsar+ssl' : 'pulsar'}://${brokers.join(',')}`;
};

/** How a person reaches a secure bed. */
export const clientHints = (pulsar: PulsarBed): string => {
  const { name, namespace: network } = pulsar.cluster.bed;
  const exec = `npm run -s bed -- exec ${name === defaultName ? '' : `--name ${name} `}${pulsar.hostsWith('broker')[0]?.name} --`;
  return `Pulsar's tools on a broker's host log in as a superuser:
  ${exec} /opt/pulsar/bin/pulsar-client produce ${namespace}/hello -m hello
  ${exec} /opt/pulsar/bin/pulsar-client consume ${namespace}/hello -s mine -p Earliest
Your own client runs behind ip netns exec ${network}, and uses ${namespace} at ${serviceUrlOf(pulsar)} with:
  ${exec} agent authority
  ${exec} agent token ${role}`;
};
