/** Finds the ZooKeeper servers, bookies and brokers that have yet to load a changed list of servers. Pure. */
import { zookeeperClientReport } from '../../../cluster/reports/zookeeper.ts';
import type { PulsarServer } from './servers.ts';

/** Its entry in its own list, such as `2=10.0.0.4`. It listens there, so that entry is right. */
const ownEntryOf = ({ published: { ensemble, slot } }: PulsarServer): readonly string[] =>
  ensemble?.split(' ').filter((entry) => entry.startsWith(`${slot}=`)) ?? [];

/**
 * Those whose list lacks a server of the quorum, or has it at a former address. They could not follow it, so an election that
 * it wins may leave no quorum. Only a server in the quorum reports its list.
 */
export const outdatedServers = (servers: readonly PulsarServer[]): readonly PulsarServer[] => {
  const reachable = servers.filter(({ host }) => host.status !== undefined);
  const entries = reachable.flatMap(ownEntryOf);
  return reachable.filter(
    ({ published: { ensemble } }) =>
      ensemble !== undefined && entries.some((entry) => !ensemble.split(' ').includes(entry)),
  );
};

/** Those that serve, and have not told their list. It may be an old one. */
export const untoldServers = (servers: readonly PulsarServer[]): readonly PulsarServer[] =>
  servers.filter(
    ({ host, published }) =>
      host.status !== undefined && published.serving === true && published.ensemble === undefined,
  );

const knownTo = ({ host, service }: PulsarServer): readonly string[] | undefined =>
  zookeeperClientReport.anyAge(host.status, service).zookeepers;

/** The bookies and brokers that know fewer than two of the servers that serve. One more loss would cut them off. */
export const strandedClients = (
  servers: readonly PulsarServer[],
  clients: readonly PulsarServer[],
): readonly PulsarServer[] => {
  const addresses = servers.flatMap(ownEntryOf).map((entry) => entry.slice(entry.indexOf('=') + 1));
  return clients.filter((client) => {
    const known = knownTo(client);
    return known !== undefined && addresses.filter((address) => known.includes(address)).length < 2;
  });
};
