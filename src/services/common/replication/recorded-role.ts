/** This server's role according to the role record, for health checks and load balancers. Pure. */

import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Holder } from '../../../model/roles.ts';
import {
  activationOf,
  clusterStatuses,
  highestClaim,
  highestKnown,
  sameHolder,
} from '../../../protocol/record/epochs.ts';
import { addressOf } from '../../../protocol/record/voters/listed.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { executedWhileWritable } from '../../../protocol/terms/voters.ts';

/** What is on record for this server. */
export type RecordedRole =
  | { readonly kind: 'writer'; readonly epoch: number }
  | { readonly kind: 'replica'; readonly epoch: number; readonly address: string | undefined }
  | { readonly kind: 'undecided'; readonly because: string }
  | { readonly kind: 'unknown'; readonly because: string };

export interface Recorded {
  readonly role: RecordedRole;
  /** The primary's executed GTIDs, as its agent published them. */
  readonly primaryExecuted?: string;
  /** Those GTIDs were read from the server while it was writable in this epoch. */
  readonly isOpen?: boolean;
  /** The primary; set when this server is a replica. */
  readonly writer?: Holder;
}

/** Entries never change, so an older reading is still right about old epochs. Peers may know of a newer epoch. */
export const recordedRole = (
  base: BaseFacts,
  service: string,
  cluster: string,
  self: Holder | undefined,
): Recorded => {
  const record = lastKnown(base.roles)?.value;
  const incarnation = lastKnown(base.members)?.value.incarnation ?? '';
  if (record === undefined) {
    const because = base.roles.kind === 'unknown' ? base.roles.because : 'not read';
    return { role: { kind: 'unknown', because: `the role record: ${because}` } };
  }
  const top = highestClaim(record);
  const acknowledged = base.state.acknowledged;
  const own = acknowledged?.incarnation === incarnation ? acknowledged.epoch : 0;
  const highest = highestKnown(record, own, clusterStatuses(base.peers, cluster, incarnation));
  if (top !== undefined && highest > top.epoch) {
    return {
      role: { kind: 'unknown', because: `epoch ${highest} is known, and the record shows ${top.epoch}` },
    };
  }
  if (top === undefined || activationOf(record, top.epoch) === undefined) {
    return { role: { kind: 'undecided', because: 'no epoch is active yet' } };
  }
  if (self === undefined) return { role: { kind: 'undecided', because: 'its data has no identity yet' } };
  if (sameHolder(top.holder, self)) return { role: { kind: 'writer', epoch: top.epoch } };
  const peer = base.peers.find((p) => p.instance === top.holder.instance);
  const reported = serverReport.anyAge(peer?.status, service);
  const role: RecordedRole = {
    kind: 'replica',
    epoch: top.epoch,
    address: addressOf(base, top.holder.instance),
  };
  return reported.server === top.holder.server && reported.executed !== undefined
    ? {
        role,
        primaryExecuted: reported.executed,
        isOpen: executedWhileWritable(peer, service, top) !== undefined,
        writer: top.holder,
      }
    : { role, writer: top.holder };
};
