/**
 * Finds the servers that the arbiter may make writable by a takeover while the agents elect (the election rule in
 * docs/internals/protocol.md). An elected primary does not ask the arbiter, so it waits for these instead. Pure.
 */

import { lastActivated } from '../../cluster/record/epochs.ts';
import { newestVoters } from '../../cluster/voters/listed.ts';
import type { ClaimEntry, RoleRecord } from '../../model/roles.ts';
import { voterReportsIn } from '../lossless/voter-reports.ts';
import { isFailedSwitchover } from '../role/reactivate.ts';
import type { RoleInput } from '../role/types.ts';

/**
 * Addresses of the other replicas that have a replica below them. A takeover puts all others below its successor before it makes
 * the successor writable. A witness was not moved by a takeover: it is only fetching what it lacks.
 */
export const chainedTo = (input: RoleInput, record: RoleRecord): readonly string[] => {
  const opened = lastActivated(record);
  if (opened === undefined) return [];
  const { replicas } = voterReportsIn(input, record, opened);
  const moved = replicas.filter(({ durability }) => durability?.witness?.epoch !== opened.epoch);
  return replicas
    .map(({ voter }) => voter.address)
    .filter((address) => address !== input.self.address)
    .filter((address) => moved.some(({ replicatesFrom }) => replicatesFrom === address));
};

/**
 * Addresses of the voters that have no lease to wait for. While the arbiter is unreachable, any of them may have been made
 * writable.
 */
export const unleased = (record: RoleRecord): readonly string[] => {
  const from = lastActivated(record)?.epoch ?? 0;
  const holders = record.writers.filter(({ epoch }) => epoch >= from).map(({ holder }) => holder.instance);
  return (newestVoters(record)?.members ?? [])
    .filter(({ instance }) => !holders.includes(instance))
    .map(({ address }) => address);
};

/**
 * Addresses of the voters whose servers do not answer, and which no takeover can have made writable. That is known where `top`
 * completes or undoes a switchover: the old primary was writable moments ago, and a takeover to one of them would first have moved
 * the replica that still has the old primary as its source.
 */
export const bystanders = (input: RoleInput, record: RoleRecord, top: ClaimEntry): readonly string[] => {
  const opened = lastActivated(record);
  if (opened?.epoch !== top.epoch - 1) return [];
  const isUndoing = top.elected === 'reopening' && isFailedSwitchover(input, opened.epoch);
  if (top.elected !== 'switchover' && !isUndoing) return [];
  const { primary, replicas } = voterReportsIn(input, record, opened);
  const isUnmoved =
    primary?.readOnly === true &&
    primary.replicatesFrom === undefined &&
    replicas.some(({ replicatesFrom }) => replicatesFrom === primary.voter.address) &&
    chainedTo(input, record).length === 0;
  return isUnmoved
    ? replicas.filter(({ readOnly }) => readOnly === undefined).map(({ voter }) => voter.address)
    : [];
};
