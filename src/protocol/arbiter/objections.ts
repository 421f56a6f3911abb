/**
 * Checks that no recovery in Orchestrator stands in the way of making this server writable (the activation rule in
 * docs/internals/protocol.md). Pure.
 */

import type { ArbiterView, SeenRecovery } from '../../model/arbiter.ts';
import { acknowledgeRecovery } from '../../model/remedies.ts';
import type { ClaimEntry, RoleRecord, VotersEntry } from '../../model/roles.ts';
import { isHere, nameAt } from '../terms/address.ts';
import { freshServer } from '../terms/server-report.ts';
import { freshMs, type RoleInput, settledAfterMs, type WaitDecision, wait } from '../terms/types.ts';
import { isGivenUp, isGivenUpAt, isTerminatedAt, provedByVoters } from '../terms/voters.ts';
import { isRunning, movingRecoveries, successorOf, unsettled } from './recoveries.ts';

/** How long the arbiter may keep a holder read-only, ms. */
export const objectionMs = 4_000;

/** Waits unless Orchestrator's answer is fresh and was requested after the record was read. */
export const untilFreshView = ({ roles, at }: RoleInput, view: ArbiterView): WaitDecision | undefined =>
  roles.kind === 'unknown' || view.asked.mono < roles.at.mono || at.mono - view.asked.mono > freshMs
    ? wait('Orchestrator is queried again', [view.leader], 'its last answer is older than the record')
    : undefined;

/** An unacknowledged recovery, newer than the epoch, that names another host. One that is gone for good will not claim. */
const rivalOf = (input: RoleInput, record: RoleRecord, view: ArbiterView): SeenRecovery | undefined => {
  const newest = movingRecoveries(
    input,
    record,
    unsettled(record, view).filter((recovery) => !recovery.acknowledged),
  ).find((recovery) => successorOf(recovery) !== undefined);
  const successor = newest === undefined ? undefined : successorOf(newest);
  if (successor === undefined || isHere(input, successor)) return undefined;
  return isGivenUpAt(input, successor.host) ? undefined : newest;
};

export const isLongReadOnly = ({ at, local: { closedSince } }: RoleInput): boolean =>
  closedSince !== undefined && at.mono - closedSince >= settledAfterMs;

/**
 * A recovery that may have made another server writable while this one was the recorded primary. It counts whatever a newer
 * recovery says, and however soon somebody acknowledged it.
 */
const movedAway = (input: RoleInput, record: RoleRecord, view: ArbiterView): SeenRecovery | undefined =>
  movingRecoveries(input, record, unsettled(record, view)).find((recovery) => {
    const successor = successorOf(recovery);
    const isSuccessorUnknown = recovery.orphaned === true && !recovery.acknowledged;
    if (successor === undefined) return isSuccessorUnknown;
    return !isHere(input, successor) && !isTerminatedAt(input, successor.host);
  });

const byView = (input: RoleInput, record: RoleRecord, view: ArbiterView): WaitDecision | undefined => {
  const proofAt = input.roles.kind === 'known' ? input.roles.at.mono : (input.peersAsked ?? input.at.mono);
  if (view.asked.mono < proofAt || input.at.mono - view.asked.mono > freshMs) {
    return wait('Orchestrator is queried again', [view.leader], 'its last answer is older than the record');
  }
  const running = view.recoveries.find((r) => isRunning(r) && r.orphaned !== true);
  if (running !== undefined) {
    const { uid, failed } = running;
    return wait(
      `recovery ${uid} ends`,
      [view.leader],
      `the recovery of ${nameAt(input, failed.host)} has not ended; if it is stuck: ${acknowledgeRecovery(uid)}`,
    );
  }
  const rival = rivalOf(input, record, view);
  const successor = rival === undefined ? undefined : successorOf(rival);
  if (rival === undefined || successor === undefined) {
    const moved = movedAway(input, record, view);
    if (moved !== undefined && !isLongReadOnly(input)) {
      return wait(
        `this server has been read-only for ${settledAfterMs / 1_000} s`,
        ['this agent'],
        `recovery ${moved.uid} is newer than the epoch, and any server that it made writable has claimed an epoch or is fenced by then`,
      );
    }
    return undefined;
  }
  return wait(
    `${nameAt(input, successor.host)} claims the next epoch`,
    [nameAt(input, successor.host)],
    `recovery ${rival.uid} names that host and is newer than the epoch; if the recovery is obsolete: ${acknowledgeRecovery(rival.uid)}`,
  );
};

/**
 * The check for when Orchestrator does not answer. Every voter that is not gone for good must answer, know no higher epoch and be
 * read-only. The reason: a takeover that this host has not heard of makes its successor writable before that host claims. Such a
 * takeover began while this server was writable, so after 60 s its successor has claimed or is fenced.
 */
export const byVoters = (
  input: RoleInput,
  entry: VotersEntry,
  top: ClaimEntry,
  silence: string,
): WaitDecision | undefined => {
  const others = entry.members.filter(
    ({ instance }) => instance !== input.self.instance && !isGivenUp(input, instance),
  );
  const unsure = others.filter(({ instance }) => freshServer(input, instance).readOnly !== true);
  // With a single voter, no other server can have been made writable.
  const isPast = entry.members.length === 1 || isLongReadOnly(input);
  if (isPast && unsure.length === 0 && provedByVoters(input, entry, top.epoch) !== undefined)
    return undefined;
  return wait(
    `Orchestrator answers, or this server has been read-only for ${settledAfterMs / 1_000} s and every other voter is read-only`,
    unsure.map((voter) => nameAt(input, voter.address)),
    silence,
  );
};

/**
 * The wait that Orchestrator's recoveries require; undefined if the server may become writable. The very first activation needs
 * no answer: Orchestrator may have no quorum yet.
 */
export const arbiterObjects = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: ClaimEntry,
): WaitDecision | undefined => {
  const { arbiter } = input;
  if (arbiter === undefined) return undefined;
  if (arbiter.kind === 'known') return byView(input, record, arbiter.value);
  const isFirstActivation =
    record.opened.every(({ epoch }) => epoch === top.epoch) && input.opening === undefined;
  return isFirstActivation ? undefined : byVoters(input, entry, top, arbiter.because);
};
