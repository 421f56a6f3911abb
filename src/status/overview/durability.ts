/** What a cluster does to keep its commits: what is in force, what that gives up, and whether commits wait. Pure. */

import type { OverviewDurability } from '../../model/overview.ts';
import { runCycle } from '../../model/remedies.ts';
import { type Acknowledgers, acknowledgersOf, countWitnesses } from '../../operations/drill/acknowledgers.ts';
import type { DurabilityReport } from '../../protocol/terms/durability-report.ts';
import { type Cause, type Finding, on } from './causes.ts';
import { awaitsSemiSync, type DurabilityInput, reportOf } from './durability-remarks.ts';
import { onHost, problemOf } from './input.ts';
import { publishedByHost } from './server-problems.ts';
import { failsCheck } from './servers.ts';

export interface DurabilityEvaluation {
  readonly summary: OverviewDurability;
  /** What a failover would give up now. */
  readonly losses: readonly string[];
  /** Why commits wait, or may. */
  readonly waiting?: string;
  /** The primary is read-only until a replica has the data. */
  readonly awaitsReplica?: true;
  readonly problems: readonly Finding[];
}

/** A report from before the primary became writable says nothing about its commits. */
const writablePrimaryReport = ({
  primary,
  reports: { service, top },
}: DurabilityInput): DurabilityReport | undefined =>
  publishedByHost(primary.host, service).readOnly === false && primary.host.status?.acknowledged === top.epoch
    ? reportOf(primary.host, service)
    : undefined;

const tooFew = ({ count }: Acknowledgers, acks: number, verb: string): string =>
  count === 0 ? `no replica ${verb}` : `they need ${acks} replicas, and only ${count} ${verb}`;

const idleOf = ({ replicas }: Acknowledgers) => replicas.filter(({ acknowledges }) => acknowledges !== true);

const afterReplicas = (acknowledgers: Acknowledgers): readonly Cause[] =>
  on(
    idleOf(acknowledgers).map(({ voter }) => voter.instance),
    'silent',
    'server',
    'agent',
    'paused',
  );

type Waiting = Pick<DurabilityEvaluation, 'waiting' | 'problems'> & { readonly waits: boolean | undefined };

/** Whether commits wait on a writable primary in a lossless epoch. */
const waitingOf = (input: DurabilityInput, acknowledgers: Acknowledgers, acks: number): Waiting => {
  const { host } = input.primary;
  const { service } = input.reports;
  const isStalled = writablePrimaryReport(input)?.stalled === true;
  const { enough, soon } = acknowledgers;
  if (enough === true && !isStalled) return { waits: false, problems: [] };
  if (enough === true) {
    const waiting = 'a commit has had no acknowledgement for some seconds, although replicas are connected';
    const remedy =
      "agent status --watch # if it lasts, repair the replicas' network, or give them faster disks";
    return { waits: true, waiting, problems: [problemOf(host, 'fail', waiting, remedy)] };
  }
  const idle = idleOf(acknowledgers);
  // The primary's own check also knows how many replicas are connected.
  const waits = enough === false || isStalled || (!soon && failsCheck(host, service, 'durability'));
  const waiting = tooFew(acknowledgers, acks, waits ? 'acknowledges' : 'is known to acknowledge');
  const first = input.replicas.find((server) => server.host.member.id === idle[0]?.voter.instance);
  const awaitsUpgrade =
    waits &&
    !soon &&
    publishedByHost(host, service).dialect !== 'postgresql' &&
    input.replicas.some(
      ({ host }) =>
        idle.some(({ voter }) => voter.instance === host.member.id) &&
        publishedByHost(host, service).passive !== undefined,
    );
  const problem: Finding = {
    severity: waits ? 'fail' : soon ? 'unknown' : 'degraded',
    because: `commits ${waits ? 'wait' : 'may wait'}: ${waiting}`,
    remedy: soon
      ? 'agent status --watch # it takes seconds'
      : onHost(idle[0]?.remedy ?? runCycle, first?.host ?? host),
    after: afterReplicas(acknowledgers),
    ...(awaitsUpgrade && {
      remedy:
        'agent upgrade --finish --yes # the host with the older series acknowledges once it is upgraded',
      after: [],
    }),
  };
  return { waits: waits || undefined, waiting, problems: [problem] };
};

