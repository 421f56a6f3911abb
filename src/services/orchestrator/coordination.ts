/** Makes the raft leader's agent the coordinator of restarts. The leader yields leadership before its own restart. */
import type { Coordination } from '../../cluster/restarts/governor.ts';
import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import type { Step } from '../../model/step.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import type { Recovery } from './api.ts';
import { call, leaderEndpoint } from './desired-call.ts';
import type { OrchestratorSecrets } from './desired-files.ts';
import type { Observed } from './observe.ts';
import type { Input } from './options.ts';
import { raftLeader } from './raft-leader.ts';
import { withoutReplaced } from './replaced-recoveries.ts';
import { stampMs } from './stamps.ts';

/** How long restarts wait after a recovery has ended, in ms. */
const recoveryRestMs = 60_000;

/** A recovery without an end time counts as running unless it is acknowledged: an orphaned recovery never ends. */
const recent = ({ RecoveryEndTimestamp: ended, Acknowledged }: Recovery, now: number): boolean => {
  const at = stampMs(ended);
  return Number.isFinite(at) ? now - at < recoveryRestMs : !Acknowledged;
};

const isSteady = ({ recoveries }: Observed, now: number): boolean =>
  recoveries.kind === 'known' && !withoutReplaced(recoveries.value).some((r) => recent(r, now));

/** The coordinator is the agent on the raft leader's host; unknown while no leader has a quorum. */
export const coordination = (_input: Input, facts: Facts, observed: Observed): Coordination => {
  const found = raftLeader(observed.raft);
  if (found.kind === 'unknown') return found;
  const record = lastKnown(facts.roles)?.value;
  const voters = (record === undefined ? undefined : newestVoters(record))?.members ?? [];
  const leader = voters.find((v) => v.address === found.address);
  if (leader === undefined) return { kind: 'unknown', because: `raft's leader ${found.name} is not a voter` };
  const steady = isSteady(observed, facts.at.wall);
  const because = steady
    ? `raft's leader is ${found.name}`
    : 'a recovery is running, or ended less than a minute ago';
  return { kind: 'known', instance: leader.instance, steady, because };
};

/** The leader yields to another voter before it restarts, so that the others need not wait for an election timeout. */
export const yieldFirst = (
  input: Input,
  facts: Facts,
  observed: Observed,
  secrets: OrchestratorSecrets,
): readonly Step[] => {
  const { raft } = observed;
  if (raft.kind === 'unknown' || raft.value.State !== 'Leader') return [];
  const own = lastKnown(facts.identity)?.value.address;
  const other = (raft.value.Peers ?? []).find((peer) => peer.replace(/:\d+$/, '') !== own);
  if (own === undefined || other === undefined) return [];
  const caller = { stage: input.service, ...leaderEndpoint(input, facts, observed, secrets), host: own };
  const because = 'it leads raft: leadership goes to another voter before the restart';
  const accept = [{ status: 500, bodyIncludes: 'not the leader' }];
  return [call(caller, 'raft-yield', `raft-yield/${other.replace(/:\d+$/, '')}`, because, { accept }).step];
};
