/** The input and the possible results of planning a change of the voters, and which new hosts are ready to join them. Pure. */

import type { Member, MemberList } from '../../../model/membership.ts';
import type { Reading } from '../../../model/reading.ts';
import type { Voter, VotersEntry } from '../../../model/roles.ts';
import type { Wait } from '../../../model/wait.ts';
import { countedMembers } from '../digest.ts';
import type { PendingVoterList } from './in-effect.ts';

export interface MembershipView {
  /** The newest list. */
  readonly voters: VotersEntry;
  /** Why that list is not in effect yet; absent if it is. */
  readonly uncounted?: PendingVoterList | undefined;
  readonly members: Reading<MemberList>;
  /** Addresses of raft's live peers, as the leader says. Absent in a cluster without raft. */
  readonly peers?: Reading<readonly string[]>;
  /**
   * The hosts, this one included, whose Orchestrator just answered and whose agent identified itself. An address alone
   * proves nothing, because a replacement may have it.
   */
  readonly answering: readonly Voter[];
  /** Addresses of the servers that have the data: the primary, and replicas with little lag. */
  readonly whole: readonly string[];
  /** Hosts ready to be voters: in service, with an agent that has read the record and a server that replicates from the primary. */
  readonly settled: readonly Voter[];
  /** The instance that is to take the writes from a leaving primary. */
  readonly replacement?: string | undefined;
  /** Whether this host is the raft leader and reports that it is part of a quorum. */
  readonly leads: boolean;
  /** How many voters there should be. */
  readonly expected: number;
}

/**
 * One step of a change: either the next list in the record, or one raft peer. A new host is recorded first, because its
 * Orchestrator starts with the recorded list. A gone host leaves raft first, because a new instance may get its address. So
 * a voter that raft lacks is an unfinished addition if it is alive, and an unfinished removal if it is gone.
 */
export type MembershipChange =
  | { readonly kind: 'none'; readonly because: string }
  | {
      readonly kind: 'remove' | 'add';
      readonly where: 'raft' | 'record';
      readonly voter: Voter;
      readonly because: string;
    }
  | Wait
  | { readonly kind: 'refuse'; readonly because: string; readonly remedy: string };

export interface VoterGroups {
  readonly voters: readonly Voter[];
  readonly peers: readonly string[] | undefined;
  readonly members: readonly Member[];
  readonly living: readonly Voter[];
  readonly gone: readonly Voter[];
  /** The voters that the group is removing. */
  readonly leaving: readonly Voter[];
  /** The leaving voters that a lifecycle hook holds until it is completed, or that the group retains. */
  readonly held: readonly Voter[];
  readonly whole: readonly string[];
  readonly expected: number;
  readonly settled: readonly Voter[];
  readonly replacement: string | undefined;
}

export const classifyVoters = (
  view: MembershipView,
  members: readonly Member[],
  peers: VoterGroups['peers'],
): VoterGroups => {
  const { answering, settled, expected, whole, replacement } = view;
  const voters = view.voters.members;
  const memberOf = (voter: Voter) => members.find((m) => m.id === voter.instance);
  const gone = voters.filter((v) => memberOf(v)?.lifecycle === 'gone');
  const leaving = voters.filter((v) => memberOf(v)?.lifecycle === 'leaving');
  const held = leaving.filter((v) => memberOf(v)?.held === true || memberOf(v)?.retained === true);
  const alive = new Set(answering.map((v) => `${v.instance} ${v.address}`));
  const living = voters.filter((v) => alive.has(`${v.instance} ${v.address}`) && !gone.includes(v));
  return { voters, peers, members, living, gone, leaving, held, whole, expected, settled, replacement };
};

interface Listed {
  readonly voters: readonly Voter[];
  readonly members: readonly Member[];
  readonly settled: readonly Voter[];
}

export const joinersOf = ({ voters, members }: Omit<Listed, 'settled'>): readonly Member[] => {
  const listed = new Set(voters.map((v) => v.instance));
  return countedMembers({ group: '', incarnation: '', desired: 0, members }).filter((m) => !listed.has(m.id));
};

/** A ready joiner whose address no voter in `beside` has. */
export const readyOf = (world: Listed, beside: readonly Voter[]): Voter | undefined => {
  const taken = new Set(beside.map((v) => v.address));
  const all = joinersOf(world);
  return world.settled.find(
    (v) => !taken.has(v.address) && all.some((m) => m.id === v.instance && m.address === v.address),
  );
};