const evaluateLossless = (input: DurabilityInput, acks: number): DurabilityEvaluation => {
  const { primary, reports, replicas } = input;
  const acknowledgers = acknowledgersOf(reports);
  const wanted = reportOf(primary.host, reports.service)?.wanted;
  const inForce = writablePrimaryReport(input)?.commits ?? 'lossless';
  const summary = {
    inForce,
    ...(wanted && { wanted }),
    acks,
    acknowledging: acknowledgers.count,
    witnesses: countWitnesses(reports).witnesses,
  };
  const quiet = {
    summary: { ...summary, commitsWait: false },
    losses: [],
    problems: [],
  };
  if (!primary.serves) {
    const isReadOnly = primary.row.state === 'read-only' && primary.row.lease !== 'lost';
    const reachable = replicas.filter(({ host }) => host.status !== undefined);
    const isFilling = reachable.length > 0 && reachable.every(({ row }) => row.state === 'joining');
    const { awaitsReplica } = publishedByHost(primary.host, reports.service);
    if (!isReadOnly || !(isFilling || awaitsReplica)) return quiet;
    return { ...quiet, summary: { ...summary, commitsWait: true }, awaitsReplica: true };
  }
  if (inForce !== 'lossless') {
    const { dialect } = publishedByHost(primary.host, reports.service);
    const what = dialect === 'postgresql' ? 'synchronous replication' : 'semi-sync';
    const because = `${what} was switched off on this primary, although the epoch is lossless`;
    const remedy = onHost(runCycle, primary.host);
    const problem = problemOf(primary.host, 'fail', because, remedy);
    return {
      ...quiet,
      losses: [`its last commits could be lost: ${primary.host.name} does not wait for replicas now`],
      problems: [{ ...problem, after: on([primary.host.member.id], 'paused', 'agent') }],
    };
  }
  const { waits, ...waiting } = waitingOf(input, acknowledgers, acks);
  return {
    ...quiet,
    ...waiting,
    summary: { ...summary, ...(waits === undefined ? {} : { commitsWait: waits }) },
  };
};

const evaluateLossy = (input: DurabilityInput): DurabilityEvaluation => {
  const { primary, reports } = input;
  const report = writablePrimaryReport(input);
  const acknowledgers = acknowledgersOf(reports);
  const summary = {
    ...(report && { inForce: report.commits, wanted: report.wanted }),
    commitsWait: false,
    acknowledging: acknowledgers.count,
  };
  const hasFallen = report?.wanted === 'semi-sync' && report.commits === 'async' && !awaitsSemiSync(input);
  const fallen = 'semi-sync has fallen back to async';
  const why = hasFallen ? fallen : report?.commits === 'async' ? 'durability: async' : 'it is not lossless';
  const loss =
    report?.commits === 'semi-sync'
      ? 'commits could be lost (durability: semi-sync falls back to async after 10 s without a replica)'
      : `its last commits could be lost (${why})`;
  const problem: Finding = {
    ...problemOf(
      primary.host,
      'degraded',
      fallen,
      'agent status --watch # it ends when a replica has caught up',
    ),
    after: afterReplicas(acknowledgers),
  };
  return {
    summary,
    losses: [loss],
    problems: hasFallen && primary.serves ? [problem] : [],
  };
};

export const evaluateClusterDurability = (input: DurabilityInput): DurabilityEvaluation => {
  const { lossless } = input.reports.top;
  return lossless === undefined ? evaluateLossy(input) : evaluateLossless(input, lossless.acks);
};
