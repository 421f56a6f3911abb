/** Decides what an existing cluster changes over to, and when (docs/internals/pulsar.md). Pure. */

import { outdatedPeers } from '../../../cluster/members/upgraded.ts';
import { ledgersReport } from '../../../cluster/reports/ledgers.ts';
import { brokerPremisesReport, type Premise } from '../../../cluster/reports/pulsar-premises.ts';
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { showMoment } from '../../../lib/moment.ts';
import type { AgentConfig } from '../../../model/config.ts';
import type { Facts } from '../../../model/facts.ts';
import type { PeerAnswer } from '../../../model/peer.ts';
import { hasService } from '../../../model/report.ts';
import type { PulsarOrigin } from '../../../model/roles.ts';
import { pauseInForce } from '../../../model/state.ts';
import { clusterPause } from '../../../protocol/record/pause.ts';
import { serviceReport } from '../../../protocol/terms/service-report.ts';
import { ensembleMembers, neededBookies } from '../bookkeeper/verdict-zones.ts';
import { partiesOf } from '../security/parties.ts';
import { acceptsOn } from '../security/posture.ts';
import { isMember, isOptedOut, servesClients, takesDefault } from './default-options.ts';
import { hasMade, originReport } from './origin.ts';

/** The changes that restart servers. A cluster without an origin gets `tls` by recording one. */
export type Restarting = 'settings' | 'tls' | 'servers';

/** What this host sees while a change is due. */
export interface Outlook {
  /** Addresses of others than members that have lately used ZooKeeper or the bookie. */
  readonly outsiders: readonly string[];
  /** For how long none has to be seen, Unix ms. Absent if no change that is due could lock one out. */
  readonly watch?: { readonly since: number; readonly ends: number };
  /** Why the servers cannot get TLS. */
  readonly tlsObstacle?: string | undefined;
  /** Of this host's broker. */
  readonly premises: readonly Premise[];
}

export const dueChanges = (config: AgentConfig, origin: PulsarOrigin): readonly Restarting[] => {
  const getsTls = origin.defaults === 0;
  const closes = Object.values(config.services).some((one) => takesDefault(one) && !servesClients(one));
  const isDue = {
    settings: !hasMade(origin, 'settings'),
    tls: getsTls && !isOptedOut(config),
    servers: (origin.tls || getsTls) && closes && !isOptedOut(config) && !hasMade(origin, 'servers'),
  };
  return (['settings', 'tls', 'servers'] as const).filter((change) => isDue[change]);
};

const servicesOf = ({ services }: AgentConfig, profile: string): readonly string[] =>
  Object.keys(services).filter((name) => services[name]?.profile === profile);

/** Servers of other groups may show all the same, as outsiders. */
export const hasAllServers = (config: AgentConfig): boolean =>
  ['zookeeper', 'bookkeeper', 'broker'].every((profile) => servicesOf(config, profile).length > 0) &&
  Object.values(config.services).every((one) => !isMember(one) || one.options['zookeeper'] === undefined);

const namesOf = (peers: readonly PeerAnswer[]): string =>
  peers.map(({ instance, status }) => status?.about?.hostname ?? instance).join(', ');

/** Why the agents leave this change to a person. */
export const objectionTo = (
  change: Restarting,
  config: AgentConfig,
  { peers }: Pick<Facts, 'peers'>,
  own: Outlook,
): string | undefined => {
  if (change === 'settings' || !Object.values(config.services).some(takesDefault)) return undefined;
  if (!hasAllServers(config)) return 'not all of its servers are in this group';
  const reports = peers.flatMap(({ status }) => originReport.ofEach(status?.services));
  const outsiders = new Set([own, ...reports].flatMap((one) => one.outsiders));
  return outsiders.size > 0
    ? `ZooKeeper or a bookie has lately had clients that are no members: ${[...outsiders].join(', ')}`
    : own.tlsObstacle;
};

/** `agent resume --cluster` waits for a cycle, which a restart would prolong beyond that command's patience. ms. */
const afterPauseMs = 30_000;

