/** What is worth an alert, as one host sees it. The texts leave the cluster, so they quote no server and no program. Pure. */

import { isCheck } from '../../cluster/reports/pulsar-checks.ts';
import { counted } from '../../lib/style.ts';
import { freeRatioOf, lowFreeRatio } from '../../model/disk-space.ts';
import { highestUrgency, urgencyCodes } from '../../model/forecast.ts';
import type { Overview } from '../../model/overview.ts';
import { isAccepted } from '../../model/premise.ts';
import type { RoleRecord } from '../../model/roles.ts';
import type { Verdict } from '../../model/verdict.ts';
import { quorumOf } from '../../protocol/record/digest.ts';
import { activationOf, isSwitchover, lastFailover } from '../../protocol/record/epochs.ts';
import { type LossVerdict, lossSummary, verdictOf } from '../../protocol/record/verdict.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import type { Alert } from './log.ts';

export interface HostView {
  readonly self: string;
  readonly incarnation: string;
  readonly overview: Overview;
  /** Undefined before the first checks. */
  readonly verdicts: readonly Verdict[] | undefined;
  readonly record: RoleRecord | undefined;
  /** The other instances whose agents answer. */
  readonly answering: readonly string[];
  readonly served: boolean;
  /** When this host began to watch. What happened before is for the hosts that saw it. */
  readonly since: number;
  readonly wall: number;
}

export interface Condition extends Pick<Alert, 'key' | 'summary' | 'remedy' | 'service' | 'instance'> {
  readonly kind:
    | 'failover'
    | 'loss'
    | 'ledgers'
    | 'down'
    | 'quorum'
    | 'redundancy'
    | 'durability'
    | 'replication'
    | 'difference'
    | 'source'
    | 'backup'
    | 'configuration'
    | 'disk'
    | 'forecast';
  readonly severity: 'warning' | 'critical';
  /** Undefined: an alert may neither fire nor end. */
  readonly holds: boolean | undefined;
  /** It has happened, so it fires at once, and under this number on every host. */
  readonly event?: Pick<Alert, 'number' | 'startedAt'>;
}

/** Any host can tell that these have ended. The others need the host that reported them. */
export const clusterKinds: readonly string[] = [
  'failover',
  'loss',
  'down',
  'redundancy',
  'durability',
  'replication',
  'difference',
  'configuration',
];

const nameOf = ({ overview }: HostView, id: string): string =>
  overview.members.find(({ instance }) => instance === id)?.name ?? id;

/** An agent that was away for longer reports nothing of that time. */
const recentMs = 3_600_000;

const eventAt = ({ wall, since }: HostView, number: number, startedAt: number): Pick<Condition, 'event'> =>
  startedAt >= since && wall - startedAt < recentMs ? { event: { number, startedAt } } : {};

const failover = (view: HostView): readonly Condition[] => {
  const { record, overview } = view;
  const last = record && lastFailover(record);
  if (record === undefined || last === undefined) return [];
  const [from, to] = record.writers
    .filter(({ epoch }) => epoch <= last.epoch)
    .filter(({ epoch }) => activationOf(record, epoch))
    .slice(-2)
    .map(({ holder }) => nameOf(view, holder.instance));
  const isComplete = last.handover?.kind === 'complete';
  const startedAt = Date.parse(last.at);
  const isQualified =
    last.handover?.kind === 'complete' && (last.handover.cancellable || last.handover.broken);
  const kept = isQualified
    ? 'It has every commit that a replica had received.'
    : 'No acknowledged commit was lost.';
  const commits = isComplete ? kept : 'The last commits may be lost.';
  return [
    {
      key: `failover/${view.incarnation}`,
      kind: 'failover',
      severity: isComplete ? 'warning' : 'critical',
      summary: `The primary failed over from ${from} to ${to}. ${commits}`,
      remedy: 'agent failovers',
      holds:
        overview.outcome === 'pass' || overview.survives === true || overview.failsOver ? false : undefined,
      ...eventAt(view, last.epoch, startedAt),
    },
  ];
};

