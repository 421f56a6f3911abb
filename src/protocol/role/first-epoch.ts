/**
 * Chooses the first primary of a cluster that never took a write. Orchestrator is not asked (the record, claim and activation
 * rules in docs/internals/protocol.md). Invariants:
 * - Only one server claims an epoch, because entries are create-only.
 * - A server becomes writable only after reading that its epoch is the highest. That reading comes after a majority persisted the
 *   epoch, and after its own `opened` entry was created.
 * - A claim supersedes another only if that claim's holder is gone for good and never activated it.
 */

import { showDuration } from '../../lib/quantity.ts';
import { lastKnown } from '../../model/reading.ts';
import { docPage } from '../../model/remedies.ts';
import type { ClaimEntry, Voter, VotersEntry } from '../../model/roles.ts';
import { arbiter } from '../arbiter/rules.ts';
import { firstTerms } from '../durability/terms.ts';
import { holderTerms } from '../lease/terms.ts';
import { nameOfVoter } from '../record/digest.ts';
import { encode } from '../record/entries.ts';
import { sameHolder } from '../record/epochs.ts';
import { freshServer, serverReport } from '../terms/server-report.ts';
import { type RoleDecision, type RoleInput, wait } from '../terms/types.ts';
import { isLeaving, isTerminated, peerOf, unacknowledged } from '../terms/voters.ts';
import { decideActivation } from './activate.ts';
import { refuseWithoutGtids, stateOf } from './adopted.ts';
import { majorityLost, remainingVoters, startOverRemedy, whyOff } from './remaining-voters.ts';

/** The claimant's instance now runs on other data, so the server that claimed can never become writable. */
const dataReplaced = (input: RoleInput, { holder }: ClaimEntry): boolean => {
  if (holder.instance === input.self.instance) return holder.server !== input.self.server;
  const server = freshServer(input, holder.instance).server;
  return server !== undefined && server !== holder.server;
};

/** Why a voter does not count as present and agreeing; undefined when it does. */
const absence = (input: RoleInput, voter: Voter): string | undefined => {
  const name = nameOfVoter(voter);
  const peer = peerOf(input, voter.instance);
  const status = peer?.status;
  if (status === undefined)
    return `${name}: ${whyOff(input, voter) ?? `its agent has not answered (${peer?.because ?? 'not asked yet'})`}`;
  if (status.cluster !== input.cluster || status.incarnation !== input.incarnation)
    return `${name}: belongs to ${status.cluster}/${status.incarnation}`;
  if (status.digest !== input.digest) return `${name}: sees another member list`;
  if (status.record !== 'read') return `${name}: has not read the role store yet`;
  const { blank, server, awaitsData } = serverReport.fresh(status, input.service);
  if (awaitsData) return undefined;
  return blank === undefined || server === undefined ? `${name}: its server does not answer yet` : undefined;
};

const late = (input: RoleInput, entry: VotersEntry, missing: readonly string[]): RoleDecision => {
  const passedMs = input.at.wall - Date.parse(entry.at);
  if (passedMs <= input.bootstrapTimeoutMs) {
    return wait(
      'every voter is present with its server',
      missing,
      'the first primary is chosen only when all voters answer, because any of them may have data',
    );
  }
  const timeout = showDuration(input.bootstrapTimeoutMs);
  return {
    kind: 'refuse',
    exit: 'tempfail',
    because: `${timeout} after voters/${entry.number} was claimed not every voter is present: ${missing.join('; ')}`,
    remedy: `start the missing hosts; when one is lost for good before the cluster held data, ${startOverRemedy}`,
  };
};

/**
 * Who claims: the one server that already has data, else the lowest instance id. A leaving host comes last, because the group
 * need not wait for it and may terminate it right after it became the primary.
 */
const claimant = (input: RoleInput, rest: readonly Voter[]): Voter | RoleDecision => {
  const filled = rest.filter((v) => stateOf(input, v).blank === false);
  const adopted = filled.filter((v) => stateOf(input, v).adopted);
  const staying = rest.filter((v) => !isLeaving(input, v.instance));
  const [first] = (staying.length === 0 ? rest : staying).toSorted((a, b) =>
    a.instance < b.instance ? -1 : 1,
  );
  if (filled.length === 0 && first !== undefined) return first;
  const [only] = adopted;
  if (filled.length === 1 && only !== undefined) return only;
  return {
    kind: 'refuse',
    exit: 'refused',
    because: `the role record shows no primary so far, yet there are transactions on ${filled.map(nameOfVoter).join(', ')}`,
    remedy: `bring the role record of that data back (roles.path, cluster.incarnation); or let one host alone keep its data, adopted (${docPage('mysql/adopting')}), and move the other hosts' data away`,
  };
};

const reasonOf = ({ adopted, blank, restored }: RoleInput['local']): string => {
  if (blank || !adopted) return 'first epoch';
  return `first epoch, ${restored ?? 'adopted data'}`;
};

