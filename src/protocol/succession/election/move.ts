/**
 * Decides whether the agents move the primary now: because a majority considers it lost, or an operator has requested it (the
 * election rule in docs/internals/protocol.md). Pure.
 */

import type { SwitchoverOrder } from '../../../model/election.ts';
import type { RoleRecord, Voter } from '../../../model/roles.ts';
import { abstainersOf, type VoterReports, voterReportsIn } from '../../durability/voter-reports.ts';
import { witnessesOf } from '../../durability/witnesses.ts';
import { quorumOf } from '../../record/digest.ts';
import { clusterStatuses, highestClaim, lastActivated } from '../../record/epochs.ts';
import { newestVoters } from '../../record/voters/listed.ts';
import { allTakePart, othersOf } from '../../terms/participants.ts';
import { serverReport } from '../../terms/server-report.ts';
import type { RoleInput } from '../../terms/types.ts';
import { candidatesOf } from './candidates.ts';

/** The switchover that is ordered for this epoch, unless the primary or the successor has given it up. */
export const orderOf = (input: RoleInput, record: RoleRecord, epoch: number): SwitchoverOrder | undefined => {
  if (input.election === undefined) return undefined;
  const peerStatuses = clusterStatuses(input.peers, input.cluster, input.incarnation);
  const declined = [
    input.local.declined,
    ...othersOf(input, record).map((status) => serverReport.anyAge(status, input.service).declined),
  ];
  return [input.switchover, ...peerStatuses.map(({ switchover }) => switchover)]
    .filter((order) => order !== undefined)
    .filter((order) => order.epoch === epoch && !declined.includes(order.id))
    .toSorted((a, b) => (a.id < b.id ? -1 : 1))[0];
};

/** Whether a majority of the voters, this one included, considers the holder of that epoch lost. */
export const isLost = (input: RoleInput, record: RoleRecord, epoch: number): boolean => {
  const { outage } = input.election ?? {};
  const own = outage?.epoch === epoch && outage.votedAt !== undefined;
  const votes = Number(own) + othersOf(input, record).filter(({ ballot }) => ballot?.lost === epoch).length;
  return votes >= quorumOf(newestVoters(record)?.members.length ?? 0) && allTakePart(input, record);
};

/** Whether a successor could be proved. If not, the replicas stay attached, so that the old primary has them when it returns. */
const isProvable = (
  { gtid }: RoleInput,
  record: RoleRecord,
  { primary, replicas, unwritten }: VoterReports,
): boolean => {
  const opened = lastActivated(record);
  if (opened?.lossless === undefined || primary?.readOnly === true || unwritten !== undefined) return true;
  const reportOf = ({ instance }: Voter) => replicas.find(({ voter }) => voter.instance === instance);
  const abstainers = abstainersOf(gtid, replicas, opened.epoch);
  return witnessesOf(record, opened, (voter) => reportOf(voter)?.durability?.witness, abstainers).enough;
};

export interface Move {
  readonly kind: 'failover' | 'switchover';
  readonly because: string;
  /** Who may claim, the best first. Never empty. */
  readonly candidates: readonly Voter[];
}

export const moveOf = (input: RoleInput, record: RoleRecord): Move | undefined => {
  const top = highestClaim(record);
  const opened = lastActivated(record);
  if (input.election === undefined || top === undefined || opened === undefined) return undefined;
  const order = orderOf(input, record, top.epoch);
  const lost = isLost(input, record, top.epoch);
  if (order === undefined && !lost) return undefined;
  const reports = voterReportsIn(input, record, opened);
  const { instance } = top.holder;
  if (!lost) {
    const to = reports.replicas.find(({ voter }) => voter.instance === order?.to)?.voter;
    return to === undefined || reports.primary?.readOnly !== true
      ? undefined
      : { kind: 'switchover', because: `a switchover from ${instance} was requested`, candidates: [to] };
  }
  const candidates = candidatesOf(input, reports, top, opened, order?.to).map(({ voter }) => voter);
  return candidates.length === 0 || !isProvable(input, record, reports)
    ? undefined
    : { kind: 'failover', because: `a majority of the voters has lost ${instance}`, candidates };
};

/** The agents are choosing a successor, or have chosen one that is not writable yet. */
export const isElecting = (input: RoleInput, record: RoleRecord): boolean => {
  const top = highestClaim(record);
  const isChosen = top?.elected !== undefined && top.epoch !== lastActivated(record)?.epoch;
  return isChosen || moveOf(input, record) !== undefined;
};
