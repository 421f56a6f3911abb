/** Tells a cluster that this release formed from an older one, and derives the durability that it is to have. Pure. */
import { newestVoters } from '../../cluster/voters/listed.ts';
import type { Origin, RoleRecord } from '../../model/roles.ts';

/**
 * The generation of defaults of a cluster that forms now. 1: lossless commits. 2: backups are verified, too. 3: TLS. 4: a standby
 * needs the variables of its source. 5: a primary that cannot commit is replaced, and the agents perform switchovers.
 * 6: the servers' settings suit the machine. 7: broken premises and slow deaths count against health.
 */
export const currentDefaults = 7;

export type Durability = 'lossless' | 'semi-sync' | 'async';

/** The option `durability`. */
export type DurabilityOption = Durability | 'default' | undefined;

/** The origin of the first claim that was activated, or of the newest one while none was. */
export const originOf = (record: RoleRecord | undefined): Origin | undefined => {
  const [first] = record?.opened ?? [];
  return record?.writers.findLast(({ epoch }) => first === undefined || epoch === first.epoch)?.origin;
};

export const isNewCluster = (record: RoleRecord | undefined): boolean => originOf(record) !== undefined;

/** Whether what its applications do can degrade the cluster. An older one is only warned, and keeps its exit codes. */
export const isStrictCluster = (record: RoleRecord | undefined): boolean =>
  (originOf(record)?.defaults ?? 0) >= 7;

export const verifiesByDefault = (record: RoleRecord | undefined): boolean =>
  (originOf(record)?.defaults ?? 0) >= 2;

/**
 * Whether the cluster gets TLS and its hardening without an option. An adopted server does not: its clients may rely on the
 * certificate that it has. `bringsData`: the cluster is to adopt or restore data, whose origin only the first claim tells.
 */
export const isSecureByDefault = (record: RoleRecord, bringsData = false): boolean => {
  if (record.writers.length === 0) return !bringsData;
  const origin = originOf(record);
  return origin !== undefined && origin.defaults >= 3 && !origin.adopted;
};

/** With fewer voters, a lossless primary would take no commit while its only replica is away. */
export const leastVoters = 3;

/** The size that the cluster was meant to have. A list of voters is shorter while a host is replaced. */
const sizeOf = (record: RoleRecord | undefined): number =>
  Math.max(0, ...(record?.voters ?? []).map(({ members }) => members.length));

interface Choice {
  readonly option: DurabilityOption;
  readonly fencing: 'strict' | 'fast';
}

/** The durability that the configuration asks for. What is in force is in the record. */
export const wantedDurability = (
  { option, fencing }: Choice,
  record: RoleRecord | undefined,
  isNew = isNewCluster(record),
): Durability => {
  const isAlone = record !== undefined && newestVoters(record)?.members.length === 1;
  if (option === 'lossless') return isAlone ? 'async' : option;
  if (option !== undefined) return option === 'default' ? 'async' : option;
  return isNew && fencing === 'strict' && sizeOf(record) >= leastVoters ? 'lossless' : 'async';
};