export const isPaused = ({ roles, state, peers, at }: BaseFacts): boolean =>
  clusterPause(roles, { ...at, wall: at.wall - afterPauseMs }) !== undefined ||
  pauseInForce(state.pause, at) !== undefined ||
  peers.some(({ status }) => status?.paused);

const scarceServers = (config: AgentConfig, facts: BaseFacts): string | undefined => {
  const { peers, state } = facts;
  const runs = ({ status }: PeerAnswer, service: string): boolean =>
    hasService(status, service) && !serviceReport.anyAge(status, service).drained;
  const hasFewer = (profile: string, least: number): boolean =>
    servicesOf(config, profile).some(
      (service) =>
        peers.filter((peer) => runs(peer, service)).length + Number(service in state.stages) < least,
    );
  if (servicesOf(config, 'zookeeper').length > 0 && ensembleMembers(config, facts).length < 3)
    return 'ZooKeeper server';
  if (hasFewer('bookkeeper', neededBookies(config) + 1)) return 'bookie';
  return hasFewer('broker', 2) ? 'broker' : undefined;
};

/** A nightly job is not connected most of the time. All changes wait, so that a server restarts once for them. */
const unfinishedWatch = (config: AgentConfig, facts: BaseFacts, own: Outlook): string | undefined => {
  if (own.watch === undefined || objectionTo('servers', config, facts, own) !== undefined) return undefined;
  const watched = [...servicesOf(config, 'zookeeper'), ...servicesOf(config, 'bookkeeper')];
  const others = facts.peers
    .filter(({ status }) => watched.some((service) => hasService(status, service)))
    .map(({ status }) => originReport.ofEach(status?.services).find((one) => one.watchEnds)?.watchEnds);
  const because = 'the agents watch for plain clients of ZooKeeper and the bookies';
  if (others.includes(undefined)) return because;
  const ends = Math.max(own.watch.ends, ...others.map(Number));
  return ends > facts.at.wall ? `${because} until ${showMoment(ends)}` : undefined;
};

/** Why no server may restart for the change-over now. */
export const obstacleNow = (config: AgentConfig, facts: BaseFacts, own: Outlook): string | undefined => {
  const { peers, state } = facts;
  const outdated = outdatedPeers(facts);
  if (outdated.length > 0) return `the agent has to be upgraded on ${namesOf(outdated)}`;
  if (isPaused(facts)) return 'the cluster or one of its hosts is paused';
  const unwell = peers.filter(({ status }) => status?.governor?.well !== true);
  if (unwell.length > 0) return `the cluster cannot spare a host, because of ${namesOf(unwell)}`;
  const results = Object.keys(config.services).map((service) => state.stages[service]?.result);
  if (results.includes('waiting') || results.includes('failed') || state.drain !== undefined)
    return 'the cluster cannot spare a host, because of this one';
  const scarce = scarceServers(config, facts);
  if (scarce !== undefined) return `the cluster has no ${scarce} to spare`;
  const reports = peers.map(({ status }) => status?.services);
  if (reports.flatMap(ledgersReport.ofEach).some(({ copies }) => (copies?.short ?? 0) > 0))
    return 'ledgers are short of a copy';
  const gaps = [own, ...reports.flatMap(brokerPremisesReport.ofEach)]
    .flatMap(({ premises }) => premises)
    .find(({ kind, isBroken }) => kind === 'acknowledgements' && isBroken);
  return gaps?.summary ?? unfinishedWatch(config, facts, own);
};

/** Whether all brokers and proxies require TLS and tokens, or else all of ZooKeeper and the bookies TLS. */
export const isClosed = (change: 'servers' | 'clients', config: AgentConfig, facts: Facts): boolean => {
  const { known, unreported } = partiesOf(config, facts);
  const servers = known.filter(
    ({ serves }) => serves.length > 0 && serves.includes('tokens') === (change === 'clients'),
  );
  return (
    unreported.length === 0 &&
    servers.length > 0 &&
    servers.every(({ serves, postures }) =>
      postures.every((one) => serves.every((link) => acceptsOn(one, link) === 'secure')),
    )
  );
};
