/**
 * Decides whether the witnesses that report are enough to prove a successor (the successor rule in docs/internals/protocol.md). A
 * commit that w of n replicas acknowledged is on at least one of any n - w + 1 of them. Pure.
 */

import type { ClaimEntry, RoleRecord, Voter } from '../../model/roles.ts';
import { newestVoters } from '../record/voters/listed.ts';
import type { DurabilityReport } from '../terms/durability-report.ts';

export interface Witnesses {
  readonly present: readonly Voter[];
  /** The voters that may have acknowledged commits, and do not vouch for them. */
  readonly absent: readonly Voter[];
  readonly enough: boolean;
  /** The voters whose missing reports prevent the proof. */
  readonly doubted: readonly Voter[];
}

/** The number of the newest list that dropped a voter since the epoch began; 0 if none did. */
export const lastRemoval = ({ voters }: RoleRecord, since: ClaimEntry): number =>
  voters.findLast(
    (list, i) => list.number > since.voters && list.members.length < (voters[i - 1]?.members.length ?? 0),
  )?.number ?? 0;

/**
 * `opened`: the old primary's epoch. `witnessOf`: what a voter reports. A former voter is not asked, so one witness must have
 * caught up with the primary since the last one left. `abstainers`: the voters whose commits, if they have acknowledged any, are on others.
 */
export const witnessesOf = (
  record: RoleRecord,
  opened: ClaimEntry,
  witnessOf: (voter: Voter) => DurabilityReport['witness'],
  abstainers: readonly Voter[] = [],
): Witnesses => {
  const others = [opened.holder, ...abstainers].map(({ instance }) => instance);
  const replicas = (newestVoters(record)?.members ?? []).filter(({ instance }) => !others.includes(instance));
  const present = replicas.filter((voter) => witnessOf(voter)?.epoch === opened.epoch);
  const absent = replicas.filter((voter) => !present.includes(voter));
  const removal = lastRemoval(record, opened);
  const isCurrent = present.some((voter) => (witnessOf(voter)?.voters ?? 0) >= removal);
  const enough = isCurrent && absent.length < (opened.lossless?.acks ?? 0);
  return { present, absent, enough, doubted: enough ? [] : absent.length > 0 ? absent : present };
};
