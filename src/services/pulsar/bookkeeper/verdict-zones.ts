/** Says whether a cluster with `racks: zone` is spread so that it can lose a zone. Pure. */

import type { AgentConfig } from '../../../model/config.ts';
import type { Facts } from '../../../model/facts.ts';
import type { Member } from '../../../model/membership.ts';
import { lastKnown } from '../../../model/reading.ts';
import { quorumOf } from '../../../protocol/record/digest.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { definePulsarCheck } from '../define-check.ts';
import { serversOf } from '../zookeeper/servers.ts';
import type { Znodes } from '../zookeeper/znodes.ts';
import { rackOf, racksIn } from './racks.ts';
import { registryOf } from './registry.ts';

const countsOf = (zones: readonly (string | undefined)[]) => {
  const byZone = Map.groupBy(zones.flatMap((zone) => zone ?? []).toSorted(), (zone) => zone);
  return [...byZone].map(([zone, all]) => [zone, all.length] as const);
};

/** The members that hold a slot of this cluster's ZooKeeper. A group may have more hosts than that. One that its launch hook holds serves already. */
export const ensembleMembers = (
  config: AgentConfig,
  facts: Pick<Facts, 'members' | 'roles' | 'peers'>,
): readonly Member[] => {
  const { servers } = serversOf(undefined, config, facts, []);
  return (lastKnown(facts.members)?.value.members ?? []).filter(
    ({ lifecycle, address }) =>
      ['active', 'joining'].includes(lifecycle) && servers.some(({ host }) => host === address),
  );
};

/** With one bookie, a message would have no second copy. */
const twoCopies = 2;

/** How many bookies a topic needs. The brokers of other groups are not known. */
export const neededBookies = ({ services }: AgentConfig): number =>
  Math.max(
    twoCopies,
    ...Object.values(services).flatMap(({ profile, options: { ensemble } }) =>
      profile === 'broker' && typeof ensemble === 'number' ? [ensemble] : [],
    ),
  );

/** `servers`: the members that run ZooKeeper. Empty if another cluster does. */
export const evaluateZones = (
  nodes: Znodes | undefined,
  servers: readonly Pick<Member, 'zone'>[],
  leastBookies = twoCopies,
): CheckVerdict => {
  const say = definePulsarCheck(
    'zones',
    'quorum',
    `the loss of any one zone leaves ${leastBookies} bookies and a quorum of ZooKeeper`,
    'that ledgers from before the racks were set are spread',
  );
  const racks = nodes && racksIn(nodes);
  if (nodes === undefined || racks === undefined)
    return say('unknown', 'not told', 'see the check zookeeper');
  const { writable } = registryOf(nodes);
  const bookies = countsOf(writable.map((id) => rackOf(racks, id)));
  const problems = [
    ...writable.filter((id) => rackOf(racks, id) === undefined).map((id) => `${id} has no rack`),
    ...bookies
      .filter(([, count]) => writable.length - count < leastBookies)
      .map(([zone, count]) => `${count} of ${writable.length} bookies are in ${zone}`),
    ...countsOf(servers.map(({ zone }) => zone))
      .filter(([, count]) => servers.length - count < quorumOf(servers.length))
      .map(([zone, count]) => `${count} of ${servers.length} ZooKeeper servers are in ${zone}`),
  ];
  const found = bookies.length === 1 ? '1 zone' : `${bookies.length} zones`;
  return problems.length === 0
    ? say('pass', found, bookies.map(([zone, count]) => `${count} in ${zone}`).join(', '))
    : say('degraded', found, problems.join('; '));
};
