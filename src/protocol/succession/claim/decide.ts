/**
 * Decides whether this host claims the next epoch outside an election: for an operator, for the arbiter, or after an abandoned claim.
 * Only the successor claims, and only for itself (the claim rule in docs/internals/protocol.md). Pure.
 */

import type { ClaimEntry, RoleRecord, VotersEntry } from '../../../model/roles.ts';
import { arbiter } from '../../arbiter/rules.ts';
import { isOutdatedClaim } from '../../record/change-over.ts';
import { lastActivated } from '../../record/epochs.ts';
import type { RoleDecision, RoleInput } from '../../terms/types.ts';
import { decideOrdered } from '../promotion/decide.ts';
import { claimOf, lacking } from './claimant.ts';
import { unproved } from './proved.ts';
import { decideSuccession } from './succession.ts';

/** The next step toward a claim. Undefined when this host has nothing to claim. */
export const decideClaim = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: ClaimEntry,
): RoleDecision | undefined => {
  const ordered = decideOrdered({ input, record, entry, top });
  if (ordered !== undefined) return ordered;
  const advice = isOutdatedClaim(record, top, input.peers)
    ? undefined
    : arbiter.successor(input, record, entry, top);
  if (advice === undefined) {
    const isOpen = lastActivated(record)?.epoch === top.epoch;
    return isOpen ? undefined : decideSuccession(input, record, entry, top);
  }
  if (advice === 'another host') return undefined;
  if (advice.kind === 'wait') return advice;
  const { because } = advice.claim;
  return (
    (input.local.blank ? undefined : unproved(input, record, because)) ??
    lacking(input, top, because) ??
    claimOf(input, record, entry, top, advice.claim)
  );
};
