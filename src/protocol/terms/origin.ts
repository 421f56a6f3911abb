/** Finds a cluster's origin in its record, and derives the durability that it is to have. Pure. */

import { type DatabaseFacts, databaseFactsOf } from '../../model/formed.ts';
import type { Origin, RoleRecord } from '../../model/roles.ts';
import { hasSafeDefaults } from '../record/change-over.ts';
import { newestVoters } from '../record/voters/listed.ts';

export type Durability = 'lossless' | 'semi-sync' | 'async';

/** The option `durability`. */
export type DurabilityOption = Durability | 'default' | undefined;

/** The origin of the first claim that was activated, or of the newest one while none was. */
export const originOf = (record: RoleRecord | undefined): Origin | undefined => {
  const [first] = record?.opened ?? [];
  return record?.writers.findLast(({ epoch }) => first === undefined || epoch === first.epoch)?.origin;
};

export const factsOf = (record: RoleRecord | undefined): DatabaseFacts =>
  databaseFactsOf(originOf(record)?.defaults);

/** Whether the data came from a server that no agent had set up. A claim without an origin says that in its reason. */
export const isAdopted = (record: RoleRecord): boolean =>
  originOf(record)?.adopted ?? record.writers.some(({ reason }) => reason === 'first epoch, adopted data');

/** With fewer voters, a lossless primary would take no commit while its only replica is away. */
export const leastVoters = 3;

/** The size that the cluster was meant to have. A list of voters is shorter while a host is replaced. */
const sizeOf = (record: RoleRecord | undefined): number =>
  Math.max(0, ...(record?.voters ?? []).map(({ members }) => members.length));

/** The durability that the configuration asks for. What is in force is in the record. */
export const wantedDurability = (
  option: DurabilityOption,
  record: RoleRecord | undefined,
  hasDefault = hasSafeDefaults(record) || factsOf(record).wasLossless,
): Durability => {
  const isAlone = record !== undefined && newestVoters(record)?.members.length === 1;
  if (option === 'lossless') return isAlone ? 'async' : option;
  if (option !== undefined) return option === 'default' ? 'async' : option;
  return hasDefault && sizeOf(record) >= leastVoters ? 'lossless' : 'async';
};