/** Refuses if this blank server lacks `backup.begin` but others have it. The cluster would start without their data. */
const overlooksBackup = (input: RoleInput, others: readonly Voter[]): RoleDecision | undefined => {
  const { blank, unpreceded } = input.local;
  if (!blank || unpreceded) return undefined;
  const waiting = others.filter((v) => freshServer(input, v.instance).awaitsData);
  if (waiting.length === 0) return undefined;
  return {
    kind: 'refuse',
    exit: 'refused',
    because: `${waiting.map(nameOfVoter).join(', ')} would begin with a backup (backup.begin), and this host began with an empty server`,
    remedy: `set backup.begin on this host, too, and empty its data directory (${docPage('mysql/backups')}); or leave it out on all hosts for a cluster without data`,
  };
};

const durabilityOf = (input: RoleInput, entry: VotersEntry): Pick<ClaimEntry, 'origin' | 'lossless'> => {
  const origin = input.durability?.origin;
  const lossless = firstTerms(input, entry);
  return { ...(origin === undefined ? {} : { origin }), ...(lossless === undefined ? {} : { lossless }) };
};

const claim = (input: RoleInput, entry: VotersEntry, epoch: number, because: string): RoleDecision => ({
  kind: 'create',
  entry: encode.writer({
    v: 1,
    epoch,
    holder: { instance: input.self.instance, server: input.self.server },
    recoveryUid: null,
    // Orchestrator may have watched adopted data for years. Its recoveries from that time do not apply to this record.
    recoveries: arbiter.settled(input, lastKnown(input.roles)?.value),
    reason: reasonOf(input.local),
    ...(input.local.adopted ? { adopted: true } : {}),
    ...(input.local.copiesSource && { standby: true }),
    terms: holderTerms(input.hasGate, firstTerms(input, entry)),
    safeDefaults: true,
    ...(arbiter.claimsNoTakeovers(input, undefined, entry) && { noTakeovers: true }),
    ...durabilityOf(input, entry),
    baseGtid: input.local.executed,
    voters: entry.number,
    at: new Date(input.at.wall).toISOString(),
  }),
  because,
});

/**
 * Chooses a claimant when no host has claimed, or the last claimant can no longer activate its epoch. All voters must be present,
 * except terminated ones.
 */
const elect = (input: RoleInput, entry: VotersEntry, epoch: number): RoleDecision => {
  const rest = remainingVoters(input, entry.members);
  const gone = entry.members.filter((v) => !rest.includes(v)).map((v) => v.instance);
  const others = rest.filter((v) => v.instance !== input.self.instance);
  const missing = others.map((v) => absence(input, v)).filter((reason) => reason !== undefined);
  if (missing.length > 0) return late(input, entry, missing);
  const turn = claimant(input, rest);
  if ('kind' in turn) return turn;
  const { refusesToForm } = input.local;
  // Adopted and restored data is never refused.
  if (refusesToForm !== undefined && stateOf(input, turn).blank !== false && !stateOf(input, turn).adopted)
    return { kind: 'refuse', exit: 'refused', ...refusesToForm };
  if (turn.instance !== input.self.instance) {
    return wait(`writer/${epoch} is claimed`, [nameOfVoter(turn)], 'that host is first in line');
  }
  const overlooked = overlooksBackup(input, others);
  if (overlooked !== undefined) return overlooked;
  const because =
    gone.length === 0
      ? 'all voters are present'
      : `${gone.join(', ')} ${gone.length === 1 ? 'is' : 'are'} gone and never became writable`;
  return claim(input, entry, epoch, `${because}, and this host is the first of them`);
};

const ownClaim = (input: RoleInput, entry: VotersEntry, top: ClaimEntry): RoleDecision => {
  const missing = unacknowledged(input, entry, top.epoch);
  if (missing !== undefined) return missing;
  // The store may lag, so an earlier epoch may have been activated although this reading has no `opened` entry.
  if (top.epoch > 1 && input.roles.kind === 'known' && input.roleStore === 'ssm')
    return decideActivation(input, input.roles.value, entry, top);
  if (!input.local.reachable) {
    return { kind: 'admit', because: `this server holds epoch ${top.epoch}, acknowledged by a majority` };
  }
  return {
    kind: 'create',
    entry: encode.opened({
      v: 1,
      epoch: top.epoch,
      previousClosed: 'none',
      at: new Date(input.at.wall).toISOString(),
    }),
    because: `epoch ${top.epoch} is the highest, acknowledged by a majority; there was no earlier primary`,
  };
};

/**
 * Decides the role for a record without any `opened` entry. The reading is from this pass, and its highest epoch is acknowledged
 * here.
 */
export const decideFirstEpoch = (
  input: RoleInput,
  entry: VotersEntry,
  top: ClaimEntry | undefined,
): RoleDecision => {
  const refusal = majorityLost(input, entry.members) ?? refuseWithoutGtids(input, entry.members);
  if (refusal !== undefined) return refusal;
  if (top === undefined) return elect(input, entry, 1);
  if (sameHolder(top.holder, input.self)) return ownClaim(input, entry, top);
  const { instance } = top.holder;
  if (dataReplaced(input, top)) return elect(input, entry, top.epoch + 1);
  if (!isTerminated(input, instance)) {
    const voter = entry.members.find((v) => v.instance === instance);
    return wait(
      `opened/${top.epoch}`,
      [voter === undefined ? instance : nameOfVoter(voter)],
      'that host claimed the first epoch and has not activated it yet',
    );
  }
  return elect(input, entry, top.epoch + 1);
};
