/** Finds the raft leader, if there is one with a quorum. */
import type { Reading } from '../../model/reading.ts';
import type { RaftStatus } from './api.ts';

export type RaftLeader =
  | { readonly kind: 'known'; readonly address: string; readonly name: string }
  | { readonly kind: 'unknown'; readonly because: string };

/** Only a leader with a quorum: one that lost it still names itself for two seconds (recorded). */
export const raftLeader = (raft: Reading<RaftStatus>): RaftLeader => {
  if (raft.kind === 'unknown') return { kind: 'unknown', because: raft.because };
  const { Leader, IsPartOfQuorum, Healthy } = raft.value;
  if (!IsPartOfQuorum || !Healthy || Leader === '') {
    return { kind: 'unknown', because: 'raft has no leader with a quorum here' };
  }
  return { kind: 'known', address: Leader.replace(/:\d+$/, ''), name: Leader };
};

/**
 * The `host` of `Api` that sends calls straight to the raft leader. A follower would forward a call, but cuts it off after 5
 * s. It also forwards to the address that the leader announced once, at its election. A follower that missed the
 * announcement calls a dead leader, perhaps for days (read in its source).
 */
export const leaderHost = (raft: Reading<RaftStatus>): { readonly host?: string } => {
  const leader = raftLeader(raft);
  const isElsewhere = raft.kind === 'known' && leader.kind === 'known' && raft.value.State !== 'Leader';
  return isElsewhere ? { host: leader.address } : {};
};
