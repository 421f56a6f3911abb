/**
 * Keeps the last report of each drained witness, so that the loss of a second host does not stop a failover (the successor rule in
 * docs/internals/protocol.md). In memory only, and pure.
 */

import type { LastReport, LastReports } from '../../model/election.ts';
import type { ClaimEntry, RoleRecord } from '../../model/roles.ts';
import { fenceEnd, termsOf } from '../lease/terms.ts';
import { highestClaim, sameHolder } from '../record/epochs.ts';
import type { ElectionInput } from '../terms/election-input.ts';
import { freshServer } from '../terms/server-report.ts';
import type { RoleInput } from '../terms/types.ts';
import { isUnannounced } from './announcement.ts';

/** Updates them from one pass without a writable primary. `opened`: the newest activated epoch. */
export const keepReports = (
  before: LastReports,
  input: ElectionInput,
  record: RoleRecord,
  opened: ClaimEntry,
): LastReports => {
  const fencedAt = fenceEnd(input.askedAt, termsOf(opened));
  const heard = input.peers.flatMap(({ instance, status }): (readonly [string, LastReport])[] => {
    const earlier = before[instance]?.witness.epoch === opened.epoch ? before[instance] : undefined;
    const kept = earlier === undefined ? [] : [[instance, earlier] as const];
    const { durability } = freshServer(input, instance);
    if (durability === undefined || input.peersAsked === undefined) return kept;
    const { witness, received } = durability;
    if (witness?.epoch !== opened.epoch || received?.epoch !== opened.epoch || !received.final) return [];
    const knowsSuccessor = record.writers.some(
      ({ epoch, holder }) =>
        epoch === status?.acknowledged && epoch > opened.epoch && !sameHolder(holder, opened.holder),
    );
    const at = input.peersAsked - (status?.ageMs ?? 0);
    const report = { witness, gtids: received.gtids, at, knowsSuccessor };
    return knowsSuccessor || at >= fencedAt ? [[instance, report]] : kept;
  });
  return Object.fromEntries(heard);
};

/** Whether another server may have taken writes since. SSM may not show its `opened` entry yet. */
export const mayHaveSuccessor = (input: RoleInput, record: RoleRecord, opened: ClaimEntry): boolean => {
  const idle = record.writers.filter(
    (claim) =>
      claim.epoch > opened.epoch &&
      (sameHolder(claim.holder, input.self) || isUnannounced(input, record, claim)),
  );
  return input.roleStore === 'ssm' && opened.epoch + idle.length !== highestClaim(record)?.epoch;
};

/**
 * Whether the old primary was fenced for good by then. Before a majority has acknowledged this host's claim, that is only likely:
 * this agent had granted no renewal for a fence wait.
 */
const wasFenced = ({ roleStore, claimed, firstClaim }: RoleInput, opened: ClaimEntry, at: number): boolean =>
  roleStore === 'ssm' &&
  opened.terms.named === true &&
  (claimed === undefined ||
    [claimed, firstClaim ?? claimed].some(
      ({ lastProof, mono }) => at >= fenceEnd(lastProof ?? mono, termsOf(opened)),
    ));

/** The last report of a voter that no longer answers, if it has acknowledged no commit since. */
export const lastReportOf = (
  input: RoleInput,
  record: RoleRecord,
  opened: ClaimEntry,
  instance: string,
): LastReport | undefined => {
  const last = input.election?.lastReports?.[instance];
  if (last?.witness.epoch !== opened.epoch || mayHaveSuccessor(input, record, opened)) return undefined;
  return last.knowsSuccessor || wasFenced(input, opened, last.at) ? last : undefined;
};
