/**
 * Moves the raft leadership away from an unsuitable host:
 *
 * - The primary's host. A leader that dies with the primary leaves a recovery unfinished, and the next waits out its block.
 * - A host whose Orchestrator has just joined and never saw the primary. It would not notice the primary's loss.
 * - A host that is leaving. No agent would remove it from the voters.
 * - A host whose agent is unreachable, or that has left the group. No agent would do the leader's cluster-wide work.
 *
 * Asking the leader to yield does not guarantee who leads next. So the result is read back, and attempts are limited.
 */

import * as z from 'zod';
import { raftReport } from '../../cluster/reports/raft.ts';
import type { Facts } from '../../model/facts.ts';
import { field } from '../../model/fields.ts';
import type { NoteOf } from '../../model/note.ts';
import { declareNote } from '../../model/note.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Voter } from '../../model/roles.ts';
import { pauseInForce } from '../../model/state.ts';
import type { Want } from '../../model/want.ts';
import { isGone } from '../../protocol/terms/voters.ts';
import { note } from '../common/replication/steps.ts';
import { waitFor } from '../common/wants.ts';
import { type Caller, call } from './desired-call.ts';
import { isAgentReachable, isStandIn } from './reachable.ts';

export interface PlacementInput {
  readonly caller: Caller;
  readonly service: string;
  readonly facts: Facts;
  readonly self: string;
  /** The raft leader; may be this host. */
  readonly leader: Voter;
  readonly voters: readonly Voter[];
  /** Raft's peers, `address:port`. */
  readonly peers: readonly string[];
  /** No recovery runs or has just ended. */
  readonly steady: boolean;
  /** Address of the holder of the highest epoch, if that is active. */
  readonly primary?: string;
  /** The primary is missing from the leader's topology. */
  readonly unseen: boolean;
}

/** The wait before a yield and after one, in ms. An election right after another may go to any node. */
export const settleMs = 60_000;
/** Leadership moves away from an agent that is unreachable for this long, in ms. A restarting agent answers sooner. */
export const unreachableMs = 20_000;
export const yieldsAnHour = 3;
const hourMs = 3_600_000;

export const placementNote = declareNote('<service>.placement', "Moves of raft's leader", {
  since: field.number('since when it has been on an unsuitable host, or the time of the last yield, Unix ms'),
  yields: z
    .array(z.number())
    .default([])
    .describe('when it was asked to yield within the last hour, Unix ms'),
});

type Placement = NoteOf<typeof placementNote>;

interface Misplaced {
  readonly because: string;
  /** How long the leader must have been misplaced before it is asked to yield, in ms. */
  readonly afterMs: number;
}

/** The raft leader's agent removes a leaving host from the voters, so another host must lead. */
const leaves = ({ members }: Facts, { instance }: Voter): boolean =>
  lastKnown(members)?.value.members.find(({ id }) => id === instance)?.lifecycle === 'leaving';

/** Why the leader should move. Undefined when it may stay, or when it is another agent's job to ask it. */
const misplaced = (input: PlacementInput): Misplaced | undefined => {
  const { facts, self, leader, voters, primary, unseen } = input;
  if (leader.address === self && leaves(facts, leader))
    return { because: "raft's leader is on this host, which leaves the group", afterMs: 0 };
  if (leader.address === self && primary === self)
    return { because: "raft's leader and the primary are on this host", afterMs: settleMs };
  if (leader.address === self && unseen)
    return { because: `Orchestrator on this host never saw the primary ${primary}`, afterMs: unreachableMs };
  if (leader.address === self) return undefined;
  const name = `raft's leader ${leader.instance} (${leader.address})`;
  const why = isGone(facts, leader.instance)
    ? `${name} is not in the group any more`
    : `no agent answers on the host of ${name}`;
  const isAlone = isGone(facts, leader.instance) || !isAgentReachable(facts, leader.instance);
  return isAlone && isStandIn(facts, leader, voters) ? { because: why, afterMs: unreachableMs } : undefined;
};

/** The next leader: a voter whose agent answers, is not paused and has quorum. Prefers replicas, then healthy hosts. */
const target = (input: PlacementInput): Voter | undefined => {
  const { facts, service, self, leader, voters, peers, primary } = input;
  const able = voters.flatMap((voter) => {
    const isPeer = peers.some((peer) => peer.replace(/:\d+$/, '') === voter.address);
    if (voter.address === leader.address || !isPeer || leaves(facts, voter)) return [];
    const apart = voter.address === primary ? 0 : 2;
    if (voter.address === self) return [{ voter, rank: apart + 1 }];
    const status = facts.peers.find((p) => p.instance === voter.instance)?.status;
    if (status === undefined || status.paused === true || !raftReport.anyAge(status, service).raft?.quorum)
      return [];
    return [{ voter, rank: apart + (status.governor?.well === true ? 1 : 0) }];
  });
  return able.toSorted((a, b) => b.rank - a.rank)[0]?.voter;
};

const noted = (
  { caller, service }: Pick<PlacementInput, 'caller' | 'service'>,
  placement: Placement,
  because: string,
): Want => note(caller.stage, 'placement', { notes: placementNote(service).write(placement) }, because);

const move = (
  input: PlacementInput,
  { yields }: Placement,
  to: Voter,
  { because }: Misplaced,
): readonly Want[] => {
  const { facts, caller, leader, self } = input;
  const now = facts.at.wall;
  const recent = yields.filter((at) => at <= now && now - at < hourMs);
  const name = `${to.instance} (${to.address})`;
  if (recent.length >= yieldsAnHour) {
    return [
      waitFor(
        'barrier',
        'leadership may be yielded again',
        [name],
        `${because}, and the leader was asked to yield ${recent.length} times within an hour`,
      ),
    ];
  }
  // Followers do not forward this call: only the leader itself can yield (recorded).
  const host = leader.address === self ? {} : { host: leader.address };
  return [
    noted(input, { since: now, yields: [...recent, now] }, 'an attempt is noted before it is made'),
    call({ ...caller, ...host }, 'raft-yield', `raft-yield/${to.address}`, `${because}: ${name} should lead`),
  ];
};

/** Clears the timer, so that it starts again the next time the leader is misplaced. Pure. */
export const unsettled = (
  { caller, service, facts }: Pick<PlacementInput, 'caller' | 'service' | 'facts'>,
  because: string,
): readonly Want[] => {
  const { since, yields } = placementNote(service).read(facts.state);
  return since === undefined ? [] : [noted({ caller, service }, { since: undefined, yields }, because)];
};

/** Pure. For every voter's agent. */
export const placementWants = (input: PlacementInput): readonly Want[] => {
  const { facts, service, steady } = input;
  const before = placementNote(service).read(facts.state);
  const wrong = misplaced(input);
  const to = wrong && target(input);
  if (wrong === undefined || to === undefined)
    return unsettled(input, "raft's leader may stay, or no other host could lead");
  const age = before.since === undefined ? undefined : facts.at.wall - before.since;
  // A time in the future was noted by a clock that has since been corrected.
  if (age === undefined || age < 0) return [noted(input, { ...before, since: facts.at.wall }, wrong.because)];
  const isQuiet =
    steady && facts.ticket === undefined && pauseInForce(facts.state.pause, facts.at) === undefined;
  return age < wrong.afterMs || !isQuiet ? [] : move(input, before, to, wrong);
};
