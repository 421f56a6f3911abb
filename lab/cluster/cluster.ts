/** A cluster as its users have it: an Auto Scaling group of blank hosts, a secret, and one small file on each host. */
import { join } from 'node:path';
import { startAwsIn } from '../aws/in-bed.ts';
import type { Aws, Group } from '../aws/index.ts';
import { type Bed, createBed, type Host, type Image, shortHash } from '../bed/index.ts';
import { withLock } from '../bed/lock.ts';
import { cacheRoot } from '../bed/paths.ts';
import { driverOf } from '../database/index.ts';
import { clusterImage, type Installation } from './images.ts';
import { untilConverged } from './look.ts';
import { allowOwn } from './policy.ts';

export const secretName = 'orders/mysql';

/** Values that can be recognised wherever they should not be. */
export const secrets = {
  orchestrator: 'S3cret-orchestrator-9f2c',
  replication: 'S3cret-replication-51ad',
  monitor: 'S3cret-monitor-c07e',
  peer: 'S3cret-peer-key-8b31d6f04a7c92e5d1',
} as const;

export const postgresqlSecretName = 'orders/postgresql';

/** `db`: the password of the user `shop`. */
export const postgresqlSecrets = {
  replication: secrets.replication,
  peer: secrets.peer,
  db: 'S3cret-shop-3e7a',
} as const;

/** The whole configuration of a host of a cluster of so many members. */
export const agentYamlFor = (expected: number): string => `cluster:
  name: orders
  provider: aws-asg
  expected: ${expected}
secrets:
  provider: aws-secrets-manager
  credentials: ${secretName}
roles:
  provider: ssm
  path: /hostkeel
services:
  mysql:
    profile: mysql
  orchestrator:
    profile: orchestrator
    depends_on: [mysql]
`;

export const agentYaml: string = agentYamlFor(3);

/**
 * The file with short timers, for a scenario that does not test how long a member list takes to settle. `timing`: further keys of that
 * section.
 */
export const hurried = (yaml: string, ...timing: readonly string[]): string =>
  `${yaml.replace('cluster:\n', 'cluster:\n  settle: 2s\n')}timing: { ${['forming_cycle: 2s', ...timing].join(', ')} }\n`;

/** The same file without that service, so that the agents elect. `options`: further lines of the database's options. */
export const withoutOrchestrator = (yaml: string, ...options: readonly string[]): string =>
  yaml
    .replace(/^ {2}orchestrator:\n( {4}.*\n)+/m, '')
    .replace(
      /profile: mysql\n( {4}options:\n)?/,
      `profile: mysql\n    options:\n${options.map((line) => `      ${line}\n`).join('')}`,
    );

/** The same file for a cluster in which Orchestrator goes first. */
export const withOrchestratorFirst = (yaml: string): string =>
  yaml.replace(
    /profile: mysql\n( {4}options:\n)?/,
    'profile: mysql\n    options:\n      failover_first: orchestrator\n',
  );

/** The same file with PostgreSQL as its one service. It needs `memory`, because a host of the bed sees that of the whole machine. */
export const withPostgresql = (yaml: string): string =>
  yaml.replace(secretName, postgresqlSecretName).replace(
    /^services:\n( .*\n)+/m,
    `services:
  db:
    profile: postgresql
    options:
      replication: true
      database: shop
      memory: 512MiB
`,
  );

export const postgresqlYaml: string = withPostgresql(agentYaml);

export interface Cluster {
  readonly bed: Bed;
  readonly aws: Aws;
  readonly group: Group;
  readonly hosts: readonly Host[];
  down(): Promise<void>;
}

export const idOf = ({ name, instanceId }: Host): string => {
  if (instanceId === undefined) throw new Error(`${name} is no instance`);
  return instanceId;
};

/** Before the hosts boot. Otherwise they are all in one zone, of which status warns. */
export const spreadOverZones = async ({ aws, hosts }: Pick<Cluster, 'aws' | 'hosts'>): Promise<void> => {
  for (const [at, host] of hosts.entries()) await aws.world.setZone(idOf(host), `eu-west-1${'abc'[at % 3]}`);
};

