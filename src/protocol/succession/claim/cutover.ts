/** Lets the primary end or begin the cluster's time as a physical standby (the standby rule in docs/internals/protocol.md). Pure. */

import type { ClaimEntry, RoleRecord, VotersEntry } from '../../../model/roles.ts';
import type { RoleDecision, RoleInput } from '../../terms/types.ts';
import { provedByVoters } from '../../terms/voters.ts';
import { claimOf } from './claimant.ts';

export const decideCutover = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: ClaimEntry,
): RoleDecision | undefined => {
  const { cutover } = input.local;
  if (cutover?.epoch !== top.epoch || provedByVoters(input, entry, top.epoch) === undefined) return undefined;
  const { standby } = cutover;
  const reason = standby ? 'demotion to a standby' : 'cutover from the source';
  const claim = claimOf(input, record, entry, top, {
    recoveryUid: null,
    reason,
    because: reason,
    reclaims: true,
    standby,
  });
  return claim.kind === 'create' && standby ? { ...claim, ends: top.epoch } : claim;
};
