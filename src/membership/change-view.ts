/** What a change of the voters is planned from, and what it may be. Pure. */
import type { Member, MemberList } from '../model/membership.ts';
import type { Reading } from '../model/reading.ts';
import type { Voter, VotersEntry } from '../model/roles.ts';
import type { Uncounted } from './counts.ts';

export interface MembershipView {
  /** The newest list. */
  readonly voters: VotersEntry;
  /** Why it does not count yet; absent when it does. */
  readonly uncounted?: Uncounted | undefined;
  readonly members: Reading<MemberList>;
  /** Addresses of raft's live peers, as the leader says. */
  readonly peers: Reading<readonly string[]>;
  /**
   * Whose Orchestrator answered just now while its agent said who it is, this host included: an address alone proves
   * nothing, because a replacement may have it.
   */
  readonly answering: readonly Voter[];
  /** Addresses of the servers that have the data: the writer's, and those that follow it closely. */
  readonly whole: readonly string[];
  /** In service, with an agent that has read the record and a server that follows the writer: fit to be a voter. */
  readonly settled: readonly Voter[];
  /** Whether raft on this host leads and says that it is part of a quorum. */
  readonly leads: boolean;
  /** How many voters there should be. */
  readonly expected: number;
}

/**
 * One step of a change, in one place: the next list in the record, or a peer of raft. Who comes is recorded first, because
 * its Orchestrator starts with the recorded list; who is gone leaves raft first, because a new instance may come to its
 * address. So a voter that raft lacks is an unfinished addition when it lives, and an unfinished removal when it is gone.
 */
export type MembershipChange =
  | { readonly kind: 'none'; readonly because: string }
  | {
      readonly kind: 'remove' | 'add';
      readonly where: 'raft' | 'record';
      readonly voter: Voter;
      readonly because: string;
    }
  | {
      readonly kind: 'wait';
      readonly until: string;
      readonly for: readonly string[];
      readonly because: string;
    }
  | { readonly kind: 'refuse'; readonly because: string; readonly remedy: string };

export interface World {
  readonly voters: readonly Voter[];
  readonly peers: readonly string[];
  readonly members: readonly Member[];
  readonly living: readonly Voter[];
  readonly gone: readonly Voter[];
  /** The group takes them away. */
  readonly leaving: readonly Voter[];
  /** Of those, whom the group keeps until somebody says that they may go. */
  readonly held: readonly Voter[];
  readonly whole: readonly string[];
  readonly expected: number;
  readonly settled: readonly Voter[];
}

export const look = (view: MembershipView, members: readonly Member[], peers: readonly string[]): World => {
  const { answering, settled, expected, whole } = view;
  const voters = view.voters.members;
  const memberOf = (voter: Voter) => members.find((m) => m.id === voter.instance);
  const gone = voters.filter((v) => memberOf(v)?.lifecycle === 'gone');
  const leaving = voters.filter((v) => memberOf(v)?.lifecycle === 'leaving');
  const held = leaving.filter((v) => memberOf(v)?.held === true);
  const alive = new Set(answering.map((v) => `${v.instance} ${v.address}`));
  const living = voters.filter((v) => alive.has(`${v.instance} ${v.address}`) && !gone.includes(v));
  return { voters, peers, members, living, gone, leaving, held, whole, expected, settled };
};

export const wait = (until: string, whom: readonly string[], because: string): MembershipChange => ({
  kind: 'wait',
  until,
  for: whom,
  because,
});
