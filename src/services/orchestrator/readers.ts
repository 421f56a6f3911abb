/**
 * Keeps Orchestrator and the read replicas apart. It does not watch them, so it neither waits for one in a recovery nor starts one that
 * an operator has stopped. Their hosts run no Orchestrator, and ask the raft leader's. Pure.
 */

import { raftReport } from '../../cluster/reports/raft.ts';
import type { BaseFacts } from '../../engine/profile/profile.ts';
import type { AgentConfig } from '../../model/config.ts';
import { known, lastKnown, type Reading, unknown } from '../../model/reading.ts';
import { isReader } from '../../protocol/record/readers.ts';
import { knownVoters } from '../../protocol/record/voters/listed.ts';
import type { RaftStatus } from './api.ts';

/** Without an address that a voter has, too: one of the two instances is gone. */
export const readerAddresses = (config: AgentConfig, facts: BaseFacts): readonly string[] => {
  const voters = knownVoters(facts);
  return (lastKnown(facts.members)?.value.members ?? [])
    .filter(({ id, lifecycle }) => lifecycle !== 'gone' && isReader(config, facts, id))
    .flatMap(({ address }) => address ?? [])
    .filter((address) => !voters.some((voter) => voter.address === address));
};

/** Raft as a follower would see it, from what the leader's agent publishes. */
export const raftOfVoters = (service: string, { peers, at }: BaseFacts): Reading<RaftStatus> => {
  const raft = peers
    .map(({ status }) => raftReport.anyAge(status, service).raft)
    .find((one) => one?.state === 'Leader' && one.quorum);
  if (raft?.leader === undefined || raft.peers === undefined)
    return unknown("no voter's agent reports that its Orchestrator leads raft");
  const follower = { RaftBind: '', State: 'Follower', Healthy: true, IsPartOfQuorum: true, LeaderURI: '' };
  return known({ ...follower, Leader: raft.leader, Peers: raft.peers }, at);
};
