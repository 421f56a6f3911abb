/** Hosts of the image for Pulsar, and clusters of them. */

import type { Distribution } from '../../../lab/bed/distributions.ts';
import { type Host, type Image, withPrograms } from '../../../lab/bed/index.ts';
import { must } from '../../../lab/bed/run.ts';
import { type Cluster, layCluster, prepareHost, secretName } from '../../../lab/cluster/cluster.ts';
import { agent, statusOf, until } from '../../../lab/cluster/look.ts';
import { type Baked, baked, forClusters } from '../../../lab/image/baked.ts';
import { javaSourceImage } from '../../../lab/image/source.ts';
import type { CheckReport } from '../../../src/status/reports/check.ts';
import { pulsarArchive } from './distribution.ts';
import { frugalFlags } from './frugal.ts';

/** For a program on a host. Java reads this variable after its command line, which names another collector. */
export const frugalJava = `_JAVA_OPTIONS=-XX:-UseG1GC ${frugalFlags.join(' ')}`;
const small = `[Service]
Environment="${frugalJava}"
`;

export const bakedPulsar = async (
  tools: readonly string[] = [],
  distribution: Distribution = 'debian-12',
  deb?: string,
): Promise<Baked> =>
  baked({
    image: 'pulsar-base',
    distribution,
    source: await javaSourceImage(tools, distribution, deb),
    archive: await pulsarArchive(),
  });

export const pulsarImage = async (
  tools: readonly string[] = [],
  distribution?: Distribution,
): Promise<Image> => {
  const { image } = await bakedPulsar(tools, distribution);
  return withPrograms(
    await forClusters(image, { 'etc/systemd/system/hostkeel-.service.d/small.conf': small }),
  );
};

/** In a cluster whose brokers admit anybody. The namespace keeps all messages. */
export const createPlainly = async (host: Host, namespace: string): Promise<void> => {
  const create = (path: string, body: object) =>
    must([
      ...[
        'nsenter',
        `--net=/proc/${host.leaderPid()}/ns/net`,
        'curl',
        '-sSL',
        '--noproxy',
        '*',
        '--fail-with-body',
      ],
      ...['-X', 'PUT', '-H', 'Content-Type: application/json', '-d', JSON.stringify(body)],
      `http://127.0.0.1:8080/admin/v2/${path}`,
    ]);
  await create(`tenants/${namespace.split('/')[0]}`, { allowedClusters: ['orders'] });
  await create(`namespaces/${namespace}`, {
    retention_policies: { retentionTimeInMinutes: -1, retentionSizeInMB: -1 },
  });
};

/** By which the group waits for a host that it takes away. */
export const hook = 'goodbye';

/** Small servers, so that all of them fit on two cores. The machine's own disk may be fuller than a bookie likes. */
export const yaml = `cluster:
  name: orders
  provider: aws-asg
  expected: 3
  termination_hook: ${hook}
secrets:
  provider: aws-secrets-manager
  credentials: ${secretName}
roles:
  provider: ssm
  path: /hostkeel
timing: { cycle: 6s, discovery: 10s, restart_interval: 5s }
services:
  zookeeper:
    profile: zookeeper
    options: { heap: 64MiB, tls: off }
  bookkeeper:
    profile: bookkeeper
    options:
      tls: off
      heap: 160MiB
      direct_memory: 128MiB
      settings: { diskUsageThreshold: 0.99, diskUsageWarnThreshold: 0.98 }
  broker:
    profile: broker
    options:
      tls: off
      heap: 256MiB
      direct_memory: 192MiB
      settings:
        webSocketServiceEnabled: true
        metadataStoreBatchingEnabled: false
        # Many ledgers, so that each bookie soon has some of a topic.
        managedLedgerMaxEntriesPerLedger: 10
        managedLedgerMinLedgerRolloverTimeMinutes: 0
        # Else each ledger is deleted once it is full, because no subscription keeps it.
        defaultRetentionTimeInMinutes: -1
        defaultRetentionSizeInMB: -1
`;

export const tagsOf = (number: number): { readonly [name: string]: string } => ({
  'hostkeel:services': `zookeeper,bookkeeper${number < 2 ? ',broker' : ''}`,
});

