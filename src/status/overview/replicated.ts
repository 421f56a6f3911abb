/** A cluster with one primary: who writes, who streams, and what its loss would cost. Pure. */

import { lastKnown } from '../../model/reading.ts';
import { docPage, noAction } from '../../model/remedies.ts';
import { bansOf } from '../../operations/drill/blocks.ts';
import { statusesOf } from '../../operations/switchover/snapshot.ts';
import { quorumOf } from '../../protocol/record/digest.ts';
import { activationOf, highestClaim } from '../../protocol/record/epochs.ts';
import { clusterPause } from '../../protocol/record/pause.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import { catchingUpText, evaluateBacklog } from './backlog.ts';
import { on } from './causes.ts';
import { changeOverRemarks } from './change-over.ts';
import { evaluateComparisons } from './comparison.ts';
import { copyToolRemarks } from './copy-tool.ts';
import { stalledDisks, withDiskWork, withHangingCommits } from './disks.ts';
import { type DurabilityEvaluation, evaluateClusterDurability } from './durability.ts';
import { remarksOf } from './durability-remarks.ts';
import { equipmentProblems, settingWarnings } from './equipment.ts';
import type { ClusterEvaluation, Host, OverviewInput } from './input.ts';
import { isStillRenewed, replacingText, silenceText } from './lost-primary.ts';
import { pendingSwitchoverText } from './pending-switchover.ts';
import { evaluatePremises, type PremisesEvaluation } from './premises.ts';
import { asReader } from './readers.ts';
import { recentLosses } from './recent-losses.ts';
import { coveredChecks, primaryOf, replicaOf, type Server } from './servers.ts';
import { followingText, sourceOf, sourceRemarks, standbyOf } from './source.ts';
import { type Survival, survivalOf, survivalProblems, survivalText } from './survival.ts';
import { takeoverRemarks } from './takeovers.ts';
import { upgradeRemarks } from './upgrade-remarks.ts';
import { voterRisks } from './zones.ts';

const streamText = (replicas: readonly Server[]): string => {
  if (replicas.length === 0) return '';
  const count = replicas.filter(({ serves }) => serves).length;
  return `, ${count} of ${replicas.length} ${replicas.length === 1 ? 'replica streams' : 'replicas stream'}`;
};

type ClusterSummary = Pick<
  ClusterEvaluation,
  'serves' | 'sentence' | 'survives' | 'failsOver' | 'problems' | 'moving'
>;

/** A host that reaches no majority may itself be the one that is cut off. */
const withoutWrites = (
  input: OverviewInput,
  primary: Server,
  servers: readonly Server[],
  voters: number,
): ClusterSummary => {
  const { name, status } = primary.host;
  if (status?.serving?.silent === 'slow')
    return {
      serves: undefined,
      sentence: `The primary ${name} did not answer within half a second: it is very busy, or hangs.`,
      problems: [],
    };
  const reachable = servers.filter(({ host }) => host.status !== undefined).length;
  if (status === undefined && reachable < quorumOf(voters)) {
    const sentence = `This host reaches only ${reachable} of ${voters} agents (no quorum), and not the primary ${name}: it cannot determine whether any server takes writes.`;
    return { serves: undefined, sentence, problems: [] };
  }
  if (status === undefined && isStillRenewed(input)) {
    const sentence = `The agent of the primary ${name} does not answer, but its lease is still being renewed, so its server may well take writes.`;
    return { serves: undefined, sentence, problems: [] };
  }
  const why =
    status === undefined ? silenceText(input, primary.host) : `the primary ${name} is ${primary.row.state}`;
  const others = servers.filter((one) => one !== primary && !one.row.readReplica).map(({ host }) => host);
  const next =
    reachable < quorumOf(voters)
      ? ` This host reaches only ${reachable} of ${voters} agents. If the others run, they may have another primary: ask one of them.`
      : replacingText(input, others);
  return {
    serves: false,
    survives: false,
    sentence: `No server is known to take writes: ${why}.${next}`,
    problems: [],
  };
};

/** An operator's order that keeps a primary without writes from being replaced. A pause is reported separately. */
const banProblems = ({ facts }: OverviewInput, { host }: Server): ClusterSummary['problems'] =>
  clusterPause(facts.roles, facts.at) === undefined
    ? bansOf(facts.election, { address: host.member.address ?? host.member.id }).map((ban) => ({
        ...ban,
        severity: 'fail',
      }))
    : [];

