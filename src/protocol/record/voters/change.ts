/**
 * Plans the next change of a running cluster's voters, one at a time, on the raft leader's host.
 * Invariants, each checked against current readings:
 *  1. A change needs a live quorum of the current list. It leaves a live quorum of the next list, not counting a host that
 *     is being added.
 *  2. No list is shorter than a quorum of the expected size, unless a ready joiner takes the free place next. No list has a
 *     single voter.
 *  3. A voter is removed only if it is proved gone, or if it waits to leave while a quorum of others has the data (its
 *     replacement included). Only a ready (`settled`) host is added.
 *  4. An unfinished change is finished before another begins. No list is created before the previous one is in effect.
 */
import type { Voter } from '../../../model/roles.ts';
import { wait } from '../../../model/wait.ts';
import { nameOf, nameOfVoter, quorumOf } from '../digest.ts';
import {
  classifyVoters,
  joinersOf,
  type MembershipChange,
  type MembershipView,
  readyOf,
  type VoterGroups,
} from './change-view.ts';
import type { PendingVoterList } from './in-effect.ts';

const manual =
  'when the lost voters will not come back: stop Orchestrator on every survivor, set RaftNodes to the survivors ' +
  'only on each of them, start them together; never do it while a lost voter may still run';

const remedyOf = ({ peers }: VoterGroups): string =>
  peers === undefined
    ? 'bring a lost voter back, or a new instance; if none can come, begin a new cluster from a backup (backup.begin)'
    : manual;

/** The shortest list of voters. A single raft node would elect itself. */
const fewest = 2;

const removal = (
  world: VoterGroups,
  voter: Voter,
  because: string,
  least = Math.max(fewest, quorumOf(world.expected)),
): MembershipChange => {
  const count = world.voters.length - 1;
  if (count < least) {
    const why = `${nameOfVoter(voter)} is proved gone, but without it the list would have ${count} voters, fewer than ${least}`;
    return { kind: 'refuse', because: why, remedy: remedyOf(world) };
  }
  const where = world.peers?.includes(voter.address) ? 'raft' : 'record';
  return { kind: 'remove', where, voter, because };
};

const missing = (world: VoterGroups): readonly string[] =>
  world.voters.filter((v) => !world.living.includes(v)).map(nameOfVoter);

const addition = (world: VoterGroups, voter: Voter, because: string): MembershipChange => {
  const needed = quorumOf(world.voters.length + 1);
  if (world.living.length >= needed) return { kind: 'add', where: 'record', voter, because };
  const why = `${world.living.length} voters answer, and ${needed} must answer before ${nameOfVoter(voter)} is added`;
  return wait('enough voters answer', missing(world), why);
};

/** Finishes a change that is in raft but not in the record, or the other way round. */
const unfinished = (world: VoterGroups): MembershipChange | undefined => {
  const listed = new Set(world.voters.map((v) => v.address));
  const { peers = [...listed] } = world;
  const extra = peers.filter((p) => !listed.has(p));
  const absent = world.voters.filter((v) => !peers.includes(v.address));
  if (extra.length + absent.length === 0) return undefined;
  if (extra.length + absent.length > 1) {
    const differing = [...extra, ...absent.map(nameOfVoter)].join(', ');
    return {
      kind: 'refuse',
      because: `raft and the record differ by more than one change: ${differing}`,
      remedy: manual,
    };
  }
  const [lost] = absent;
  return lost === undefined ? finishExtra(world, extra[0] ?? '') : finishAbsent(world, lost);
};

/** Removes a raft peer that the record lacks. The agent's own changes leave none, because a new host is recorded first. */
const finishExtra = ({ members }: VoterGroups, address: string): MembershipChange => {
  const instance = members.find((m) => m.address === address)?.id ?? 'an unknown host';
  return {
    kind: 'remove',
    where: 'raft',
    voter: { instance, address },
    because: 'it is a raft peer, but not a voter in the role record',
  };
};

const finishAbsent = (world: VoterGroups, voter: Voter): MembershipChange => {
  const others = world.living.filter((v) => v !== voter).length;
  // A leaving voter does not come back. Either raft removed it for that reason, or it no longer needs to be added.
  const isLeaving = world.leaving.includes(voter) && others >= quorumOf(world.voters.length - 1);
  if (world.gone.includes(voter) || isLeaving)
    return removal(world, voter, 'raft has removed it, but the role record still lists it', fewest);
  // Its Orchestrator may still be starting. Waiting for it would leave raft without a majority if a peer were lost now.
  const isThere =
    others < world.living.length ||
    world.settled.some((v) => v.instance === voter.instance && v.address === voter.address);
  if (isThere && others >= quorumOf(world.voters.length)) {
    return {
      kind: 'add',
      where: 'raft',
      voter,
      because: 'it is a voter in the role record, but not a raft peer yet',
    };
  }
  return wait(
    `${nameOfVoter(voter)} answers, or is proved gone`,
    [nameOfVoter(voter)],
    'it is not a raft peer',
  );
};

/** A leaving primary keeps its vote until the writes have moved, so its replacement gets one beyond the expected number. */
const aheadOf = (world: VoterGroups): Voter | undefined => {
  const { voters, expected, living, leaving, settled, replacement } = world;
  if (voters.length !== expected || living.length < expected || leaving.length > 0) return undefined;
  return readyOf({ ...world, settled: settled.filter(({ instance }) => instance === replacement) }, voters);
};

