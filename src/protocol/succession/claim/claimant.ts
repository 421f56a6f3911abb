/**
 * The conditions that every claimant of an epoch must meet, and the entry that it writes (the claim and activation rules in
 * docs/internals/protocol.md). Pure.
 */

import type { ClaimEntry, RoleRecord, VotersEntry } from '../../../model/roles.ts';
import { arbiter } from '../../arbiter/rules.ts';
import { mustAnnounce } from '../../durability/announcement.ts';
import { nextTerms, untilWaiting } from '../../durability/terms.ts';
import { holderTerms } from '../../lease/terms.ts';
import { encode } from '../../record/entries.ts';
import { type Advice, type Claim, type RoleDecision, type RoleInput, wait } from '../../terms/types.ts';
import { isGone } from '../../terms/voters.ts';

/** The step that applies the relay log, which must come before a claim. Undefined when nothing is left to apply. */
export const unapplied = ({ local }: RoleInput, whatFor: string): RoleDecision | undefined => {
  if (local.open || (local.received === 'applied' && local.receives !== true)) return undefined;
  if (local.received !== 'unknown') {
    return { kind: 'apply', because: `${whatFor}, and it has not applied all that it received` };
  }
  return wait(
    'the server reports whether its relay log is applied',
    ['the server'],
    `${whatFor}, and its replication status could not be read`,
  );
};

/** Checks the conditions that hold for every kind of claim. Undefined when this server meets them. */
export const lacking = (input: RoleInput, top: ClaimEntry, whatFor: string): RoleDecision | undefined => {
  const { local, gtid, self } = input;
  if (isGone(input, self.instance)) {
    return {
      kind: 'refuse',
      exit: 'refused',
      because: `${whatFor}, but this host is not in the group any more`,
      remedy:
        'attach this instance to the group again; no other server has the transactions that it received last',
    };
  }
  if (local.blank) {
    return {
      kind: 'refuse',
      exit: 'refused',
      because: `${whatFor}, but this server is blank`,
      remedy: 'bring back a member that has the data',
    };
  }
  const pending = unapplied(input, whatFor);
  if (pending !== undefined) return pending;
  return gtid.contains(local.executed, top.baseGtid)
    ? undefined
    : {
        kind: 'refuse',
        exit: 'refused',
        because: `${whatFor}, but this server lacks transactions that epoch ${top.epoch} began with: it has ${local.executed}, and needs ${top.baseGtid}`,
        remedy:
          'bring the server with those transactions back; only agent promote --writer-gone --give-up-transactions gives them up',
      };
};

/**
 * The GTID set that any later primary must have. A primary that goes on keeps its old one: only it has the newer writes, and
 * requiring them would bar every successor until it has caught up. But a lossless epoch vouches for all earlier commits, and
 * its own witnesses know nothing of those. Nor may a successor lack what preceded a cutover.
 */
const baseOf = (
  { local }: RoleInput,
  top: ClaimEntry,
  { reclaims, standby }: Claim,
  isLossless: boolean,
): string => (reclaims && !isLossless && standby === undefined ? top.baseGtid : local.executed);

export const claimOf = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: ClaimEntry,
  claim: Claim,
): RoleDecision => {
  const { recoveryUid, reason, takeover = false, because, elected, lostAt } = claim;
  const lossless = nextTerms(input, record, entry);
  const isTakenOver = input.local.open && claim.reclaims === undefined;
  const unproved = claim.givesUp ? 'given-up' : isTakenOver ? 'takeover' : undefined;
  const announces =
    lossless !== undefined && !input.local.open && !takeover && mustAnnounce(input, entry, top);
  return (
    (input.local.open ? untilWaiting(input, lossless) : undefined) ?? {
      kind: 'create',
      entry: encode.writer({
        v: 1,
        epoch: top.epoch + 1,
        holder: { instance: input.self.instance, server: input.self.server },
        recoveryUid,
        recoveries: arbiter.settled(input, record, recoveryUid, elected !== undefined),
        reason,
        takeover,
        ...(claim.unplanned && { unplanned: true }),
        ...(arbiter.claimsNoTakeovers(input, record, entry) && { noTakeovers: true }),
        terms: holderTerms(input.hasGate, lossless),
        ...(lossless === undefined ? {} : { lossless }),
        ...(unproved === undefined || input.durability === undefined ? {} : { unproved }),
        ...(elected === undefined ? {} : { elected }),
        ...(claim.skippedArbiter && { skippedArbiter: true }),
        ...(announces && { announces }),
        ...((claim.standby ?? top.standby) && { standby: true }),
        ...(lostAt === undefined ? {} : { lostAt: new Date(lostAt).toISOString() }),
        ...(input.release === undefined ? {} : { version: input.release }),
        baseGtid: baseOf(input, top, claim, lossless !== undefined),
        voters: entry.number,
        at: new Date(input.at.wall).toISOString(),
      }),
      because,
    }
  );
};

export const following = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: ClaimEntry,
  advice: Advice | undefined,
): RoleDecision | undefined =>
  advice?.kind === 'claim' ? claimOf(input, record, entry, top, advice.claim) : advice;
