/** Decides when a cluster's change-over may begin (the change-over rule in docs/internals/protocol.md). Any host can tell. Pure. */
import { areAllUpgraded, outdatedPeers } from '../../cluster/members/upgraded.ts';
import type { Facts } from '../../model/facts.ts';
import { isOpen, showWindow } from '../../model/maintenance.ts';
import type { PeerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import { type Change, changeOverReport, changes } from '../../protocol/terms/change-over-report.ts';
import { maintenanceObstacle } from '../switchover/maintenance.ts';

const reportsOf = ({ peers }: Facts, own: PeerStatus) =>
  [own, ...peers.map(({ status }) => status)].flatMap((status) => changeOverReport.ofEach(status?.services));

/** What the change-over would change on any host. Undefined if this host's database awaits none. */
export const comingChanges = (facts: Facts, own: PeerStatus): readonly Change[] | undefined => {
  if (changeOverReport.ofEach(own.services).every(({ coming }) => coming === undefined)) return undefined;
  const reports = reportsOf(facts, own);
  return changes
    .filter((change) => reports.some(({ coming }) => coming?.includes(change)))
    .filter((change) => change !== 'tls' || !reports.some(({ keepsCertificate }) => keepsCertificate));
};

/** An outdated agent would undo these, or stand in their way. So they wait until a new host would get this release. */
export const needsNewImage = (coming: readonly Change[]): boolean =>
  coming.some((change) => change !== 'tls');

/** Why it does not begin now, apart from the image. */
export const changeOverObstacle = (facts: Facts, own: PeerStatus): string | undefined => {
  const outdated = outdatedPeers(facts).map(({ instance, status }) => status?.about?.hostname ?? instance);
  if (outdated.length > 0) return `the agent of ${outdated.join(', ')} is not upgraded yet`;
  const members = lastKnown(facts.members)?.value;
  const record = lastKnown(facts.roles)?.value;
  if (members === undefined || record === undefined || !areAllUpgraded(facts))
    return 'not every agent answers';
  const voters = newestVoters(record)?.members.length ?? 0;
  if (record.voters.some((list) => list.members.length > voters) && members.desired > voters)
    return 'a voter has yet to be replaced';
  const [closed] = reportsOf(facts, own).flatMap(({ comingIn }) =>
    comingIn === undefined || isOpen(comingIn, facts.at.wall) ? [] : [comingIn],
  );
  return (
    maintenanceObstacle(facts, own) ?? (closed && `the next maintenance window is ${showWindow(closed)}`)
  );
};
