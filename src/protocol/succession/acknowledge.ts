/**
 * Decides when an agent persists the highest epoch. That comes before anything else, because claims and leases rely on it
 * (the record and claim rules in docs/internals/protocol.md). It needs only the record and the list of voters, not a server. Pure.
 */

import type { RoleRecord } from '../../model/roles.ts';
import { isOutdatedClaim } from '../record/change-over.ts';
import { clusterStatuses, highestClaim, highestKnown } from '../record/epochs.ts';
import { whyUnreadable } from '../record/unreadable.ts';
import { newestVoters } from '../record/voters/listed.ts';
import { type LostStateInput, untilVotersAnswer } from '../terms/lost-state.ts';
import {
  type AcknowledgeDecision,
  type RefuseDecision,
  type RoleInput,
  type WaitDecision,
  wait,
} from '../terms/types.ts';

export type RecordInput = LostStateInput & Pick<RoleInput, 'roles' | 'voters' | 'acknowledged'>;

/** What is known besides a reading of the record. */
export type Known = Pick<RecordInput, 'cluster' | 'incarnation' | 'peers' | 'acknowledged'>;

/** Why a reading of the record is unusable: it has entries of a newer version, or lacks a known epoch or list of voters. */
export const doubtOf = (input: Known, record: RoleRecord): RefuseDecision | WaitDecision | undefined => {
  if (record.foreign.length > 0) {
    return {
      kind: 'refuse',
      exit: 'refused',
      ...whyUnreadable(record),
    };
  }
  const peerStatuses = clusterStatuses(input.peers, input.cluster, input.incarnation);
  const known = highestKnown(undefined, input.acknowledged?.epoch ?? 0, peerStatuses);
  const read = highestClaim(record)?.epoch ?? 0;
  if (known > read)
    return wait(`writer/${known} is read`, ['the role store'], `the store's highest epoch is still ${read}`);
  const reported = peerStatuses.map((status) => status.voters);
  const list = Math.max(input.acknowledged?.voters ?? 0, ...reported);
  const newest = newestVoters(record)?.number ?? 0;
  return list > newest
    ? wait(`voters/${list} is read`, ['the role store'], `the store's newest list is still voters/${newest}`)
    : undefined;
};

/** Undefined if there is nothing to acknowledge, or this pass has no usable reading. */
export const decideAcknowledgement = (input: RecordInput): AcknowledgeDecision | undefined => {
  if (input.roles.kind === 'unknown') return undefined;
  const record = input.roles.value;
  if ((doubtOf(input, record) ?? untilVotersAnswer(input, record)) !== undefined) return undefined;
  const top = highestClaim(record);
  const list = input.voters.kind === 'agreed' ? input.voters.entry : newestVoters(record);
  if (top === undefined || list === undefined) return undefined;
  const { epoch } = top;
  const acked = input.acknowledged;
  if (acked?.epoch === epoch && acked.voters === list.number) return undefined;
  // An agent without state may have acknowledged it before.
  if (acked !== undefined && isOutdatedClaim(record, top, input.peers)) return undefined;
  const because =
    acked?.epoch === epoch
      ? `voters/${list.number} is the newest list`
      : `writer/${epoch} is the highest epoch`;
  return { kind: 'acknowledge', epoch, voters: list.number, because };
};