/** How long an old primary may take to report, ms. */
const verdictMs = 600_000;
/** Nothing undoes a loss, so its alert ends by time, ms. */
const lossAlertMs = 86_400_000;

/** Undefined if the verdict is no news. `move`: "the failover to orders-2". */
const lossNews = (
  verdict: LossVerdict,
  isCancelled: boolean,
  move: string,
): Pick<Condition, 'severity' | 'summary'> | undefined => {
  const unaccepted = verdict.broken?.filter((one) => !isAccepted(one)).map(({ name }) => name) ?? [];
  if (verdict.kind === 'may-be-lost' && (isCancelled || unaccepted.length > 0)) {
    const why = isCancelled
      ? 'clients had killed or cancelled commits that waited for a replica'
      : `a premise was broken (${unaccepted.join(', ')})`;
    return { severity: 'critical', summary: `Commits may be lost in ${move}: ${why}.` };
  }
  if (verdict.onlyIfCancelled !== undefined)
    return { severity: 'warning', summary: `After ${move}, ${lossSummary(verdict)}.` };
  return verdict.kind === 'unknown' && verdict.broken === undefined
    ? {
        severity: 'warning',
        summary: `It is not known whether ${move} lost commits: the old primary has not reported.`,
      }
    : undefined;
};

/** Verdicts that stay unknown, or that turn out worse than the failover's own alert has said. */
const losses = (view: HostView): readonly Condition[] => {
  const { record, wall } = view;
  const newest = record?.writers.slice(-10) ?? [];
  return newest.flatMap((claim): readonly Condition[] => {
    const { epoch, holder } = claim;
    const opened = record && activationOf(record, epoch);
    const verdict = record && verdictOf(record, claim);
    if (opened === undefined || verdict === undefined) return [];
    const returned = record?.returned?.find((one) => one.epoch === epoch);
    const isOpen = verdict.kind === 'unknown';
    const due = isOpen ? Date.parse(opened.at) + verdictMs : Date.parse(returned?.at ?? opened.at);
    const move = `the ${isSwitchover(claim) ? 'switchover' : 'failover'} to ${nameOf(view, holder.instance)}`;
    const news = lossNews(verdict, returned?.cancelled === true, move);
    const wasTold = !isOpen && opened.handover?.kind !== 'complete' && verdict.broken === undefined;
    if (news === undefined || wasTold || (isOpen && wall < due) || wall - due > lossAlertMs) return [];
    return [
      {
        key: `loss/${view.incarnation}/${epoch}`,
        kind: 'loss',
        ...news,
        remedy: 'agent failovers',
        holds: undefined,
        ...eventAt(view, isOpen ? 1 : 2, due),
      },
    ];
  });
};

/** How long a cluster may take from its first activation to its first commit, and a service may wait for its start. */
const formingMs = 600_000;

/** ZooKeeper's list of voters has the first members for good. Their successors hold the slots. */
const votersOf = ({ record, overview }: HostView): readonly { readonly instance: string }[] => {
  const holders = new Map(record?.slots?.map((claim) => [claim.slot, claim]));
  if (overview.writerless && holders.size > 0) return [...holders.values()];
  return (record && newestVoters(record))?.members ?? [];
};

/** A service that waits for its start is only degraded. If that lasts, as without its secret after a reboot, it is an outage. */
const failingServices = ({ overview, verdicts, wall }: HostView): readonly string[] =>
  (overview.services ?? []).flatMap(({ name, state, health, since = wall }) => {
    const isOverdue = state === 'waiting' && wall - since > formingMs;
    const failsCheck = verdicts?.some(({ service, outcome }) => service === name && outcome === 'fail');
    return health === 'fail' || (isOverdue && failsCheck) ? [name] : [];
  });

