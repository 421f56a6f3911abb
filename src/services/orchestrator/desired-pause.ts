/**
 * Turns Orchestrator's recoveries off and on for a pause of the cluster. Any agent whose Orchestrator is in the quorum sends
 * the call to the raft leader, because the leader's own agent may be dead.
 */
import type { Facts } from '../../model/facts.ts';
import type { Want } from '../../model/want.ts';
import { pauseWants as wantsOf } from '../common/pause-wants.ts';
import { type Caller, call } from './desired-call.ts';
import type { Observed } from './observe.ts';
import { raftLeader } from './raft-leader.ts';

/** Pure. */
export const pauseWants = (
  caller: Caller,
  facts: Pick<Facts, 'roles' | 'at'>,
  { raft, recoveriesEnabled }: Pick<Observed, 'raft' | 'recoveriesEnabled'>,
): readonly Want[] => {
  if (raftLeader(raft).kind === 'unknown' || recoveriesEnabled.kind === 'unknown') return [];
  return wantsOf(caller.stage, facts, recoveriesEnabled.value, (to, { number }, because) =>
    call(caller, `${to}/${number}`, `${to}-global-recoveries`, because),
  );
};
