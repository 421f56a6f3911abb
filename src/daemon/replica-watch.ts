/**
 * Wakes the loop when a replica is lost, stops, falls behind or is back, so that the in-sync set follows within seconds (the in-sync
 * rule in docs/internals/protocol.md). It decides nothing.
 */

import { repeat } from '../lib/poll.ts';
import type { PeerAnswer } from '../model/peer.ts';
import { lastKnown } from '../model/reading.ts';
import { isFreshStatus } from '../model/report.ts';
import { inSyncLagSeconds } from '../protocol/durability/in-sync/fitness.ts';
import { lastActivated } from '../protocol/record/epochs.ts';
import { newestVoters } from '../protocol/record/voters/listed.ts';
import { diskReport } from '../protocol/terms/disk-report.ts';
import { successorLagSeconds } from '../protocol/terms/voters.ts';
import type { RunningAgent } from './agent.ts';
import type { OwnView } from './http/view-port.ts';
import type { Parts } from './parts.ts';

export interface ReplicaWatchDeps extends Parts<'clock' | 'wakeups'> {
  readonly agent: Pick<RunningAgent, 'facts'>;
  /** The newest answer of each peer. */
  readonly answers: () => readonly PeerAnswer[];
  readonly serving: OwnView['serving'];
}

const everyMs = 1_500;

/** On a replica, its server's state; on the primary, which agents answer. Undefined unless this host votes in a lossless epoch. */
const look = async ({ agent, answers, serving }: ReplicaWatchDeps): Promise<string | undefined> => {
  const { facts } = agent;
  const record = facts && lastKnown(facts.roles)?.value;
  const opened = record && lastActivated(record);
  if (facts === undefined || record === undefined || opened?.lossless === undefined) return undefined;
  const self = lastKnown(facts.identity)?.value.instance;
  const voters = newestVoters(record)?.members ?? [];
  if (!voters.some(({ instance }) => instance === self)) return undefined;
  if (opened.holder.instance !== self) {
    const { replica, receives, lagSeconds = 0 } = await serving();
    return [replica, receives, lagSeconds > successorLagSeconds, lagSeconds > inSyncLagSeconds].join();
  }
  return answers()
    .filter((peer) => voters.some(({ instance }) => instance === peer.instance))
    .map(
      ({ status }) =>
        status &&
        isFreshStatus(status) &&
        !diskReport.ofEach(status.services).some(({ diskStalled }) => diskStalled),
    )
    .join();
};

export const watchReplicas = async (deps: ReplicaWatchDeps, signal: AbortSignal): Promise<void> => {
  let before: string | undefined;
  await repeat({ everyMs, signal, clock: deps.clock }, async () => {
    const now = await look(deps).catch(() => before);
    if (now !== undefined && before !== undefined && now !== before)
      deps.wakeups.wake("a replica's state has changed");
    before = now;
  });
};
