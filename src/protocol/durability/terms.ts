/** Decides whether the epoch that this server claims is lossless (the durability rule in docs/internals/protocol.md). Pure. */

import type { ClaimEntry, RoleRecord, VotersEntry } from '../../model/roles.ts';
import { hasSafeDefaults } from '../record/change-over.ts';
import { quorumOf } from '../record/digest.ts';
import { highestClaim, lastActivated } from '../record/epochs.ts';
import { newestVoters } from '../record/voters/listed.ts';
import { factsOf, leastVoters, wantedDurability } from '../terms/origin.ts';
import { freshServer } from '../terms/server-report.ts';
import type { RoleDecision, RoleInput } from '../terms/types.ts';

type Terms = ClaimEntry['lossless'];

/**
 * Acknowledgements per commit. Any majority must be able to commit. Four voters keep what they have, because a list has that size
 * while a host is replaced.
 */
const acksOf = ({ members }: VotersEntry, most = 1, before = 1): number =>
  Math.max(1, Math.min(members.length === 4 ? before : quorumOf(members.length) - 1, most));

const allowsTwo = (record: RoleRecord): boolean => hasSafeDefaults(record) || factsOf(record).waitedForTwo;

/** Whether a lossless cluster is to wait for two replicas, if its servers can. */
export const waitsForTwo = (record: RoleRecord): boolean =>
  allowsTwo(record) && (newestVoters(record)?.members.length ?? 0) >= 5;

const othersOf = (input: RoleInput, { members }: VotersEntry) =>
  members
    .filter(({ instance }) => instance !== input.self.instance)
    .map(({ instance }) => freshServer(input, instance));

export const wantsLossless = ({ durability }: RoleInput, record: RoleRecord): boolean =>
  wantedDurability(durability?.option, record) === 'lossless' && durability?.report.capable === true;

/**
 * The `lossless` field of the next claim. A cluster becomes lossless only while every voter can take part and enough acknowledge,
 * so that no commit stalls.
 */
export const nextTerms = (input: RoleInput, record: RoleRecord, entry: VotersEntry): Terms => {
  if (!wantsLossless(input, record)) return undefined;
  // A successor finishes the change that a primary has claimed. Each try costs an activation.
  const before = lastActivated(record)?.lossless ?? highestClaim(record)?.lossless;
  const acks = acksOf(entry, allowsTwo(record) ? input.durability?.mostAcks : 1, before?.acks);
  if (before !== undefined && acks <= before.acks) return { acks };
  const reports = othersOf(input, entry).map(({ durability }) => durability);
  const isReady =
    reports.every((report) => report?.capable === true) &&
    reports.filter((report) => report?.acknowledges === true).length >= acks;
  return isReady ? { acks } : before;
};

/**
 * The `lossless` field of the first claim. Adopted data has clients, which must not wait while the replicas are filled. It
 * becomes lossless afterwards.
 */
export const firstTerms = (input: RoleInput, entry: VotersEntry): Terms => {
  const { durability, local } = input;
  if (durability?.report.capable !== true || (local.adopted && local.restored === undefined))
    return undefined;
  const size = entry.members.length;
  const isWanted =
    durability.option === undefined ? size >= leastVoters : durability.option === 'lossless' && size > 1;
  const isUnable = othersOf(input, entry).some(
    (reported) => reported.executed !== undefined && !reported.durability?.capable,
  );
  return isWanted && !isUnable ? { acks: acksOf(entry, durability.mostAcks) } : undefined;
};

/**
 * A writable server must wait for replicas before it claims a lossless epoch. Then each commit is either in the claim's
 * baseGtid or on a replica. Undefined if it does, or need not.
 */
export const untilWaiting = ({ durability }: RoleInput, terms: Terms): RoleDecision | undefined =>
  terms === undefined || durability?.report.commits === 'lossless'
    ? undefined
    : { kind: 'require-acks', acks: terms.acks, because: 'the next epoch is lossless' };
