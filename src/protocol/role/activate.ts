/**
 * Takes the holder of the highest epoch from its claim to a writable server (the activation, reactivation and store-outage rules
 * in docs/internals/protocol.md). Pure.
 */

import { showDuration } from '../../lib/quantity.ts';
import { defaultTerms } from '../../model/lease.ts';
import type { ClaimEntry, RoleRecord, VotersEntry } from '../../model/roles.ts';
import { arbiter } from '../arbiter/rules.ts';
import { untilAnnounced } from '../durability/announcement.ts';
import { leaseEnd } from '../lease/terms.ts';
import { encode } from '../record/entries.ts';
import { following, unapplied } from '../succession/claim/claimant.ts';
import { decideCutover } from '../succession/claim/cutover.ts';
import { decideChange } from '../succession/claim/durability-change.ts';
import { unproved } from '../succession/claim/proved.ts';
import { orderOf } from '../succession/election/move.ts';
import { type FenceWait, fenceWaitOf } from '../succession/fence-wait.ts';
import { evidenceOf, handoverOf } from '../succession/handover.ts';
import { freshMs, type RoleDecision, type RoleInput, type WaitDecision, wait } from '../terms/types.ts';
import { provedSince, unacknowledged } from '../terms/voters.ts';
import { staysReadOnly } from './reactivate.ts';

const admit = (epoch: number): RoleDecision => ({
  kind: 'admit',
  because: `this server holds epoch ${epoch}`,
});

const waitForFence = (input: RoleInput, { until, unproved: hosts }: FenceWait): WaitDecision => ({
  ...wait(
    'every previous primary is fenced',
    hosts,
    `nothing proves that it is fenced; its lease expires in ${showDuration(Math.ceil(until - input.at.mono))}`,
  ),
  due: until,
});

/** t_claim, or the wait for it. */
const claimedAt = (input: RoleInput, entry: VotersEntry, top: ClaimEntry): number | WaitDecision => {
  const { epoch } = top;
  if (input.claimed?.epoch === epoch) return input.claimed.mono;
  return (
    unacknowledged(input, entry, epoch) ??
    wait(
      `this agent has seen a majority acknowledge epoch ${epoch}`,
      ['this agent'],
      'the fence wait starts then',
    )
  );
};

/** Takes a claim to its `opened` entry, in a cluster that had a primary before. The record was read in this pass. */
export const decideActivation = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: ClaimEntry,
): RoleDecision => {
  const { epoch } = top;
  if (!input.local.reachable) return admit(epoch);
  const whatFor = `this server holds epoch ${epoch}`;
  const pending =
    top.unproved === undefined ? unproved(input, record, whatFor, epoch) : unapplied(input, whatFor);
  if (pending !== undefined) return pending;
  const claimed = claimedAt(input, entry, top);
  if (typeof claimed !== 'number') return claimed;
  const fence = fenceWaitOf(input, record, top, claimed);
  if (input.at.mono < fence.until) return waitForFence(input, fence);
  const confirmed = provedSince(input, entry, epoch);
  if ((confirmed ?? Number.NEGATIVE_INFINITY) < fence.until) {
    const again = wait(
      `epoch ${epoch} is confirmed again as the highest`,
      ['the role store', 'the other voters'],
      'the confirmation must come after the previous primaries were fenced',
    );
    // One that came too early can be repeated at once.
    return confirmed === undefined ? again : { ...again, due: input.at.mono + 1 };
  }
  const advised = following(
    input,
    record,
    entry,
    top,
    arbiter.beforeOpened(input, record, entry, top, claimed),
  );
  if (advised !== undefined) return advised;
  const { previousClosed } = fence;
  const at = new Date(input.at.wall).toISOString();
  const evidence = input.durability && evidenceOf(input, record, epoch);
  const handover = evidence === undefined ? {} : { handover: handoverOf(input, evidence, top) };
  const position = top.announces || (top.lossless?.acks ?? 1) > 1 ? { position: input.local.executed } : {};
  return {
    kind: 'create',
    entry: encode.opened({ v: 1, epoch, previousClosed, ...handover, ...position, at }),
    because: `epoch ${epoch} is the highest, and the previous primaries are fenced (${previousClosed})`,
  };
};