const availability = (view: HostView): readonly Condition[] => {
  const { overview, record, self, answering } = view;
  const { outcome, survives, alone } = overview;
  const hasFormed = record?.opened.some(({ at }) => view.wall - Date.parse(at) > formingMs);
  if (!alone && !view.served && !hasFormed) return [];
  const voters = votersOf(view);
  const reached = voters.filter(({ instance }) => instance === self || answering.includes(instance)).length;
  const isRedundant =
    !alone && Math.max(voters.length, overview.writerless ? overview.members.length : 0) > 1;
  const isAtRisk = outcome === 'degraded' && survives !== undefined ? !survives : undefined;
  const failing = failingServices(view);
  const remedy = 'agent status';
  const broken = new Set(
    overview.brokenPremises?.filter(({ accepted }) => !accepted).map(({ name }) => name),
  );
  return [
    {
      key: 'down',
      kind: 'down',
      severity: 'critical',
      summary: alone
        ? `Failing on ${nameOf(view, self)}: ${failing.join(', ')}.`
        : 'The cluster does not take writes.',
      remedy,
      holds: outcome === 'unknown' ? undefined : alone ? failing.length > 0 : outcome === 'fail',
    },
    {
      key: `quorum/${self}`,
      kind: 'quorum',
      severity: 'critical',
      instance: self,
      summary: `${nameOf(view, self)} reaches only ${reached} of ${voters.length} voters: it is cut off, or the cluster is down.`,
      remedy,
      holds: voters.length > 0 && reached < quorumOf(voters.length),
    },
    {
      key: 'redundancy',
      kind: 'redundancy',
      severity: 'warning',
      summary: overview.failsOver
        ? `The loss of the primary could lose acknowledged commits: a premise is broken (${[...broken].join(', ')}).`
        : `The cluster would not survive the loss of ${overview.writerless ? 'a host' : 'its primary'}.`,
      remedy,
      holds: isRedundant && outcome !== 'pass' && isAtRisk,
    },
  ];
};

/** With five members, or on a read replica, no other alert tells of this. */
const failedReplication = ({ overview }: HostView): readonly Condition[] =>
  overview.members
    .filter(({ replicationFailed }) => replicationFailed)
    .map(({ instance, name }) => ({
      key: `replication/${instance}`,
      kind: 'replication',
      severity: 'warning',
      instance,
      summary: `The replication of ${name} has stopped at an error.`,
      remedy: 'agent status',
      holds: true,
    }));

/** Nobody watches a scheduled comparison. */
const differences = (view: HostView): readonly Condition[] => {
  const { differing } = view.overview;
  if (differing === undefined) return [];
  const names = differing.map((instance) => nameOf(view, instance)).join(', ');
  const summary = `A comparison has found that the data of ${names} differs from the primary's.`;
  return [
    {
      key: 'difference',
      kind: 'difference',
      severity: 'warning',
      summary,
      remedy: 'agent status',
      holds: true,
    },
  ];
};

/** Nobody follows a version that Terraform has stored, or that has waited for the window. */
const configuration = ({ overview: { rollout } }: HostView): readonly Condition[] =>
  rollout === undefined
    ? []
    : [
        {
          key: 'configuration',
          kind: 'configuration',
          severity: 'warning',
          summary: `Version ${rollout.newest.id} of the stored configuration has failed.`,
          remedy: 'agent config status',
          holds: rollout.state === 'failed' || rollout.state === 'rolling-back',
        },
      ];

const backupChecks: { readonly [check: string]: string } = {
  backup: 'Backups',
  'backup-archive': 'Uploads of the logs',
  'backup-proof': 'Verifications of the backups',
};

const lostLedgers = ({ service, measure }: Verdict): Condition => ({
  key: `ledgers/${service}`,
  kind: 'ledgers',
  severity: 'critical',
  service,
  summary: `Messages are lost: no copy is left of ${counted(measure?.value ?? 0, 'ledger')}. Keep the volumes of terminated hosts.`,
  remedy: 'agent ledgers',
  holds: measure && measure.value > 0,
});

