/**
 * Finds the replica from which an old primary repairs itself when its successor is lost too (the rejoin rule in docs/internals/protocol.md).
 * Until then no other server could acknowledge that replica's commits. Pure.
 */

import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import { activationOf, highestClaim } from '../../../protocol/record/epochs.ts';
import { newestVoters } from '../../../protocol/record/voters/listed.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { peerOf } from '../../../protocol/terms/voters.ts';
import { isUnattached } from '../../common/replication/notes.ts';

export interface StandIn {
  readonly instance: string;
  readonly executed: string;
}

/**
 * A witness that has voted against the primary, as this host has. A primary that is only read-only still reports its own
 * GTIDs.
 */
export const standInOf = (service: string, facts: Facts): StandIn | undefined => {
  const record = lastKnown(facts.roles)?.value;
  const top = record && highestClaim(record);
  const { outage } = facts.election ?? {};
  if (record === undefined || top === undefined || activationOf(record, top.epoch) === undefined)
    return undefined;
  const isLost = outage?.epoch === top.epoch && outage.votedAt !== undefined && outage.cause !== 'closed';
  const isHolder = top.holder.instance === lastKnown(facts.identity)?.value.instance;
  if (!isLost || isHolder || !isUnattached(facts, service)) return undefined;
  return (newestVoters(record)?.members ?? []).flatMap(({ instance }) => {
    const peer = peerOf(facts, instance);
    const { durability, executed } = serverReport.fresh(peer?.status, service);
    const agrees = peer?.status?.ballot?.lost === top.epoch && durability?.witness?.epoch === top.epoch;
    return agrees && executed !== undefined ? [{ instance, executed }] : [];
  })[0];
};
