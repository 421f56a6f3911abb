/** Finds the ZooKeeper servers that have yet to load a changed list of servers. Pure. */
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
