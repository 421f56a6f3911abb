/**
 * What the old primary and its replicas do when the primary moves, before anybody is repointed or claims (the successor rule in
 * docs/internals/protocol.md). The primary disconnects its clients. Each replica stops receiving, notes what it has, and applies
 * it. Pure.
 */

import type { ClaimEntry, RoleRecord } from '../../model/roles.ts';
import { arbiter } from '../arbiter/rules.ts';
import { unionOf } from '../durability/testimony.ts';
import {
  isFenced,
  isRelayed,
  receivedIn,
  type VoterReports,
  voterReportsIn,
} from '../durability/voter-reports.ts';
import { activationOf, highestClaim, lastActivated, sameHolder } from '../record/epochs.ts';
import { addressOf } from '../terms/address.ts';
import { type RoleDecision, type RoleInput, wait } from '../terms/types.ts';
import { recordStatusOf } from '../terms/voters.ts';
import { isElecting, moveOf } from './election/move.ts';

const whyMoving = (input: RoleInput, record: RoleRecord): string | undefined => {
  const recovery = arbiter.recoveryOf(input, record);
  return recovery === undefined
    ? moveOf(input, record)?.because
    : `recovery ${recovery.uid} moves the primary`;
};

/**
 * Disconnects the clients of a read-only former primary. Whoever has set read_only may have left them connected.
 */
export const decideDisconnect = (input: RoleInput, record: RoleRecord): RoleDecision | undefined => {
  const { durability, self } = input;
  const held = record.writers.findLast((w) => sameHolder(w.holder, self) && activationOf(record, w.epoch));
  const top = highestClaim(record);
  if (durability === undefined || held === undefined || top === undefined) return undefined;
  const { epoch } = held;
  if (durability.report.fenced === epoch || durability.released.includes(epoch)) return undefined;
  if (!sameHolder(top.holder, self))
    return { kind: 'disconnect', epoch, because: `epoch ${top.epoch} is held by ${top.holder.instance}` };
  const because = top.epoch === epoch ? whyMoving(input, record) : undefined;
  return because === undefined ? undefined : { kind: 'disconnect', epoch, because };
};

/** Why the replicas must leave the primary; undefined while it stays, or nothing rests on their relay logs. */
const whyDrain = (
  input: RoleInput,
  record: RoleRecord,
  opened: ClaimEntry,
  reports: VoterReports,
): string | undefined => {
  const { primary } = reports;
  const top = highestClaim(record) ?? opened;
  if (input.local.open || sameHolder(opened.holder, input.self)) return undefined;
  if (!isRelayed(opened, reports) && !isElecting(input, record)) return undefined;
  const moving = whyMoving(input, record);
  if (top.epoch > opened.epoch) {
    const stays = sameHolder(top.holder, opened.holder) && primary?.readOnly !== undefined;
    if (!stays) return `epoch ${top.epoch} is claimed`;
    // The primary does not activate its own claim while a recovery names another server.
    if (moving === undefined) return undefined;
  }
  if (primary?.readOnly === false) return undefined;
  if (moving !== undefined) return moving;
  // This host cannot see the recovery, and the others wait for its report.
  const ahead = reports.replicas.find((replica) => receivedIn(replica, opened.epoch)?.final === true);
  return arbiter.isSilent(input) && ahead
    ? `${ahead.voter.instance} has stopped replicating from the primary`
    : undefined;
};

export interface Drain {
  readonly because: string;
  /** Undefined once this server's report is final. */
  readonly next: RoleDecision | undefined;
}

/**
 * Waits until this replica has the old primary's last transactions. A primary that is only read-only still sends what it has. A
 * replica that takes all of it needs no other witness.
 */
const untilSent = (input: RoleInput, { primary }: VoterReports, epoch: number): RoleDecision | undefined => {
  const { local, gtid } = input;
  if (local.streams !== true || primary?.readOnly !== true || primary.executed === undefined)
    return undefined;
  const hasAll = gtid.contains(unionOf(local.executed, local.retrieved), primary.executed);
  // A primary that has released its epoch disconnects no clients any more.
  const isOver = recordStatusOf(input, primary.voter.instance)?.closedEpochs.includes(epoch) === true;
  if (hasAll && (isOver || isFenced(primary, epoch))) return undefined;
  const sent = wait(
    'the old primary has disconnected its clients, and all its transactions are here',
    [primary.voter.instance],
    'it is read-only',
  );
  // No news tells of what this server receives.
  return hasAll ? sent : { ...sent, due: input.at.mono + 5 };
};

/** This replica's next step of draining. Undefined unless the primary is moving. */
export const drainOf = (input: RoleInput, record: RoleRecord): Drain | undefined => {
  const { local, durability } = input;
  const opened = lastActivated(record);
  if (opened === undefined || durability === undefined) return undefined;
  const reports = voterReportsIn(input, record, opened);
  const because = whyDrain(input, record, opened, reports);
  if (because === undefined) return undefined;
  const { epoch, holder } = opened;
  const { received } = durability.report;
  if (received === undefined || received.final) return { because, next: undefined };
  const isAttached = local.receives === true && local.source === addressOf(input, holder.instance);
  if (!isAttached) return { because, next: { kind: 'drain', step: 'note', epoch, because } };
  return {
    because,
    next: untilSent(input, reports, epoch) ?? { kind: 'drain', step: 'stop', epoch, because },
  };
};
