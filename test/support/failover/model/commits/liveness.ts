/** Measures how soon the model has a primary and following replicas again, once its faults have stopped. */
import * as fc from 'fast-check';
import { lastActivated } from '../../../../../src/protocol/record/epochs.ts';
import { patienceMs } from '../../../../../src/protocol/succession/election/outage.ts';
import {
  type RoleDecision,
  settledAfterMs,
  takeoverGraceMs,
} from '../../../../../src/protocol/terms/types.ts';
import { monoOf } from '../host.ts';
import { stepMs } from '../world.ts';
import type { Member } from './database.ts';
import {
  type CommitEvent,
  type CommitHistory,
  commitsAgain,
  heal,
  needsPerson,
  play,
  refusals,
} from './events.ts';
import { one } from './histories.ts';
import type { CommitWorld } from './world.ts';

const failings: readonly CommitEvent['kind'][] = [
  'Orchestrator is silent',
  'Orchestrator does nothing',
  'Orchestrator never ends a recovery',
  'Orchestrator has unknown analyses',
  'Orchestrator forgets',
];

/** The same histories, in which Orchestrator fails in some way from some moment on. */
export const withFailingArbiter = (histories: fc.Arbitrary<CommitHistory>): fc.Arbitrary<CommitHistory> =>
  fc
    .tuple(histories, one(failings, fc.constant(0), fc.constant(0)), fc.nat())
    .map(([history, failing, at]) => ({
      ...history,
      events: history.events.toSpliced(at % history.events.length, 0, ...failing),
    }));

/** Nothing is slow any more: no pass, no start, no replica, no reading of the store. These times are outside the bound. */
export const calm = (world: CommitWorld): void => {
  world.isCalm = true;
  // A client tries all the time, so that its pauses do not count as an outage.
  world.load = 1;
  world.store.catchUp();
  for (const member of world.members) {
    const { agent, db } = member;
    Object.assign(member, { receives: 0.9, applies: 0.9 });
    Object.assign(db, { lockedUntil: 0, starvedUntil: 0 });
    agent.startsAt = Math.min(agent.startsAt, world.now);
    if (agent.turn !== undefined) agent.turn = { ...agent.turn, actAt: world.now };
  }
};

/** The voters that can reach the primary, and do not stream from it. */
const leftOut = (world: CommitWorld): readonly Member[] => {
  const { writer, members, count } = world;
  return members
    .filter(
      (one) =>
        writer !== undefined &&
        one !== writer &&
        one.powered &&
        one.index < count &&
        world.linked(one, writer),
    )
    .filter(({ server, db }) => server.master !== writer?.index || db.connection === undefined);
};

const allFollow = (world: CommitWorld): boolean => leftOut(world).length === 0;

const isRefused =
  (world: CommitWorld) =>
  ({ id }: Member): boolean =>
    refusals(world).includes(`${id} is errant`);

/** Orchestrator has stopped it and no longer says so. Its agent takes that for a person's doing, and reports it. */
const isStoppedUntold =
  ({ arbiter }: CommitWorld) =>
  ({ server, db }: Member): boolean =>
    (arbiter.empty || arbiter.failing === 'is silent') &&
    arbiter.hasStopped.has(db) &&
    !server.replicates &&
    db.notes.drain?.resumes !== true;

/** The length of a wait that protects data and is outside the bound, if this agent is in one; ms. */
const longWaitOf = (world: CommitWorld, member: Member, decision: RoleDecision): number => {
  const { until = '', due = 0 } = decision.kind === 'wait' ? decision : {};
  const isFence = until === 'every previous primary is fenced';
  if (isFence && due - monoOf(member, world.now) > 15_000) return takeoverGraceMs + 3_000;
  const isChained = world.members.some(({ server }) => (server.master ?? member.index) !== member.index);
  if (until.startsWith('Orchestrator answers, or') && isChained) return settledAfterMs;
  const { outage, hasSeenPrimary, isColdStart } = member.agent.election?.election ?? {};
  if (outage === undefined || hasSeenPrimary) return 0;
  if (lastActivated(world.store.record)?.lossless === undefined) return patienceMs.unseen;
  return isColdStart ? patienceMs.coldStart : 0;
};

export interface Recovered {
  readonly world: CommitWorld;
  /** ms from the end of the faults; undefined if it did not happen in two minutes. */
  readonly commitMs: number | undefined;
  readonly followMs: number | undefined;
  /** The longest wait outside the bound: for a server that a takeover may have made writable, or for hosts that may be booting; ms. */
  readonly longWaitMs: number;
  /** An agent says why a person is needed. */
  readonly asksPerson: boolean;
}

const longestMs = 120_000;

/** `mends`: lost hosts and links come back, after `mendsAfterMs`. Otherwise they stay lost. */
export const recovered = (
  history: CommitHistory,
  mends: boolean,
  prepare?: (world: CommitWorld) => void,
  mendsAfterMs = 0,
): Recovered => {
  let longWaitMs = 0;
  const world = play(history, undefined, (fresh) => {
    prepare?.(fresh);
    const trace = fresh.onDecision;
    fresh.onDecision = (member, decision) => {
      trace?.(member, decision);
      longWaitMs = Math.max(longWaitMs, longWaitOf(fresh, member, decision));
    };
  });
  world.run(mendsAfterMs);
  if (mends) heal(world);
  calm(world);
  const since = world.now;
  const commitMs = commitsAgain(world, longestMs) ? world.now - since : undefined;
  while (!allFollow(world) && world.now - since < longestMs && world.violations.length === 0)
    world.run(stepMs);
  const followMs = commitMs !== undefined && allFollow(world) ? world.now - since : undefined;
  const isLeft =
    commitMs === undefined
      ? needsPerson(world)
      : followMs === undefined &&
        leftOut(world).some((one) => isRefused(world)(one) || isStoppedUntold(world)(one));
  return { world, commitMs, followMs, longWaitMs, asksPerson: isLeft };
};