export interface ClusterOptions {
  readonly name: string;
  /** Hosts laid out. Default 3. */
  readonly size?: number;
  /** Instances in the group. Default: all hosts. */
  readonly listed?: number;
  readonly yaml?: string;
  /** A formed cluster's file from the boot on that the test sees: what it was formed with is shared and saved. */
  readonly yamlAtBoot?: string;
  /** A formed cluster's hosts, which are off, before that boot. */
  readonly prepare?: (host: Host, aws: Aws) => Promise<void>;
  /** Limit of each host in MiB. Default: `defaultMemoryMb`. */
  readonly memoryMb?: number;
  /** Each host of a cluster that is laid out gets a cgroup for processor time. */
  readonly cpuGroup?: true;
  /** Folder of other programs than those of the package. */
  readonly dist?: string;
  /** Default MariaDB. */
  readonly server?: Installation;
  /** Default: `clusterImage`. */
  readonly image?: Image;
  /** Further tags of each instance, by its number from 0 on. */
  readonly tags?: (number: number) => { readonly [name: string]: string };
  readonly detached?: boolean;
  /** Of `worldOf`, instead of a new group and secret. */
  readonly world?: string;
}

export const environmentOf = (aws: Pick<Aws, 'environment'>): string =>
  Object.entries(aws.environment)
    .map(([name, value]) => `Environment=${name}=${value}`)
    .join('\n');

/** For commands at a shell of the host, as pam_env reads it. */
export const showAwsToLogins = (host: Host, aws: Pick<Aws, 'environment'>): Promise<void> =>
  host.writeFile('/etc/environment', `${environmentOf(aws).replaceAll(/^Environment=/gm, '')}\n`);

export const showAwsToAllUnits = (host: Host, aws: Pick<Aws, 'environment'>): Promise<void> =>
  host.writeFile(
    '/etc/systemd/system.conf.d/aws.conf',
    `[Manager]\n${environmentOf(aws).replaceAll(/^/gm, 'Default')}\n`,
  );

/** The agent's file, and where AWS is: all that distinguishes one host of an image from another is its metadata. */
export const prepareHost = async (host: Host, aws: Pick<Aws, 'environment'>, yaml: string): Promise<void> => {
  await host.writeFile('/etc/hostkeel/agent.yaml', yaml);
  await host.writeFile(
    '/etc/systemd/system/hostkeel.service.d/aws.conf',
    `[Service]\n${environmentOf(aws)}\n`,
  );
  if (driverOf(host).name === 'postgresql') await showAwsToAllUnits(host, aws);
  await showAwsToLogins(host, aws);
};

const yamlOf = ({ yaml, server }: ClusterOptions): string =>
  yaml ?? (server === 'postgresql' ? postgresqlYaml : agentYaml);

/** An idle MySQL and its agent take 700 MiB, and a verification needs 500 MiB beside them. */
const defaultMemoryMb = ({ server }: ClusterOptions): number =>
  server === 'mysql' || server === 'percona' ? 1_536 : 1_024;

const addresses = (size: number): readonly string[] =>
  Array.from({ length: size }, (_, i) => `10.77.0.${11 + i}`);

const layHosts = async (
  { bed, aws, group }: Pick<Cluster, 'bed' | 'aws' | 'group'>,
  options: ClusterOptions,
): Promise<readonly Host[]> => {
  const hosts: Host[] = [];
  for (const [i, address] of addresses(options.size ?? 3).entries()) {
    const id = group.instances.find((x) => x.address === address)?.id;
    const host = await bed.addHost({
      name: `orders-${i + 1}`,
      address,
      memoryMb: options.memoryMb ?? defaultMemoryMb(options),
      ...(options.cpuGroup && { cpuGroup: true }),
      ...(id === undefined ? {} : { instanceId: id }),
    });
    await prepareHost(host, aws, yamlOf(options));
    // A person who experiments may configure backups.
    if (options.detached) await showAwsToAllUnits(host, aws);
    hosts.push(host);
  }
  return hosts;
};

const imageOf = async ({ image, dist, server }: ClusterOptions): Promise<Image> =>
  image ?? clusterImage(dist, server);

