/**
 * What the holder of an epoch owes Orchestrator before it takes writes, and when it stops waiting (the activation and reactivation
 * rules in docs/internals/protocol.md). Pure.
 */

import type { ClaimEntry, RoleRecord, VotersEntry } from '../../model/roles.ts';
import { allTakePart } from '../terms/participants.ts';
import { type Advice, type RoleInput, type WaitDecision, wait } from '../terms/types.ts';
import { arbiterObjects, byVoters, objectionMs, untilFreshView } from './objections.ts';
import { currentRecovery, isRunning, isSourceOfAll, settledBy } from './recoveries.ts';
import { outlastsArbiter } from './store-outage.ts';
import { chainedTo } from './takeovers.ts';

/** How long the arbiter may keep a holder read-only after a power cut of all hosts, ms. It ends before the other agents vote. */
const coldObjectionMs = 25_000;

/**
 * Claims a new epoch for a holder that only the arbiter keeps read-only. That epoch settles every recovery, and is activated
 * without asking the arbiter. `since`: from when the server could have been writable, ms since boot.
 */
export const overrule = (
  input: RoleInput,
  record: RoleRecord,
  top: ClaimEntry,
  objection: WaitDecision,
  since: number | undefined,
): Advice => {
  const allowedMs = input.election?.isColdStart ? coldObjectionMs : objectionMs;
  const isOverdue = since !== undefined && input.at.mono - since >= allowedMs;
  if (!isOverdue || input.roles.kind === 'unknown' || !allTakePart(input, record)) return objection;
  if (chainedTo(input, record).length > 0) return objection;
  const claim = {
    recoveryUid: null,
    reason: 'the primary stays',
    because: `this server holds epoch ${top.epoch}, and has given up waiting until ${objection.until}`,
    elected: 'reopening',
    reclaims: true,
  } as const;
  return { kind: 'claim', claim };
};

/** How long a recovery that is past its hook may go on repointing replicas, ms. */
const repointingMs = 3_000;

/**
 * Makes an elected holder wait for a recovery that was running at its claim. That recovery is aborted by its hook, or ends within
 * moments. `claimed`: t_claim.
 */
const untilRecoveryRests = (
  input: RoleInput,
  record: RoleRecord,
  top: ClaimEntry,
  claimed: number,
): WaitDecision | undefined => {
  if (top.skippedArbiter) return undefined;
  const running = settledBy(input, record, top).find(({ endedAt }) => endedAt === undefined);
  const due = claimed + repointingMs;
  return running === undefined || input.at.mono >= due
    ? undefined
    : { ...wait(`recovery ${running.uid} ends`, ['Orchestrator'], 'it may still repoint this server'), due };
};

export const beforeOpened = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: ClaimEntry,
  claimed: number,
): Advice | undefined => {
  if (top.elected !== undefined) return untilRecoveryRests(input, record, top, claimed);
  const objection = arbiterObjects(input, record, entry, top);
  return objection && overrule(input, record, top, objection, claimed);
};

export const beforeWritable = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: ClaimEntry,
  isFirst: boolean,
): Advice | undefined => {
  // The fence wait of an elected epoch has covered whatever the arbiter may have made writable until then.
  if (top.elected !== undefined && isFirst) return undefined;
  const objection = arbiterObjects(input, record, entry, top);
  if (objection === undefined || outlastsArbiter(input, record, entry)) return undefined;
  return overrule(input, record, top, objection, input.local.closedSince);
};

export const keepsReadOnly = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: ClaimEntry,
): string | undefined => {
  if (input.election?.elects === 'first') return undefined;
  // Orchestrator may itself wait for this server, if the host died after its first activation and before Orchestrator ran.
  if (input.arbiter?.kind !== 'known')
    return byVoters(input, entry, top, '') === undefined
      ? undefined
      : 'Orchestrator does not answer, and the other voters do not yet prove that no other server is writable';
  const objection = arbiterObjects(input, record, entry, top);
  if (objection !== undefined) return objection.because;
  const addresses = entry.members.map((voter) => voter.address);
  return isSourceOfAll(input, input.arbiter.value, addresses)
    ? undefined
    : 'not every other live server replicates from this one';
};

export const isQuiet = (input: RoleInput, record: RoleRecord): boolean => {
  const { arbiter } = input;
  if (arbiter?.kind !== 'known') return arbiter === undefined;
  const view = arbiter.value;
  return (
    !view.recoveries.some(isRunning) &&
    currentRecovery(input, record, view) === undefined &&
    untilFreshView(input, view) === undefined
  );
};

export const untilAsked = (input: RoleInput): WaitDecision | undefined =>
  input.arbiter?.kind === 'known' ? untilFreshView(input, input.arbiter.value) : undefined;
