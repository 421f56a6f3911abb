/** The clusters that are measured at several sizes, and their disks. */
import { type Host, type Image, withAgent } from '../../bed/index.ts';
import { agentYaml, type Cluster, layCluster, withoutOrchestrator } from '../../cluster/cluster.ts';
import { dataPathOf } from '../../cluster/data-disks.ts';
import { postgresqlPackages, type ServerName } from '../../cluster/images.ts';
import { overviewOf } from '../../cluster/look.ts';
import { signalServer } from '../../cluster/server.ts';
import { releasedImage } from '../../package/released.ts';
import { former } from '../former.ts';
import { untilReady } from '../parts/gaps.ts';
import { agents, type Manager } from '../postgresql/manager.ts';
import { patroniShortest, withPatroni } from '../postgresql/patroni.ts';
import { crash } from '../postgresql/round.ts';
import { gp3, type Targets } from './results.ts';

/** Of each host. MySQL and its agent alone take 800 MiB. */
export const memoryMb = 1_536;

export interface Contender {
  readonly name: string;
  readonly title: string;
  readonly manager: Manager;
  readonly targets?: Targets;
  /** With the former release's agent. */
  formerImage?(): Promise<Image>;
  /** Hosts that are off. */
  lay(name: string, image?: Image): Promise<Cluster>;
  dataPath(host: Host): string;
  crash(primary: Host): Promise<unknown>;
  /** Whether it says that the loss of the primary would be survived. Patroni has no such forecast. */
  survives?(primary: Host): Promise<boolean>;
}

const ofAgents = {
  manager: agents,
  dataPath: dataPathOf,
  survives: async (primary) => (await overviewOf(primary))?.survives === true,
} satisfies Partial<Contender>;

/** The buffers that PostgreSQL has on this bed. A host sees the memory of the whole machine. */
export const sized = `host: { memory: 1GiB }
services: { mysql: { options: { settings: { innodb_buffer_pool_size: 128M } } } }
`;

const mysqlFamily = (
  server: ServerName,
  title: string,
  yaml = withoutOrchestrator(agentYaml, 'failover: agents'),
): Contender => ({
  ...ofAgents,
  name: server,
  title,
  targets: { switchover: 1, crash: 2, 'power loss': 5 },
  formerImage: () => releasedImage(former.commit, server),
  lay: async (name, image) => {
    const cluster = await layCluster({ name, memoryMb, server, yaml, ...(image && { image }) });
    for (const host of cluster.hosts) await host.writeFile('/etc/hostkeel/conf.d/10-small.yaml', sized);
    return cluster;
  },
  crash: (primary) => signalServer(primary, 'KILL'),
});

export const contenders: readonly Contender[] = [
  mysqlFamily('mariadb', 'MariaDB'),
  {
    ...mysqlFamily('mariadb', 'MariaDB with Orchestrator', agentYaml),
    name: 'orchestrator',
    manager: { ...agents, untilReady: (cluster) => untilReady(cluster, false) },
  },
  mysqlFamily('mysql', 'MySQL'),
  {
    ...ofAgents,
    name: 'postgresql',
    title: 'PostgreSQL',
    targets: { switchover: 1.5, 'power loss': 5 },
    formerImage: () => releasedImage(former.commit, 'postgresql'),
    lay: (name, image) => layCluster({ name, memoryMb, server: 'postgresql', ...(image && { image }) }),
    crash,
  },
  {
    name: 'patroni',
    title: 'Patroni',
    manager: patroniShortest,
    lay: async (name) => {
      const image = await withAgent(await withPatroni(await postgresqlPackages()));
      const cluster = await layCluster({ name, memoryMb, server: 'postgresql', image });
      for (const host of cluster.hosts) {
        for (const unit of agents.units) await host.disable(unit);
        for (const unit of patroniShortest.units) await host.enable(unit);
        await patroniShortest.configure?.(host, cluster.hosts);
      }
      return cluster;
    },
    dataPath: () => '/var/lib/postgresql',
    crash,
  },
];

/** For a host that is on. A power loss ends it. */
export const throttleData = (contender: Contender, host: Host): Promise<void> =>
  host.disk(contender.dataPath(host)).slow(gp3.bytesPerSecond, gp3.iops);
