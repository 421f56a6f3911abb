/** Whether the arbiter has nothing against an opening (the opening rule in docs/roles.md). Pure. */
import type { ArbiterView, SeenRecovery } from '../../model/arbiter.ts';
import type { RoleRecord, VotersEntry, WriterEntry } from '../../model/roles.ts';
import { isHere, nameAt } from './address.ts';
import { isRunning, movingRecoveries, successorOf, unsettled } from './evidence.ts';
import { type RoleInput, type WaitDecision, wait } from './types.ts';
import { isGivenUp, isGivenUpAt, isTerminatedAt, peerOf, provedByVoters, publishedBy } from './voters.ts';

/** A view asked for longer ago than this says nothing about now, ms. */
export const freshMs = 5_000;

/** Longer than the successor of a takeover stays open without a claim (the closing rule), from the takeover's beginning; ms. */
export const settledAfterMs = 60_000;

/** The arbiter has to be asked after the record was read; undefined when it was, and a moment ago. */
export const askAnew = ({ roles, at }: RoleInput, view: ArbiterView): WaitDecision | undefined =>
  roles.kind === 'unknown' || view.asked.mono < roles.at.mono || at.mono - view.asked.mono > freshMs
    ? wait('the arbiter is asked anew', [view.leader], 'its last answer is older than the record')
    : undefined;

/** Named by a recovery that is newer than the epoch, and not settled by a person. One that is gone for good will not claim. */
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

const isLongClosed = ({ at, local: { closedSince } }: RoleInput): boolean =>
  closedSince !== undefined && at.mono - closedSince >= settledAfterMs;

/**
 * A takeover may have opened another server while this one was recorded, whatever a newer recovery says, and however soon
 * somebody acknowledged it.
 */
const movedAway = (input: RoleInput, record: RoleRecord, view: ArbiterView): SeenRecovery | undefined =>
  movingRecoveries(input, record, unsettled(record, view)).find((recovery) => {
    const successor = successorOf(recovery);
    const nobodyTells = recovery.orphaned === true && !recovery.acknowledged;
    if (successor === undefined) return nobodyTells;
    return !isHere(input, successor) && !isTerminatedAt(input, successor.host);
  });

const byView = (input: RoleInput, record: RoleRecord, view: ArbiterView): WaitDecision | undefined => {
  const proofAt = input.roles.kind === 'known' ? input.roles.at.mono : (input.peersAsked ?? input.at.mono);
  if (view.asked.mono < proofAt || input.at.mono - view.asked.mono > freshMs) {
    return wait('the arbiter is asked anew', [view.leader], 'its last answer is older than the record');
  }
  const running = view.recoveries.find((r) => isRunning(r) && r.orphaned !== true);
  if (running !== undefined) {
    const { uid, failed } = running;
    return wait(
      `recovery ${uid} ends`,
      [view.leader],
      `it recovers from ${nameAt(input, failed.host)} and has no end; when nothing runs it any more, acknowledge it`,
    );
  }
  const rival = rivalOf(input, record, view);
  const successor = rival === undefined ? undefined : successorOf(rival);
  if (rival === undefined || successor === undefined) {
    const moved = movedAway(input, record, view);
    if (moved !== undefined && !isLongClosed(input)) {
      return wait(
        `this server was closed for ${settledAfterMs / 1_000} s`,
        ['this agent'],
        `recovery ${moved.uid} is newer than the epoch, and whom it opened has claimed or closed by then`,
      );
    }
    return undefined;
  }
  return wait(
    `${nameAt(input, successor.host)} claims`,
    [nameAt(input, successor.host)],
    `recovery ${rival.uid} names it and is newer than the epoch; when that is settled otherwise, acknowledge it`,
  );
};

/**
 * Where the arbiter is silent, every voter that is not gone for good must answer, know no higher epoch and be closed: a
 * takeover that this host does not hear of opens its successor before that one claims. It began while this server was
 * open, so that after 60 s its successor has claimed or closed.
 */
export const byVoters = (
  input: RoleInput,
  entry: VotersEntry,
  top: WriterEntry,
  silence: string,
): WaitDecision | undefined => {
  const others = entry.members.filter(
    ({ instance }) => instance !== input.self.instance && !isGivenUp(input, instance),
  );
  const unsure = others.filter(
    ({ instance }) => publishedBy(peerOf(input, instance), input.service).readOnly !== true,
  );
  // Of one voter nobody else can have been opened.
  const isPast = entry.members.length === 1 || isLongClosed(input);
  if (isPast && unsure.length === 0 && provedByVoters(input, entry, top.epoch) !== undefined)
    return undefined;
  return wait(
    `the arbiter answers, or this server was closed for ${settledAfterMs / 1_000} s and every other voter's is`,
    unsure.map((voter) => nameAt(input, voter.address)),
    silence,
  );
};

/** Undefined when it may open. `first`: nobody ever wrote, and the arbiter may not be formed yet. */
export const arbiterObjects = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: WriterEntry,
): WaitDecision | undefined => {
  const { arbiter } = input;
  if (arbiter === undefined) return undefined;
  if (arbiter.kind === 'known') return byView(input, record, arbiter.value);
  const neverOpened = record.opened.every(({ epoch }) => epoch === top.epoch) && input.opening === undefined;
  return neverOpened ? undefined : byVoters(input, entry, top, arbiter.because);
};
