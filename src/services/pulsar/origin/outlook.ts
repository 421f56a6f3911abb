/** Observes what stands in the way of a change-over on this host. */
import { lastKnown } from '../../../model/reading.ts';
import { optionsSchema as bookieSchema } from '../bookkeeper/options.ts';
import { keptPremises } from '../broker/announcing.ts';
import { clientsAt } from '../security/connections.ts';
import { optionsSchema as zookeeperSchema } from '../zookeeper/options.ts';
import { reach } from '../zookeeper/reach.ts';
import { serversOf } from '../zookeeper/servers.ts';
import { hasAllServers, type Outlook, type Restarting } from './change-over.ts';
import { takesDefault } from './default-options.ts';
import { materialOf, obstacleOf, type Subject } from './observe.ts';

/** A nightly job is not connected most of the time, ms. */
const rememberedMs = 25 * 3_600_000;
const mostNamed = 5;

/** By machine: when each address was last connected, ms since boot. */
const sightings = new Map<string, Map<string, number>>();

/** One port takes both kinds of connection, so any client that is no member may be a plain one. */
const outsidersOf = async ({ config, base, ports }: Subject): Promise<readonly string[]> => {
  const listened = Object.values(config.services).flatMap(({ profile, options }) => {
    if (profile === 'zookeeper') return zookeeperSchema.strip().parse(options).client_port;
    return profile === 'bookkeeper' ? bookieSchema.strip().parse(options).port : [];
  });
  const seen = sightings.getOrInsertComputed(base.host.machineId, () => new Map());
  for (const address of await clientsAt(ports.files, listened)) seen.set(address, base.at.mono);
  // A connection outlasts a lost host, and a new host may connect before it is listed.
  const members = [
    ...(lastKnown(base.members)?.value.members ?? []),
    ...(lastKnown(base.roles)?.value.slots ?? []),
  ];
  for (const [address, at] of seen)
    if (base.at.mono - at > rememberedMs || members.some((one) => one.address === address))
      seen.delete(address);
  return [...seen.keys()].slice(0, mostNamed);
};

const clustersPath = '/admin/clusters';

/** A broker with TLS also asks other clusters for it. */
const replicationObstacle = async ({ config, base, ports, ctx }: Subject): Promise<string | undefined> => {
  const { servers } = serversOf(undefined, config, base, []);
  const { nodes } = await reach(ports.lines, servers, { data: [], children: [clustersPath] }, ctx);
  const clusters = nodes?.children[clustersPath]?.filter((name) => name !== 'global');
  if (clusters === undefined) return 'ZooKeeper has not told whether it replicates to other clusters';
  return clusters.length > 1 ? `it may replicate between ${clusters.join(', ')}` : undefined;
};

const tlsObstacleOf = async (subject: Subject): Promise<string | undefined> => {
  const [obstacle, { problem }, replication] = await Promise.all([
    obstacleOf(subject),
    materialOf(subject),
    replicationObstacle(subject),
  ]);
  return obstacle ?? problem?.because ?? replication;
};

export const outlookOf = async (subject: Subject, due: readonly Restarting[]): Promise<Outlook> => {
  const { config, base } = subject;
  const premises = keptPremises(base);
  const mayChange = hasAllServers(config) && Object.values(config.services).some(takesDefault);
  if (!mayChange || due.every((change) => change === 'settings')) return { outsiders: [], premises };
  const [outsiders, tlsObstacle] = await Promise.all([
    outsidersOf(subject),
    due.includes('tls') ? tlsObstacleOf(subject) : undefined,
  ]);
  return { outsiders, tlsObstacle, premises };
};
