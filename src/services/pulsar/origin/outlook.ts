/** Observes what stands in the way of a change-over on this host. */

import { mostNamed } from '../../../lib/some-names.ts';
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
import { watchNote } from './origin.ts';

/** A client that stays connected has the note written this often in the length of a watch. */
const notesInWatch = 25;

/** One port takes both kinds of connection, so any client that is no member may be a plain one. */
const watchOf = async ({ service, config, base, ports }: Subject) => {
  const optionsOf = (wanted: string) =>
    Object.values(config.services).flatMap(({ profile, options }) => (profile === wanted ? [options] : []));
  const zookeepers = optionsOf('zookeeper').map((options) => zookeeperSchema.strip().parse(options));
  const listened = [
    ...zookeepers.map(({ client_port }) => client_port),
    ...optionsOf('bookkeeper').map((options) => bookieSchema.strip().parse(options).port),
  ];
  // A connection outlasts a lost host, and a new host may connect before it is listed.
  const members = [
    ...(lastKnown(base.members)?.value.members ?? []),
    ...(lastKnown(base.roles)?.value.slots ?? []),
  ];
  const isOutsider = (address: string): boolean => !members.some((one) => one.address === address);
  const present = (await clientsAt(ports.files, listened, true)).filter(isOutsider);
  const watchMs = Math.max(...zookeepers.map(({ client_watch }) => client_watch));
  const stepMs = Math.ceil(watchMs / notesInWatch);
  const nextStep = Math.ceil(base.at.wall / stepMs) * stepMs;
  const noted = watchNote(service).read(base.state);
  const since = present.length > 0 ? nextStep : Math.min(noted.since ?? base.at.wall, nextStep);
  const ends = since + watchMs;
  const earlier = ends > base.at.wall ? noted.outsiders.filter(isOutsider) : [];
  return { outsiders: [...new Set([...earlier, ...present])].slice(0, mostNamed), watch: { since, ends } };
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
  const [watched, tlsObstacle] = await Promise.all([
    watchOf(subject),
    due.includes('tls') ? tlsObstacleOf(subject) : undefined,
  ]);
  return { ...watched, tlsObstacle, premises };
};
