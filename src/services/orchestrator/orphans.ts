/**
 * Finds orphaned recoveries, which will never end: only the raft leader records the end, and the process that ran them is no
 * longer the leader. Only the leader's agent can tell, by the process's token, and it publishes the list to the others. A
 * recovery stays orphaned, so an older list is still right. Pure.
 */
import { raftReport } from '../../cluster/reports/raft.ts';
import type { Facts } from '../../model/facts.ts';
import type { Recovery } from './api.ts';
import type { Observed } from './observe.ts';
import { raftLeader } from './raft-leader.ts';

const isUnfinished = (recovery: Recovery): boolean =>
  recovery.RecoveryEndTimestamp === '' && !recovery.Acknowledged;

/** UIDs; empty unless this host's Orchestrator leads. */
export const ownOrphans = ({
  raft,
  token,
  recoveries,
}: Pick<Observed, 'raft' | 'token' | 'recoveries'>): readonly string[] => {
  if (raft.kind === 'unknown' || raft.value.State !== 'Leader' || raftLeader(raft).kind === 'unknown')
    return [];
  if (token.kind === 'unknown' || token.value === '' || recoveries.kind === 'unknown') return [];
  return recoveries.value
    .filter((r) => isUnfinished(r) && r.ProcessingNodeToken !== '' && r.ProcessingNodeToken !== token.value)
    .map((r) => r.UID);
};

/** The orphans found by this host, or published by the leader's agent. */
export const orphansOf = (
  service: string,
  { peers }: Pick<Facts, 'peers'>,
  observed: Observed,
  leader: string,
): ReadonlySet<string> => {
  const beside = peers.find((p) => p.address === leader)?.status;
  return new Set([...ownOrphans(observed), ...raftReport.anyAge(beside, service).orphans]);
};

/** Whether any agent that answers still reports the process that ran the recovery. It may still be moving servers. */
export const livesOn = (
  service: string,
  { peers }: Pick<Facts, 'peers'>,
  { recoveries }: Pick<Observed, 'recoveries'>,
  uid: string,
): boolean => {
  const token =
    recoveries.kind === 'known'
      ? recoveries.value.find((r) => r.UID === uid)?.ProcessingNodeToken
      : undefined;
  return peers.some((p) => token !== undefined && raftReport.anyAge(p.status, service).token === token);
};
