/**
 * Finds the servers that the arbiter may make writable by a takeover while the agents elect (the election rule in
 * docs/internals/protocol.md). An elected primary does not ask the arbiter, so it waits for these instead. Pure.
 */

import type { RoleRecord } from '../../model/roles.ts';
import { voterReportsIn } from '../durability/voter-reports.ts';
import { lastActivated } from '../record/epochs.ts';
import { newestVoters } from '../record/voters/listed.ts';
import type { RoleInput } from '../terms/types.ts';
import { rulesOutTakeovers } from './right.ts';

/**
 * Addresses of the other replicas that have a replica below them. A takeover puts all others below its successor before it makes
 * the successor writable. A witness was not moved by a takeover: it is only fetching what it lacks.
 */
export const chainedTo = (input: RoleInput, record: RoleRecord): readonly string[] => {
  const opened = lastActivated(record);
  if (opened === undefined || rulesOutTakeovers(input, record)) return [];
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
