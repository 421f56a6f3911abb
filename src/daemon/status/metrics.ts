/** The daemon's own metrics, from its last snapshot. */

import type { Snapshot, StatusBoard } from '../../engine/cycle/snapshot.ts';
import type { Guard } from '../../guard/guard.ts';
import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import type { ClusterPause } from '../../model/roles.ts';
import { pauseInForce } from '../../model/state.ts';
import type { Instant } from '../../model/time.ts';
import { lastFailover } from '../../protocol/record/epochs.ts';
import { clusterPause } from '../../protocol/record/pause.ts';
import type { ImageReport } from '../../status/reports/image.ts';
import {
  gauge,
  measureSamples,
  type Sample,
  seconds,
  stageCodes,
  verdictSample,
} from '../../status/reports/metrics.ts';

/** Age of the last complete reading, s; −1 if there was none. */
const ageOf = (reading: Parameters<typeof lastKnown>[0], now: Instant): number => {
  const last = lastKnown(reading);
  return last === undefined ? -1 : seconds(now.mono - last.at.mono);
};

const ofClusterPause = (pause: ClusterPause | undefined): readonly Sample[] => [
  gauge(
    'cluster_paused',
    '1 while automatic recovery is paused for the whole cluster. The label "by" names who paused it.',
    [pause === undefined ? { value: 0 } : { labels: { by: pause.by }, value: 1 }],
  ),
  gauge(
    'cluster_pause_end_timestamp_seconds',
    'Unix time at which the cluster pause expires. Absent without a pause.',
    pause && seconds(Date.parse(pause.until)),
  ),
];

const ofSnapshot = (snapshot: Snapshot, now: Instant): readonly Sample[] => {
  const { facts, outcome } = snapshot;
  const pending = outcome.stages.reduce((n, s) => n + s.pending.length, 0);
  return [
    gauge(
      'last_cycle_timestamp_seconds',
      'Unix time at which the last completed cycle started.',
      seconds(snapshot.at.wall),
    ),
    gauge(
      'last_cycle_duration_seconds',
      'Duration of the last completed cycle.',
      seconds(snapshot.durationMs),
    ),
    gauge('converged', '1 if every required stage is completed or skipped.', snapshot.converged ? 1 : 0),
    gauge(
      'pending_changes',
      'Number of postponed changes, such as restarts that wait for their turn.',
      pending,
    ),
    gauge(
      'members',
      'Number of cluster members in the last member list that was read successfully.',
      lastKnown(facts.members)?.value.members.length ?? 0,
    ),
    gauge(
      'members_desired',
      "The group's desired capacity, or the number of static members.",
      lastKnown(facts.members)?.value.desired ?? 0,
    ),
    gauge(
      'peers_heard',
      'Number of peer agents that answered in the last cycle.',
      facts.peers.filter((p) => p.status !== undefined).length,
    ),
    gauge(
      'paused',
      '1 while this agent is paused.',
      pauseInForce(facts.state.pause, now) === undefined ? 0 : 1,
    ),
    ...ofClusterPause(clusterPause(facts.roles, now)),
    gauge(
      'reading_age_seconds',
      'Time since each source (identity, members, secrets, roles) was last read successfully; -1 if never.',
      (['identity', 'members', 'secrets', 'roles'] as const).map((what) => ({
        labels: { reading: what },
        value: ageOf(facts[what], now),
      })),
    ),
    gauge(
      'stage_state',
      'Result of each stage in the last cycle: 0 completed, 1 skipped, 2 waiting, 3 failed.',
      outcome.stages.map((s) => ({ labels: { stage: s.name }, value: stageCodes[s.result] })),
    ),
    verdictSample(snapshot.verdicts),
    ...measureSamples(snapshot.verdicts),
  ];
};

/** From the newest pass, or the guard's poll if that is newer: a cycle that hangs must not show a fenced server as writable. */
export const roleSamples = (facts: Facts | undefined, poll: Guard['lastPoll']): readonly Sample[] => {
  if (facts === undefined) return [];
  const record = lastKnown(facts.roles)?.value;
  const failover = record && lastFailover(record);
  return [
    gauge(
      'writable',
      "1 if this host's replicated database is writable, 0 if it is read-only. Absent while it does not answer.",
      Object.entries(facts.writability ?? {}).map(([service, { open }]) => ({
        labels: { service },
        value: Number(poll?.service === service && poll.mono > facts.at.mono ? poll.open : open),
      })),
    ),
    gauge(
      'cluster_last_failover_timestamp_seconds',
      'Unix time at which another host last became the primary without a switchover. Absent if none has.',
      failover && seconds(Date.parse(failover.at)),
    ),
  ];
};

export const imageSamples = (
  found: ImageReport | undefined,
  builtAt: number | undefined,
): readonly Sample[] => [
  gauge(
    'image_differences',
    'Number of differences between this host and its machine image, found at boot.',
    found && [{ labels: { image: found.image }, value: found.findings.length }],
  ),
  gauge(
    'image_built_timestamp_seconds',
    "Unix time at which this host's machine image was built. Absent without a record of that.",
    builtAt === undefined ? undefined : seconds(builtAt),
  ),
];

export const daemonSamples = (
  board: StatusBoard,
  now: Instant,
  guard?: Pick<Guard, 'remainingMs' | 'longestPauseMs'>,
): readonly Sample[] => [
  gauge('start_timestamp_seconds', 'Unix time at which this agent started.', seconds(board.startedAt.wall)),
  {
    name: 'cycles_total',
    help: 'Number of cycles completed since this agent started.',
    type: 'counter',
    values: [{ value: board.cycles }],
  },
  gauge(
    'configuration_refused',
    '1 while the configuration on disk is refused and an older one is in force.',
    board.refused === undefined ? 0 : 1,
  ),
  gauge(
    'longest_pause_seconds',
    'Longest stall of the agent process since it started.',
    guard && seconds(guard.longestPauseMs),
  ),
  gauge(
    'lease_seconds',
    "Time left on the primary's lease; negative once it has expired. Absent on a host without a lease.",
    guard?.remainingMs === undefined ? undefined : seconds(guard.remainingMs),
  ),
  ...(board.latest === undefined ? [] : ofSnapshot(board.latest, now)),
];