/** Bed and AWS that end together, also when `fill` fails. */
const started = async (
  options: ClusterOptions,
  fill: (bed: Bed, aws: Aws) => Promise<{ readonly group: Group; readonly hosts: readonly Host[] }>,
): Promise<Cluster> => {
  const image = await imageOf(options);
  const bed = await createBed({ name: options.name, image, detached: options.detached ?? false });
  try {
    const aws = await startAwsIn(bed, options.detached);
    const filled = await fill(bed, aws);
    const down = async (): Promise<void> => {
      await aws.stop();
      await bed.down();
    };
    return { bed, aws, ...filled, down };
  } catch (error) {
    await bed.down();
    throw error;
  }
};

const newWorld = async ({ world }: Aws, options: ClusterOptions): Promise<Group> => {
  if (options.server === 'postgresql') await world.putSecret(postgresqlSecretName, postgresqlSecrets);
  else await world.putSecret(secretName, secrets);
  const listed = addresses(options.size ?? 3).slice(0, options.listed ?? options.size ?? 3);
  return world.createGroup({
    name: 'orders',
    instances: listed.map((address, i) => ({ address, tags: { Name: 'orders', ...options.tags?.(i) } })),
  });
};

/** What AWS holds for a cluster that is about to be shut down. */
export const worldOf = async ({ aws, group, hosts }: Cluster): Promise<string> => {
  // A switchover at the shutdown would be missing in the saved role store.
  await Promise.all(hosts.map((h) => h.exec(['systemctl', 'stop', 'hostkeel.shutdown.service'])));
  return JSON.stringify({ aws: await aws.world.save(), group });
};

const restoreWorld = async ({ world }: Aws, saved: string): Promise<Group> => {
  const { aws, group } = JSON.parse(saved) as { aws: string; group: Group };
  await world.restore(aws);
  return group;
};

/** Blank hosts, laid out and not booted. */
export const layCluster = (options: ClusterOptions): Promise<Cluster> =>
  started(options, async (bed, aws) => {
    const group = await (options.world === undefined
      ? newWorld(aws, options)
      : restoreWorld(aws, options.world));
    const hosts = await layHosts({ bed, aws, group }, options);
    // In a cluster that is left running, the user may configure anything.
    if (options.detached !== true) await allowOwn(aws, hosts, ['orders']);
    return { group, hosts };
  });

const bootFormed = async (
  { bed, aws, hosts }: Cluster,
  { yamlAtBoot, prepare }: ClusterOptions,
): Promise<void> => {
  for (const host of hosts) {
    if (yamlAtBoot !== undefined) await host.writeFile('/etc/hostkeel/agent.yaml', yamlAtBoot);
    await prepare?.(host, aws);
  }
  await allowOwn(aws, hosts, ['orders']);
  await bed.bootAll();
};

/**
 * A cluster that has converged before and is booting: formed once for an image and configuration, kept, and
 * from then on restored. Wait with `untilConverged`.
 */
export const formedCluster = async (options: ClusterOptions): Promise<Cluster> => {
  const key = `formed-${shortHash([yamlOf(options), options.size ?? 3])}`;
  const restored = await restoreCluster(options, key);
  if (restored !== undefined) return restored;
  // Other callers wait while the cluster forms, and then reuse it. Callers with another image do not wait.
  const { layers } = await imageOf(options);
  return withLock(
    join(cacheRoot(), '.locks', `${key}-${shortHash(layers)}`),
    async () => (await restoreCluster(options, key)) ?? (await formAndSave(options, key)),
  );
};

const formAndSave = async (options: ClusterOptions, key: string): Promise<Cluster> => {
  const first = await layCluster(options);
  await first.bed.bootAll();
  await untilConverged(first.hosts);
  await first.bed.save(key, await worldOf(first));
  await bootFormed(first, options);
  return first;
};

const restoreCluster = async (options: ClusterOptions, key: string): Promise<Cluster | undefined> => {
  let found = true;
  const cluster = await started(options, async (bed, aws) => {
    const saved = await bed.restore(key);
    found = saved !== undefined;
    if (saved === undefined) return { group: { name: '', arn: '', instances: [] }, hosts: [] };
    return { group: await restoreWorld(aws, saved.blob), hosts: bed.hosts };
  });
  if (!found) {
    await cluster.down();
    return undefined;
  }
  await bootFormed(cluster, options);
  return cluster;
};
