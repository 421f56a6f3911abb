/** Holds the restart of a replica on which all commits depend, because an upgrade has left another voter passive. Pure. */

import type { Facts } from '../../../model/facts.ts';
import { peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { UnitWant } from '../../../model/want.ts';
import { highestClaim } from '../../../protocol/record/epochs.ts';
import { newestVoters } from '../../../protocol/record/voters/listed.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import type { Observed } from '../observed.ts';

/** Undefined if commits would go on during the restart, or do not depend on it. */
export const heldForCommits = (
  unit: UnitWant,
  service: string,
  { roles, identity, peers }: Facts,
  { server }: Observed,
): UnitWant | undefined => {
  const record = lastKnown(roles)?.value;
  const top = record && highestClaim(record);
  const receives = server.kind === 'known' && server.value.replication?.io === 'running';
  if (record === undefined || top?.lossless === undefined || unit.restart !== 'governed' || !receives)
    return undefined;
  const replicas = (newestVoters(record)?.members ?? []).filter(
    ({ instance }) => instance !== top.holder.instance,
  );
  const active = replicas.filter(
    ({ instance }) => serverReport.anyAge(peerStatus({ peers }, instance), service).passive === undefined,
  );
  const votes = active.some(({ instance }) => instance === lastKnown(identity)?.value.instance);
  if (!votes || active.length === replicas.length || active.length > top.lossless.acks) return undefined;
  return {
    ...unit,
    restart: 'held',
    restartBecause: 'commits would wait for it, until the voter with the older series is upgraded',
    restartRemedy: 'first end the upgrade: agent upgrade --finish, or agent upgrade --rollback',
  };
};