/** The summary during a failover or switchover; undefined at other times. */
const moving = (
  input: OverviewInput,
  hosts: readonly Host[],
  primary: Server | undefined,
): ClusterSummary | undefined => {
  const record = lastKnown(input.facts.roles)?.value;
  const top = record && highestClaim(record);
  const serves = primary?.serves === true;
  const summary = (because: string, sentence: string): ClusterSummary => ({
    serves,
    survives: false,
    moving: true,
    sentence,
    problems: [
      {
        severity: serves ? 'degraded' : 'fail',
        because,
        remedy: 'agent status --watch # the agents finish it by themselves',
      },
    ],
  });
  const to = hosts.find(({ member }) => hosts.some(({ status }) => status?.about?.switchesTo === member.id));
  if (to !== undefined && to !== primary?.host)
    return summary(
      'a switchover is under way',
      `The writes are moving from ${primary?.host.name} to ${to.name}, and pause for a few seconds.`,
    );
  if (record === undefined || top === undefined) return undefined;
  const newest = Math.max(...hosts.map(({ status }) => status?.acknowledged ?? 0));
  if (newest > top.epoch)
    return summary(
      `epoch ${newest} is claimed, which this host has not read yet`,
      'The writes are moving to another host.',
    );
  return activationOf(record, top.epoch) === undefined
    ? summary(
        `epoch ${top.epoch} is not active yet`,
        `${primary?.host.name ?? top.holder.instance} is becoming the primary.`,
      )
    : undefined;
};

const withoutPrimary = ({ facts }: OverviewInput, holder: string | undefined): ClusterSummary => {
  if (lastKnown(facts.roles) === undefined)
    return {
      serves: undefined,
      sentence: 'The primary is unknown: the role record has not been read yet.',
      problems: [],
    };
  const sentence =
    holder === undefined
      ? 'There is no primary yet: the cluster is forming.'
      : `No server takes writes: the primary ${holder} has left the group, and has no successor yet.`;
  const problems =
    holder === undefined
      ? []
      : [
          {
            severity: 'fail',
            because: 'there is no primary',
            remedy:
              'agent promote --writer-gone --yes # on a replica, unless a failover ends this within a minute',
          } as const,
        ];
  return { serves: false, survives: false, sentence, problems };
};

/** The summary once so many voters have left the group that the others are no majority. */
const lostMajority = (
  { facts }: OverviewInput,
  hosts: readonly Host[],
  voters: readonly string[],
): ClusterSummary | undefined => {
  if (facts.members.kind !== 'known' || voters.length === 0) return undefined;
  const { members } = facts.members.value;
  const remaining = voters.filter(
    (voter) =>
      members.some(({ id, lifecycle }) => id === voter && lifecycle !== 'gone') ||
      hosts.some(({ member, status }) => member.id === voter && status !== undefined),
  );
  if (remaining.length >= quorumOf(voters.length)) return undefined;
  const because = `${voters.length - remaining.length} of ${voters.length} voters have left the group`;
  return {
    serves: false,
    survives: false,
    sentence: `No server is known to take writes, and none can be promoted: ${because}.`,
    problems: [
      {
        severity: 'fail',
        because: `the majority is lost: ${because}`,
        remedy: `see When the majority is lost in ${docPage('failover')}`,
      },
    ],
  };
};

/** The summary of a cluster whose primary is writable. */
const withWrites = (
  { host, host: { name } }: Server,
  replicas: readonly Server[],
  survival: Survival,
  service: string,
  { summary, waiting, losses, problems }: DurabilityEvaluation,
  premises: PremisesEvaluation,
): ClusterSummary => {
  const all = [...problems, ...survivalProblems(survival, service)];
  const survives = survival.survives === undefined ? {} : { survives: survival.survives };
  if (summary.commitsWait === true)
    return {
      serves: false,
      survives: false,
      sentence: `Commits wait on ${name}: ${waiting}.`,
      problems: all,
    };
  const writes =
    waiting === undefined ? 'takes the writes' : `is writable, but commits may wait (${waiting})`;
  const source = sourceOf(host, service);
  const opening = `${name} ${source ? followingText(source) : writes}${streamText(replicas)}, and the loss of ${name}`;
  if (survival.survives === true && premises.withdrawn !== undefined) {
    const sentence = `${opening} could LOSE acknowledged commits: ${premises.withdrawn}.`;
    return { serves: true, sentence, survives: false, failsOver: true, problems: all };
  }
  const sentence = `${opening} ${survivalText(survival, [...losses, ...premises.losses])}.`;
  return { serves: true, sentence, ...survives, problems: all };
};

/** A primary, while its first replica is being filled. */
const awaitingReplica = ({ host }: Server, replicas: readonly Server[], service: string): ClusterSummary => ({
  serves: false,
  survives: false,
  sentence: `Commits wait: the primary ${host.name} stays read-only until a replica has the data and acknowledges.`,
  problems: [
    {
      severity: 'fail',
      instance: host.member.id,
      because: `${host.name}: it stays read-only until a replica acknowledges`,
      remedy: noAction,
      is: on([host.member.id], `role ${service}`),
      after: on(
        replicas.map((replica) => replica.host.member.id),
        'absent',
      ),
    },
  ],
});

