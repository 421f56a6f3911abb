/**
 * Where raft's leader should not stay. On the writer's host: one that dies with the writer leaves a recovery that nobody
 * ends, and the next leader waits out its block. Where Orchestrator never saw the writer, because it has just joined: it
 * would not notice that it is lost. On a host that leaves: nobody would take its vote. Beside an agent that is silent, or whose host left the group: what the agent beside
 * raft's leader does for the cluster, nobody would do. Yielding is asked of the leader, which names nobody as the next one
 * for sure: who leads afterwards is read, and trying has a limit.
 */
import { isGone } from '../../failover/role/voters.ts';
import { isFields } from '../../lib/json.ts';
import type { Facts } from '../../model/facts.ts';
import type { Json, JsonObject } from '../../model/json.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Voter } from '../../model/roles.ts';
import { pauseInForce } from '../../model/state.ts';
import type { Want } from '../../model/want.ts';
import { waitFor } from '../common/wants.ts';
import { type Caller, call } from './desired-call.ts';
import { isHeard, isNext } from './heard.ts';

export interface PlacementInput {
  readonly caller: Caller;
  readonly service: string;
  readonly facts: Facts;
  readonly self: string;
  /** Of raft; perhaps this host. */
  readonly leader: Voter;
  readonly voters: readonly Voter[];
  /** Raft's peers, `address:port`. */
  readonly peers: readonly string[];
  /** No recovery runs or has just ended. */
  readonly steady: boolean;
  /** Address of the holder of the highest epoch, if that is open. */
  readonly writer?: string;
  /** The leader's topology does not have that server. */
  readonly unseen: boolean;
}

/** Before a yield, and after one: an election right after another goes to anybody, ms. */
export const settleMs = 60_000;
/** Raft's leader moves away from an agent that is silent for so long: one that restarts answers sooner, ms. */
export const silentMs = 20_000;
export const yieldsAnHour = 3;
const hourMs = 3_600_000;

const noteKey = (service: string): string => `${service}.placement`;

interface Placement {
  /** Since when the leader is seen in the wrong place, or the last yield; ms since the epoch. */
  readonly since?: number;
  readonly yields: readonly number[];
}

const isTime = (value: Json | undefined): value is number => typeof value === 'number';

const placementOf = (note: JsonObject | undefined): Placement => {
  const { since, yields } = note ?? {};
  const times = Array.isArray(yields) ? yields.filter(isTime) : [];
  return isTime(since) ? { since, yields: times } : { yields: times };
};

/** What an agent publishes about its raft; JSON from another host. */
const isInQuorum = (published: JsonObject | undefined): boolean => {
  const raft = published?.['raft'];
  return isFields(raft) && raft['quorum'] === true;
};

interface Misplaced {
  readonly because: string;
  /** How long it must have been so, ms. */
  readonly afterMs: number;
}

/** Its vote is taken by the agent beside raft's leader, so that has to be another one. */
const leaves = ({ members }: Facts, { instance }: Voter): boolean =>
  lastKnown(members)?.value.members.find(({ id }) => id === instance)?.lifecycle === 'leaving';

/** Undefined where it is well, and where another agent asks it to go. */
const misplaced = (input: PlacementInput): Misplaced | undefined => {
  const { facts, self, leader, voters, writer, unseen } = input;
  if (leader.address === self && leaves(facts, leader))
    return { because: "raft's leader is on this host, which leaves the group", afterMs: 0 };
  if (leader.address === self && writer === self)
    return { because: "raft's leader and the writer are on this host", afterMs: settleMs };
  if (leader.address === self && unseen)
    return { because: `Orchestrator on this host never saw the writer ${writer}`, afterMs: silentMs };
  if (leader.address === self) return undefined;
  const name = `raft's leader ${leader.instance} (${leader.address})`;
  const why = isGone(facts, leader.instance)
    ? `${name} is not in the group any more`
    : `no agent answers beside ${name}`;
  const isAlone = isGone(facts, leader.instance) || !isHeard(facts, leader.instance);
  return isAlone && isNext(facts, leader, voters) ? { because: why, afterMs: silentMs } : undefined;
};

/** A voter whose agent answers, is not paused and is part of the quorum by its own word; rather not the writer, and well. */
const target = (input: PlacementInput): Voter | undefined => {
  const { facts, service, self, leader, voters, peers, writer } = input;
  const able = voters.flatMap((voter) => {
    const isPeer = peers.some((peer) => peer.replace(/:\d+$/, '') === voter.address);
    if (voter.address === leader.address || !isPeer || leaves(facts, voter)) return [];
    const apart = voter.address === writer ? 0 : 2;
    if (voter.address === self) return [{ voter, rank: apart + 1 }];
    const status = facts.peers.find((p) => p.instance === voter.instance)?.status;
    if (status === undefined || status.paused === true || !isInQuorum(status.services[service])) return [];
    return [{ voter, rank: apart + (status.governor?.well === true ? 1 : 0) }];
  });
  return able.toSorted((a, b) => b.rank - a.rank)[0]?.voter;
};

const noted = (
  { caller, service }: Pick<PlacementInput, 'caller' | 'service'>,
  placement: Placement,
  because: string,
): Want => ({
  kind: 'do',
  step: {
    id: `${caller.stage}/state.note/placement`,
    kind: 'state.note',
    patch: {},
    notes: { [noteKey(service)]: { ...placement } },
    because,
  },
});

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
        `${because}, and ${recent.length} times within an hour it was asked to go`,
      ),
    ];
  }
  // Nobody passes this call on: only the leader itself can yield (recorded).
  const host = leader.address === self ? {} : { host: leader.address };
  return [
    noted(input, { since: now, yields: [...recent, now] }, 'an attempt is noted before it is made'),
    call({ ...caller, ...host }, 'raft-yield', `raft-yield/${to.address}`, `${because}: ${name} shall lead`),
  ];
};

/** The time begins anew when the leader is in the wrong place again. Pure. */
export const unsettled = (
  { caller, service, facts }: Pick<PlacementInput, 'caller' | 'service' | 'facts'>,
  because: string,
): readonly Want[] => {
  const { since, ...rest } = placementOf(facts.state.notes[noteKey(service)]);
  return since === undefined ? [] : [noted({ caller, service }, rest, because)];
};

/** Pure. For every voter's agent. */
export const placementWants = (input: PlacementInput): readonly Want[] => {
  const { facts, service, steady } = input;
  const before = placementOf(facts.state.notes[noteKey(service)]);
  const wrong = misplaced(input);
  const to = wrong && target(input);
  if (wrong === undefined || to === undefined)
    return unsettled(input, "raft's leader may stay, or nobody else could lead");
  const age = before.since === undefined ? undefined : facts.at.wall - before.since;
  // A time that lies ahead was noted by a clock that has been put right since.
  if (age === undefined || age < 0) return [noted(input, { ...before, since: facts.at.wall }, wrong.because)];
  const isQuiet =
    steady && facts.ticket === undefined && pauseInForce(facts.state.pause, facts.at) === undefined;
  return age < wrong.afterMs || !isQuiet ? [] : move(input, before, to, wrong);
};
