/**
 * Decides whether a writable server must be made read-only (the fencing rule in docs/internals/protocol.md). It works without the
 * role store. The guard, not this file, enforces the lease. Pure.
 */

import { lastKnown } from '../../model/reading.ts';
import type { ClaimEntry, RoleRecord } from '../../model/roles.ts';
import { arbiter } from '../arbiter/rules.ts';
import { activationOf, clusterStatuses, highestKnown, sameHolder } from '../record/epochs.ts';
import type { RoleInput } from '../terms/types.ts';

const byRecord = (input: RoleInput, record: RoleRecord, top: ClaimEntry): string | undefined => {
  if (!sameHolder(top.holder, input.self)) return `epoch ${top.epoch} is held by ${top.holder.instance}`;
  return activationOf(record, top.epoch) === undefined && input.roles.kind === 'known'
    ? `this server holds epoch ${top.epoch}, which is not active yet (no opened/${top.epoch})`
    : undefined;
};

/** Whether this agent made the server writable for that epoch, since mysqld last started. */
const hasActivated = ({ opening, local }: RoleInput, epoch: number): boolean =>
  opening?.epoch === epoch && (local.start === '' || opening.start === local.start);

/** Why the server must be fenced; undefined if it may stay writable. */
export const mustFence = (input: RoleInput): string | undefined => {
  const record = lastKnown(input.roles)?.value;
  const peerStatuses = clusterStatuses(input.peers, input.cluster, input.incarnation);
  const highest = highestKnown(record, input.acknowledged?.epoch ?? 0, peerStatuses);
  if (highest === 0) {
    // Adopted data keeps serving its clients until its role is decided. Fencing it would protect nothing.
    if (input.roles.kind === 'unknown' || input.local.adopted) return undefined;
    return 'no epoch was ever claimed, so no server may write';
  }
  const top = record?.writers.find((entry) => entry.epoch === highest);
  if (record === undefined || top === undefined) {
    // The epoch is acknowledged but its entry cannot be read now. It is this server's if this server activated it.
    return hasActivated(input, highest) ? undefined : `this server is not known to hold epoch ${highest}`;
  }
  const because = byRecord(input, record, top);
  if (because === undefined) return undefined;
  return arbiter.hasMadeWritable(input, record, top) ? undefined : because;
};