const admit = (world: VoterGroups): MembershipChange => {
  const all = joinersOf(world);
  if (all.length === 0) return { kind: 'none', because: 'every member is a voter' };
  const ahead = aheadOf(world);
  if (ahead !== undefined) return addition(world, ahead, 'it will take over from a primary that is leaving');
  if (world.voters.length >= world.expected) {
    return {
      kind: 'none',
      because: `${world.voters.length} voters are there, as expected; ${all.map(nameOf).join(', ')} must wait`,
    };
  }
  const ready = readyOf(world, world.voters);
  if (ready === undefined) {
    const why = `${world.voters.length} of ${world.expected} voters are there`;
    return wait('a new host is in service and replicates from the primary', all.map(nameOf), why);
  }
  return addition(world, ready, 'it replicates from the primary, and a voter is missing');
};

/** Nothing changes unless a quorum of the current list is alive. That is also a quorum of any shorter list. */
const next = (world: VoterGroups, open: PendingVoterList | undefined): MembershipChange => {
  const needed = quorumOf(world.voters.length);
  const left = world.voters.length - world.gone.length;
  if (left < needed) {
    const names = world.gone.map(nameOfVoter).join(', ');
    return {
      kind: 'refuse',
      because: `the majority is lost for good: ${names} are proved gone, and ${needed} of ${world.voters.length} voters must live`,
      remedy: remedyOf(world),
    };
  }
  if (world.living.length < needed) {
    return wait(
      `${needed} voters answer`,
      missing(world),
      `${world.living.length} of ${world.voters.length} answer`,
    );
  }
  const pending = unfinished(world);
  const isRecord = pending?.kind === 'remove' && pending.where === 'record';
  if (pending !== undefined && !(isRecord && open !== undefined)) return pending;
  if (open !== undefined) return { kind: 'wait', ...open };
  const [gone] = world.gone;
  if (gone !== undefined) return replace(world, gone);
  return world.held.length === 0 ? admit(world) : letGo(world, world.held);
};

/**
 * The live voters that remain without this one, and which of them have the data. Leaving voters count only if a lifecycle
 * hook holds them. The group may terminate the others at any moment.
 */
const restWithout = ({ living, leaving, held, whole }: VoterGroups, voter: Voter) => {
  const there = living.filter((v) => v !== voter && (held.includes(v) || !leaving.includes(v)));
  return { there, whole: there.filter(({ address }) => whole.includes(address)) };
};

/**
 * Removes one of the voters that a termination hook holds, starting with one that can be spared. If a remaining voter lacks
 * the data, a ready joiner counts in its stead and takes the leaving voter's place. Otherwise those two would wait for each
 * other.
 */
const letGo = (world: VoterGroups, held: readonly Voter[]): MembershipChange => {
  const instead = admit(world);
  if (instead.kind === 'add') return instead;
  const needed = Math.max(quorumOf(world.voters.length), quorumOf(world.expected));
  const free = held.find((voter) => restWithout(world, voter).whole.length >= needed);
  if (free !== undefined)
    return removal(world, free, 'it leaves the group, and a quorum of others has the data');
  const replacement = readyOf(world, world.voters);
  const replaced = held.find((voter) => {
    const { there, whole } = restWithout(world, voter);
    return replacement !== undefined && there.length >= needed && whole.length + 1 >= needed;
  });
  return replacement === undefined || replaced === undefined
    ? kept(world, held, needed)
    : removal(
        world,
        replaced,
        `it leaves the group, and ${nameOfVoter(replacement)} has the data and takes its place`,
      );
};

const kept = (world: VoterGroups, held: readonly Voter[], needed: number): MembershipChange => {
  const most = Math.max(...held.map((voter) => restWithout(world, voter).whole.length));
  const who = `${held.map(nameOfVoter).join(', ')} ${held.length === 1 ? 'leaves' : 'leave'} the group`;
  const joiners = joinersOf(world).map(nameOf);
  return wait(
    `${needed} voters without it have the data`,
    joiners.length > 0 ? joiners : ['a new instance'],
    `${who}, and ${most} of the others have the data`,
  );
};

/**
 * Replaces a gone voter. It is removed first, because it counts toward the size of the quorum. If that would leave too few,
 * the joiner is added first. If too few are alive for a longer list as well, the gone voter is removed for the joiner
 * anyway. Otherwise the list could never grow again.
 */
const replace = (world: VoterGroups, gone: Voter): MembershipChange => {
  const replacement = joinersOf(world).find((m) => m.address === gone.address);
  const why =
    replacement === undefined
      ? 'it is proved gone'
      : `it is proved gone; ${replacement.id} has its address and is added after it`;
  const change = removal(world, gone, why);
  if (change.kind !== 'refuse') return change;
  const instead = admit(world);
  if (instead.kind === 'add') return instead;
  const next = readyOf(
    world,
    world.voters.filter((v) => v !== gone),
  );
  return next === undefined
    ? change
    : removal(world, gone, `it is proved gone, and ${nameOfVoter(next)} takes its place`, fewest);
};

/** The next step. Call it again after each change, with new readings. */
export const planMembershipChange = (view: MembershipView): MembershipChange => {
  if (!view.leads) return { kind: 'none', because: "the agent on the raft leader's host changes the voters" };
  if (view.members.kind === 'unknown') {
    return wait('a complete member list is read', ['the member list'], view.members.because);
  }
  if (view.peers?.kind === 'unknown')
    return wait('the peers of raft are read', ['raft-peers'], view.peers.because);
  return next(classifyVoters(view, view.members.value.members, view.peers?.value), view.uncounted);
};
