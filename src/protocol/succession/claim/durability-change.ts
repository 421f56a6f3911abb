/**
 * Lets the writable primary change the durability in force, by claiming the next epoch (the durability rule in
 * docs/internals/protocol.md). Pure.
 */

import type { ClaimEntry, RoleRecord, VotersEntry } from '../../../model/roles.ts';
import { arbiter } from '../../arbiter/rules.ts';
import { nextTerms } from '../../durability/terms.ts';
import type { RoleDecision, RoleInput } from '../../terms/types.ts';
import { provedByVoters } from '../../terms/voters.ts';
import { claimOf } from './claimant.ts';

/**
 * Claims an epoch with the wanted durability. The primary is read-only until the activation, so it claims only when all
 * conditions for that hold.
 */
export const decideChange = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: ClaimEntry,
): RoleDecision | undefined => {
  if (input.durability === undefined) return undefined;
  const now = top.lossless;
  const next = nextTerms(input, record, entry);
  const isRight = now?.acks === next?.acks;
  if (isRight || !arbiter.isQuiet(input, record) || provedByVoters(input, entry, top.epoch) === undefined)
    return undefined;
  const reason = `durability becomes ${next === undefined ? input.durability.report.wanted : 'lossless'}`;
  const claim = claimOf(input, record, entry, top, {
    recoveryUid: null,
    reason,
    because: reason,
    reclaims: true,
  });
  return claim.kind === 'create' ? { ...claim, ends: top.epoch } : claim;
};