/** A forecast's reason names tables and accounts, so only the check's figures are sent. */
const ofForecasts = (view: HostView, verdict: Verdict): readonly Condition[] => {
  const { service, check, outcome, found, forecasts = [] } = verdict;
  const host = nameOf(view, view.self);
  const level = (severity: Condition['severity'], state: string, least: number): Condition => ({
    key: `${check}/${service}/${view.self}/${severity}`,
    kind: 'forecast',
    severity,
    service,
    instance: view.self,
    summary: `The check ${service}/${check} on ${host} ${state} (${found}).`,
    remedy: `agent check ${service} # on ${host}`,
    holds: outcome === 'unknown' ? undefined : highestUrgency(forecasts) >= least,
  });
  return [
    level('warning', 'foresees trouble', urgencyCodes.ahead),
    level('critical', 'finds that writes fail, or soon will', urgencyCodes.near),
  ];
};

const ofVerdict = (view: HostView, verdict: Verdict): readonly Condition[] => {
  const { service, check, outcome, found } = verdict;
  const host = nameOf(view, view.self);
  const common = { key: `${check}/${service}`, service, remedy: `agent check ${service} # on ${host}` };
  const ifKnown = (holds: boolean) => (outcome === 'unknown' ? undefined : holds);
  // A described service names its checks freely, and they may quote a program's output.
  const isDescribed = view.overview.services?.some(
    (one) => one.name === service && one.profile === 'service',
  );
  const detail = isDescribed ? `check ${check}` : found;
  if (/^disk(-|$)/.test(check)) {
    const free = freeRatioOf(verdict) ?? 1;
    const level = (severity: Condition['severity'], state: string, holds: boolean): Condition => ({
      ...common,
      key: `${common.key}/${view.self}/${severity}`,
      kind: 'disk',
      severity,
      instance: view.self,
      summary: `The disk of ${service} on ${host} is ${state} (${detail}).`,
      holds: ifKnown(holds),
    });
    return [
      level('warning', 'filling', outcome !== 'pass' || free < lowFreeRatio.warning),
      level('critical', 'nearly full', free < lowFreeRatio.critical),
    ];
  }
  if (isDescribed) return [];
  if (verdict.forecasts !== undefined) return ofForecasts(view, verdict);
  if (isCheck({ check }, 'copies')) return [lostLedgers(verdict)];
  if (check === 'durability') {
    const { durability, members, outcome: health } = view.overview;
    const hasFallen =
      members.length > 1 && durability?.wanted === 'semi-sync' && durability.inForce === 'async';
    const holds = ifKnown(outcome !== 'pass' || hasFallen);
    return [
      {
        ...common,
        kind: 'durability',
        severity: 'critical',
        summary: `Replicas do not acknowledge commits as configured (${hasFallen ? 'semi-sync has fallen back to async' : found}).`,
        remedy: 'agent status',
        holds: holds || (health === 'unknown' ? undefined : holds),
      },
    ];
  }
  if (check === 'source') {
    const summary = `The cluster does not keep up with its source (${found}).`;
    return [{ ...common, kind: 'source', severity: 'warning', summary, holds: ifKnown(outcome !== 'pass') }];
  }
  if (!Object.hasOwn(backupChecks, check)) return [];
  if (verdict.archiveGap) {
    const summary = `The archive of ${service} has a gap, or cannot be read.`;
    return [{ ...common, kind: 'backup', severity: 'warning', summary, holds: true }];
  }
  const summary = verdict.backupFailed
    ? `A backup of ${service} failed on ${host}.`
    : `${backupChecks[check]} of ${service} fail or are late (${found}).`;
  const holds = verdict.backupFailed === true || ifKnown(outcome !== 'pass');
  return [{ ...common, kind: 'backup', severity: 'warning', summary, holds }];
};

export const conditionsOf = (view: HostView): readonly Condition[] => [
  ...failover(view),
  ...losses(view),
  ...availability(view),
  ...failedReplication(view),
  ...differences(view),
  ...configuration(view),
  ...(view.verdicts ?? []).flatMap((verdict) => ofVerdict(view, verdict)),
];

/** Whether a missing condition says nothing about this alert, because what would show it was not read. */
export const isUnchecked = ({ verdicts, overview }: HostView, { service }: Alert): boolean =>
  service === undefined
    ? overview.outcome === 'unknown' || overview.outcome === 'fail'
    : (verdicts?.some((one) => one.service === service && one.check === 'checks') ?? true);