/**
 * Until when this pass's decision to make the server writable may be carried out. The lease is renewed separately, and may end
 * earlier.
 */
const provedUntil = (input: RoleInput, entry: VotersEntry, epoch: number): number | WaitDecision => {
  const { roles, at } = input;
  const t0 = provedSince(input, entry, epoch);
  const because =
    roles.kind === 'known'
      ? 'the role store may be behind'
      : `the role store does not answer (${roles.because})`;
  if (t0 === undefined) {
    return wait(
      `a majority of the voters confirms that ${epoch} is the highest epoch`,
      ['the role store', 'the other voters'],
      because,
    );
  }
  return at.mono - t0 > freshMs
    ? wait(
        'the epoch is confirmed again as the highest',
        ['the role store'],
        `the last confirmation is ${at.mono - t0} ms old`,
      )
    : leaseEnd(at.mono, defaultTerms);
};

const heldReadOnly = (epoch: number, why: string): RoleDecision => ({
  kind: 'refuse',
  exit: 'refused',
  because: `this server holds epoch ${epoch} and was writable, but somebody set read_only afterwards: ${why}`,
  remedy: 'during a switchover, wait for its end; otherwise, if that was not intended, set read_only to OFF',
});

const whyNow = ({ epoch }: ClaimEntry, phase: string | undefined): string => {
  if (phase === 'open')
    return `epoch ${epoch}: this server was made read-only, no recovery explains that, and all other servers replicate from it`;
  if (phase === 'closed')
    return `epoch ${epoch}: the agent had fenced this server, and the epoch is confirmed again as the highest`;
  if (phase === 'opening')
    return `epoch ${epoch}: the last attempt to make this server writable did not finish`;
  return `this server holds the highest epoch, ${epoch}, and has not been writable since it started`;
};

const phaseOf = ({ opening, local }: RoleInput, epoch: number) =>
  opening?.epoch === epoch && opening.start === local.start ? opening.phase : undefined;

/**
 * Decides for the holder of an active epoch. The server is made writable once per epoch and start of mysqld, which is noted
 * first.
 */
export const decidePrimary = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: ClaimEntry,
): RoleDecision => {
  const { opening, local } = input;
  const { epoch } = top;
  const phase = phaseOf(input, epoch);
  const order = orderOf(input, record, epoch);
  const ordered = `a switchover to ${order?.to} was requested`;
  if (local.open) {
    const noted = phase === 'open';
    if (order !== undefined && noted) return { kind: 'resign', order, because: ordered };
    const change = noted
      ? (decideCutover(input, record, entry, top) ?? decideChange(input, record, entry, top))
      : undefined;
    const advised = following(input, record, entry, top, arbiter.reclaim(input, record, entry, top));
    return advised ?? change ?? { kind: 'serve', epoch, noted };
  }
  if (!local.reachable) return admit(epoch);
  if (order !== undefined) return wait('the next epoch is claimed', [order.to], ordered);
  const why = phase === 'open' ? staysReadOnly(input, record, entry, top) : undefined;
  if (why !== undefined) return heldReadOnly(epoch, why);
  const pending = unapplied(input, `this server holds epoch ${epoch}`) ?? untilAnnounced(input, entry, top);
  if (pending !== undefined) return pending;
  const until = provedUntil(input, entry, epoch);
  if (typeof until !== 'number') return until;
  const isFirst = opening?.epoch !== epoch || phase === 'opening';
  const advised = following(
    input,
    record,
    entry,
    top,
    arbiter.beforeWritable(input, record, entry, top, isFirst),
  );
  return advised ?? { kind: 'open', epoch, notAfter: until, because: whyNow(top, phase) };
};

/** For the holder of the active epoch while the role store is unreachable. `record` is the last good reading. */
export const decideWithoutStore = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: ClaimEntry,
): RoleDecision =>
  input.local.open
    ? { kind: 'serve', epoch: top.epoch, noted: phaseOf(input, top.epoch) === 'open' }
    : decidePrimary(input, record, entry, top);