/**
 * Three blank hosts, each with a server of ZooKeeper and a bookie, two with a broker: by a tag of their instances.
 * `tools`: Debian packages that they have besides.
 */
export const layPulsar = async (
  name: string,
  tools: readonly string[] = [],
  agentYaml: string = yaml,
): Promise<Cluster> =>
  layCluster({
    name,
    yaml: agentYaml,
    image: await pulsarImage(tools),
    tags: tagsOf,
  });

/** What the group starts in the place of a host that is terminated: blank disks, and the address that is free again. */
export const replaceHost = async (
  { bed, aws, group }: Cluster,
  lost: Host,
  name = 'orders-4',
): Promise<Host> => {
  await bed.removeHost(lost.name);
  await aws.world.terminate(lost.instanceId ?? '');
  const { address } = lost;
  const { id } = await aws.world.addInstance(group.name, { address, tags: tagsOf(3) });
  const heir = await bed.addHost({ name, address, memoryMb: 1024, instanceId: id });
  await prepareHost(heir, aws, yaml);
  await heir.boot();
  return heir;
};

/** What systemd says of one property of a unit. */
export const propertyOf = async (host: Host, unit: string, property: string): Promise<string> =>
  (await host.run(['systemctl', 'show', '--value', '-p', property, unit])).trim();

/** How often systemd started a unit since the host booted. */
export const startsOf = async (host: Host, unit: string): Promise<number> =>
  (await host.journal(unit)).split('\n').filter((line) => line.includes(`: Started ${unit}`)).length;

/** From the beginning of each stop of a unit to its next start, in seconds since the epoch. */
export const downtimesOf = async (
  host: Host,
  unit: string,
): Promise<readonly (readonly [number, number])[]> => {
  // Only systemd's own lines: the service writes tens of thousands.
  const lines = (await host.run(['journalctl', '--output=short-unix', '_PID=1', `UNIT=${unit}`])).split('\n');
  const timesOf = (word: string): readonly number[] =>
    lines.filter((line) => line.includes(`: ${word} ${unit}`)).map((line) => Number.parseFloat(line));
  const started = timesOf('Started');
  return timesOf('Stopping').flatMap((from) => {
    const to = started.find((time) => time >= from);
    return to === undefined ? [] : [[from, to] as const];
  });
};

const verdictsOf = async (host: Host): Promise<CheckReport['verdicts']> => {
  const { stdout } = await agent(host, 'check', '--format', 'json');
  return (JSON.parse(stdout) as CheckReport).verdicts;
};

/** What a check of a host found. */
export const foundBy = async (host: Host, service: string, check: string): Promise<string | undefined> =>
  (await verdictsOf(host)).find((v) => v.service === service && v.check === check)?.found;

/** Checks of a host that do not pass. */
export const ailing = async (host: Host): Promise<readonly string[]> =>
  (await verdictsOf(host))
    .filter((c) => c.outcome !== 'pass')
    .map((c) => `${c.service}/${c.check}: ${c.found}`);

/** What the agent's last cycle found, from its socket: a check of its own takes more of the machine than all that it looks at. */
const toldBy = async (host: Host): Promise<readonly string[]> =>
  ((await statusOf(host))?.checks ?? []).map((c) => `${c.service}/${c.check}`);

/** Until nothing ails these hosts but what is named: the beginning of a check's words. */
export const untilWell = (
  hosts: readonly Host[],
  but: readonly string[] = [],
  timeoutMs = 200_000,
): Promise<void> => {
  const ailsHost = async (host: Host): Promise<readonly string[]> => {
    const told = (await toldBy(host)).filter((check) => !but.some((known) => known.startsWith(check)));
    if (told.length > 0) return told;
    return (await ailing(host)).filter((check) => !but.some((known) => check.startsWith(known)));
  };
  const seen = async () =>
    (await Promise.all(hosts.map(async (h) => (await ailsHost(h)).map((check) => `${h.name} ${check}`))))
      .flat()
      .join('; ');
  return until('all is well', async () => (await seen()) === '', seen, timeoutMs, 2_000);
};
