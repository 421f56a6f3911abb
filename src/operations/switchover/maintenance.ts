/** Decides whether the primary may switch over for its own restart. It goes last, so that the writes move once. Pure. */

import type { Facts } from '../../model/facts.ts';
import type { PeerStatus } from '../../model/peer.ts';
import { knownClaim } from '../../protocol/record/epochs.ts';
import { clusterPause } from '../../protocol/record/pause.ts';
import { voterIds } from '../../protocol/record/voters/listed.ts';
import { seriesOf } from '../../protocol/succession/election/candidates.ts';
import { serverIn, serviceOf } from '../../protocol/terms/server-report.ts';
import { upgradeStatusReport } from '../upgrade/order.ts';
import { statusesOf } from './snapshot.ts';

/** Whether this instance is the primary, and has other voters to hand over to. */
export const needsSwitchover = (facts: Facts, instance: string): boolean =>
  knownClaim(facts)?.holder.instance === instance && voterIds(facts).length > 1;

/** What the switchover waits for, besides the conditions of every switchover. Any host can tell. */
export const maintenanceObstacle = (facts: Facts, own: PeerStatus): string | undefined => {
  if (clusterPause(facts.roles, facts.at) !== undefined) return 'the cluster is paused';
  const voters = voterIds(facts);
  const statuses = statusesOf({ facts, own });
  for (const voter of voters) {
    const { paused, governor } = statuses.get(voter) ?? {};
    if (paused) return `${voter} is paused`;
    if (governor?.well !== true) return `${voter} is not known to be healthy`;
    if (governor.wants.length > 0 || (governor.scheduled === true && !needsSwitchover(facts, voter)))
      return `${voter} has a restart to do first`;
  }
  const answers = voters.flatMap((voter) => statuses.get(voter) ?? []);
  const versions = answers.map(({ services }) => serverIn(services).version);
  const isUpgrading = answers
    .flatMap((status) => upgradeStatusReport.anyAge(status, serviceOf(status) ?? '').upgrade ?? [])
    .some(
      ({ state, order }) => state !== 'settled' || (order.goal === 'upgrade' && new Set(versions).size > 1),
    );
  return isUpgrading || new Set(versions.map(seriesOf)).size > 1
    ? 'an upgrade of the servers is not finished'
    : undefined;
};
