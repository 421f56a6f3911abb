/** The overview for programs: as a check's verdict, and as metrics. Pure. */
import type { Overview, OverviewService } from '../../model/overview.ts';
import type { Outcome, Verdict } from '../../model/verdict.ts';
import { gauge, outcomeCodes, type Sample } from '../reports/metrics.ts';

const replicasOf = ({ members }: Overview) => members.filter(({ parts }) => parts[0]?.role === 'replica');

const streamsOf = (overview: Overview) => {
  const replicas = replicasOf(overview);
  return { all: replicas.length, streaming: replicas.filter(({ streams }) => streams === true).length };
};

/** Rates only the ability to fail over. A host's other problems belong to its own checks. */
const failoverOutcome = (overview: Overview): Outcome => {
  const { outcome, survives, failsOver } = overview;
  if (outcome !== 'degraded') return outcome;
  if (survives !== true && !failsOver) return survives === false ? 'fail' : 'unknown';
  return replicasOf(overview).every(({ state }) => state === 'streaming') ? 'pass' : 'degraded';
};

export const failoverVerdict = (service: string, overview: Overview, durationMs: number): Verdict => {
  const { all, streaming } = streamsOf(overview);
  return {
    service,
    check: 'failover',
    level: 'quorum',
    outcome: failoverOutcome(overview),
    expected: 'a primary, and replicas that can succeed it',
    found: overview.members.length === 0 ? 'not reported' : `${streaming} of ${all} replicas stream`,
    because: overview.sentence,
    doesNotProve: 'that a commit succeeds, nor that a replica has the very last one',
    durationMs,
  };
};

const serviceSamples = ({ services = [] }: Overview): readonly Sample[] => {
  const each = (name: string, help: string, value: (service: OverviewService) => number): Sample =>
    gauge(
      name,
      help,
      services.map((service) => ({ labels: { service: service.name }, value: value(service) })),
    );
  return [
    each(
      'service_health',
      'Health of a service, as in agent status: 0 healthy, 1 degraded, 2 down, 3 unknown.',
      ({ health }) => outcomeCodes[health],
    ),
    each(
      'service_restarts',
      'Automatic restarts of a service since the agent or an operator last started it.',
      ({ restarts }) => restarts ?? 0,
    ),
  ];
};

/** A code once given keeps its meaning for ever. */
const durabilityCodes = { lossless: 0, 'semi-sync': 1, async: 2, unknown: 3 } as const;

const durabilitySamples = ({ durability }: Overview): readonly Sample[] => {
  if (durability === undefined) return [];
  const { inForce = 'unknown', commitsWait, acknowledging, witnesses } = durability;
  return [
    gauge(
      'cluster_durability',
      'Durability in force on the primary: 0 lossless, 1 semi-sync, 2 async, 3 unknown.',
      durabilityCodes[inForce],
    ),
    gauge(
      'cluster_commits_waiting',
      '1 when commits wait for an acknowledgement, or too few replicas are known to give one.',
      commitsWait === false ? 0 : 1,
    ),
    gauge('cluster_replicas_acknowledging', 'Replicas that are known to acknowledge commits.', acknowledging),
    gauge(
      'cluster_witnesses',
      'Replicas that are known to hold every commit that they acknowledged.',
      witnesses,
    ),
  ];
};

export const overviewSamples = (overview: Overview): readonly Sample[] => [
  ...serviceSamples(overview),
  gauge(
    'cluster_health',
    'Health of the cluster, as in agent status: 0 healthy, 1 degraded, 2 down, 3 unknown.',
    outcomeCodes[overview.outcome],
  ),
  gauge(
    'cluster_survives_loss',
    '1 if the cluster would now survive the loss of its primary (Pulsar: of any one host), 0 if not or unknown, NaN without a cluster.',
    // Without a cluster there is nothing to survive. NaN keeps the series, and is neither 0 nor below 1.
    overview.alone ? Number.NaN : Number(overview.survives === true),
  ),
  gauge(
    'cluster_replicas_streaming',
    'Replicas that are replicating from the primary.',
    overview.epoch === undefined ? undefined : streamsOf(overview).streaming,
  ),
  gauge(
    'cluster_premises_broken',
    'Broken premises with which a failover could lose commits, without those that are accepted.',
    overview.epoch === undefined
      ? undefined
      : (overview.brokenPremises?.filter(({ accepted }) => !accepted).length ?? 0),
  ),
  ...durabilitySamples(overview),
  gauge(
    'cluster_backlog_seconds',
    'How long a failover would wait now for a replica to apply what it has received. Absent without a possible successor.',
    overview.backlog?.seconds,
  ),
  gauge(
    'cluster_commit_delay_seconds',
    'By how much the primary delays commits, for the option max_backlog.',
    overview.backlog && overview.backlog.commitDelayMs / 1_000,
  ),
];