export const evaluateReplicated = (
  input: OverviewInput,
  hosts: readonly Host[],
  service: string,
): ClusterEvaluation => {
  const record = lastKnown(input.facts.roles)?.value;
  const top = record && highestClaim(record);
  const voting = (record && newestVoters(record))?.members.map(({ instance }) => instance) ?? [];
  const holder = hosts.find(({ member }) => member.id === top?.holder.instance);
  const primary = holder && primaryOf(holder, service, input);
  const replicas = hosts
    .filter((host) => host !== holder && (service in host.services || voting.includes(host.member.id)))
    .map((host) => replicaOf(host, service, holder, hosts, input))
    .map((one) =>
      voting.includes(one.host.member.id) ? one : asReader(one, service, holder?.member.address),
    );
  const servers = [...(primary === undefined ? [] : [primary]), ...replicas];
  const voters = replicas.filter(({ host }) => voting.includes(host.member.id));
  const reports = record &&
    top && { record, top, service, statuses: statusesOf(input), now: input.facts.at.wall };
  const { settings } = input.failover;
  const seen = reports && primary && { reports, settings, primary, replicas: voters };
  const durability = seen && evaluateClusterDurability(seen);
  const premises = seen && evaluatePremises({ ...reports, primary, replicas: voters });
  const steady = (): ClusterSummary => {
    if (primary === undefined || durability === undefined || premises === undefined)
      return withoutPrimary(input, top?.holder.instance);
    if (!primary.serves)
      return {
        ...withoutWrites(input, primary, servers, voting.length),
        problems: banProblems(input, primary),
      };
    return withWrites(
      primary,
      replicas,
      survivalOf(input, voters, voting.length),
      service,
      durability,
      premises,
    );
  };
  const awaiting = primary && durability?.awaitsReplica && awaitingReplica(primary, voters, service);
  const lost = primary?.serves ? undefined : lostMajority(input, hosts, voting);
  const whole: ClusterSummary =
    lost ?? awaiting ?? moving(input, hosts, primary) ?? withHangingCommits(steady(), holder, service);
  // While the writes move, servers stop and change their source as they should.
  const reported = whole.moving ? [] : awaiting ? replicas : servers;
  const catchingUp = holder && whole.serves !== true ? catchingUpText(hosts, holder, service) : '';
  const pace =
    holder && whole.serves
      ? evaluateBacklog(input, holder, service, whole.failsOver ?? whole.survives)
      : undefined;
  const placed = hosts.filter(({ member }) => voting.includes(member.id));
  const compared = evaluateComparisons(input, hosts, holder, service);
  return {
    ...whole,
    zoneRisks:
      holder && placed.length === voting.length ? voterRisks(placed, holder, top?.lossless?.acks) : undefined,
    sentence: `${whole.sentence}${catchingUp}${pace?.text ?? ''}${whole.moving ? '' : pendingSwitchoverText(hosts)}`,
    ...(pace?.backlog && { backlog: pace.backlog }),
    ...(top && { epoch: top.epoch }),
    standby: standbyOf(
      holder,
      servers.map(({ host }) => host),
      service,
    ),
    ...(durability && { durability: durability.summary }),
    remarks: [
      ...(seen ? remarksOf(seen) : []),
      ...upgradeRemarks(input, service),
      ...changeOverRemarks(input, hosts, service),
      ...(record && input.facts.arbiter && whole.serves ? takeoverRemarks(record, placed, service) : []),
      ...sourceRemarks(holder, service),
      ...copyToolRemarks(hosts, input.details),
      ...compared.remarks,
    ],
    rows: new Map(servers.map(({ host, row }) => [host.member.id, withDiskWork(row, host, service)])),
    problems: [
      ...stalledDisks(hosts, service),
      ...reported.flatMap(({ problems }) => problems),
      ...equipmentProblems(placed, service),
      ...compared.problems,
      ...whole.problems,
      ...(premises?.problems ?? []),
    ],
    ...(premises && { brokenPremises: premises.broken }),
    ...(compared.differing.length > 0 && { differing: compared.differing }),
    warnings: [
      ...(record ? recentLosses(record, hosts, input.facts.at.wall) : []),
      ...(premises?.warnings ?? []),
      ...settingWarnings(placed, service),
      ...compared.warnings,
    ],
    covers: coveredChecks.map((check) => `${service}/${check}`),
  };
};
