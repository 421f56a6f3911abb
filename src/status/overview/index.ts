/** Builds the overview of the cluster from the status that its agents publish. Pure. */

import { type HostNames, withNames } from '../../cluster/members/names.ts';
import { counted } from '../../lib/style.ts';
import { keysWithOther } from '../../model/key-names.ts';
import { replaceWeakKeys, weakness } from '../../model/key-strength.ts';
import { noticeText } from '../../model/notice.ts';
import type { Overview, OverviewMember, Problem, Warning } from '../../model/overview.ts';
import { lastKnown } from '../../model/reading.ts';
import { docPage, restoreAccess } from '../../model/remedies.ts';
import type { Outcome } from '../../model/verdict.ts';
import { clusterPause } from '../../protocol/record/pause.ts';
import { evaluateAlone } from './alone.ts';
import { type Cause, type Finding, withCauses } from './causes.ts';
import { withClone } from './clone.ts';
import { evaluateConfiguration } from './configuration.ts';
import { forecastsOn } from './forecasts.ts';
import { gateRemarks } from './gate.ts';
import { imageOf, oldImageRemarks } from './images.ts';
import {
  type ClusterEvaluation,
  type Host,
  hostsOf,
  type OverviewInput,
  partsOf,
  problemOf,
} from './input.ts';
import { leftBehind } from './leftovers.ts';
import { maintenanceOf, maintenanceRemark } from './maintenance.ts';
import { noBackupsRemarks } from './no-backups.ts';
import { type HostProblem, hostProblemsOf, quorumProblems, stateOf } from './problems.ts';
import { evaluatePulsar } from './pulsar/index.ts';
import { pulsarProfiles } from './pulsar/servers.ts';
import { cycleAgain } from './remedies.ts';
import { evaluateReplicated } from './replicated.ts';
import { withRewind } from './rewind.ts';
import { evaluateServices, type ServiceEvaluation } from './services.ts';
import { withWaits } from './waits.ts';
import { zonesOf, zoneWarnings } from './zones.ts';

/** Warns of a host whose loss is announced, or that the group retains after removing it. */
const hostWarnings = ({ member, name, status }: Host): readonly Warning[] => {
  const warning = (
    kind: Warning['kind'],
    what: string,
    section: string,
    page = docPage('failover'),
  ): Warning => ({
    kind,
    instance: member.id,
    because: `${name} ${what}`,
    remedy: `see ${section} in ${page}`,
  });
  const { notice } = status ?? {};
  const kept = 'has left the group, which keeps it until a person terminates it';
  return [
    ...(notice === undefined
      ? []
      : [
          notice.kind === 'root'
            ? warning('notice', noticeText(notice), 'If the roll stops', docPage('patching'))
            : warning('notice', noticeText(notice), 'Announced losses'),
        ]),
    ...(member.retained && member.lifecycle === 'leaving'
      ? [warning('retained', kept, 'Stopping an instance')]
      : []),
  ];
};

const volumeWarnings = ({ member, name, status }: Host): readonly Warning[] =>
  (status?.volumes ?? []).flatMap(({ path, obstacle }): readonly Warning[] =>
    obstacle === undefined
      ? []
      : [
          {
            kind: 'limits',
            instance: member.id,
            because: `${name} cannot grow the volume of ${path}: ${obstacle.because}`,
            remedy: obstacle.remedy,
          },
        ],
  );

const keyWarnings = ({ facts }: OverviewInput): readonly Warning[] => {
  const bundle = lastKnown(facts.secrets)?.value;
  const because = bundle && weakness(bundle);
  const rotations = keysWithOther(Object.keys(bundle?.credentials ?? {})).map(
    (key): Warning => ({
      kind: 'configuration',
      because: `the rotation of "${key}" is not finished: the secret still has its old value`,
      remedy: `agent keys resume ${key} # unless it still runs; see ${docPage('keys')}`,
    }),
  );
  return because === undefined
    ? rotations
    : [{ kind: 'configuration', because, remedy: replaceWeakKeys }, ...rotations];
};

const evaluateCluster = (input: OverviewInput, hosts: readonly Host[]): ClusterEvaluation => {
  const { database, profiles } = input;
  if (database !== undefined)
    return withRewind(evaluateReplicated(input, hosts, database.service), input, database.service);
  if (Object.values(profiles).some((profile) => pulsarProfiles.includes(profile)))
    return evaluatePulsar(input, hosts);
  const reachable = hosts.filter(({ status }) => status !== undefined).length;
  return {
    serves: true,
    sentence: `${reachable} of ${counted(hosts.length, 'agent')} answer.`,
    rows: new Map(),
    problems: [],
  };
};

/** Problems that belong to no single host: unreadable sources, a cluster pause, missing members. */
const environmentProblems = ({ facts }: OverviewInput, hosts: readonly Host[]): readonly Finding[] => {
  const degraded = (because: string, remedy: string, ...is: readonly Cause[]): Finding => ({
    severity: 'degraded',
    because,
    remedy,
    is,
  });
  const readings = {
    'the group': facts.members,
    'the secret': facts.secrets,
    'the role record': facts.roles,
  };
  const pause = clusterPause(facts.roles, facts.at);
  const wanted = lastKnown(facts.members)?.value.desired ?? 0;
  return [
    ...Object.entries(readings).flatMap(([what, reading]) =>
      reading.kind === 'unknown'
        ? [
            degraded(
              `this host cannot read ${what}: ${reading.because}`,
              reading.remedy ?? restoreAccess,
              ...(reading === facts.roles ? (['role store'] as const) : []),
            ),
          ]
        : [],
    ),
    ...(pause === undefined
      ? []
      : [
          degraded(
            `${pause.by} paused the cluster${pause.rewind ? '' : ` until ${pause.until}`}: ${pause.reason}`,
            'agent resume --cluster',
            'cluster pause',
          ),
        ]),
    ...(hosts.length < wanted
      ? [
          degraded(
            `the group has ${hosts.length} of the ${wanted} members that it wants`,
            'find out why launches fail: aws autoscaling describe-scaling-activities --max-items 10',
          ),
        ]
      : []),
  ];
};

const bySeverity: readonly Problem['severity'][] = ['fail', 'unknown', 'degraded'];

const worstFirst = <P extends Problem>(problems: readonly P[]): readonly P[] =>
  problems.toSorted((a, b) => bySeverity.indexOf(a.severity) - bySeverity.indexOf(b.severity));

/**
 * The problems of a host that are worth showing. A peer's wait is left out if its server is known to fail. A wait whose
 * cause is still unknown raises no alarm.
 */
const shownProblemsOf = (
  host: Host,
  input: OverviewInput,
  { covers = [], problems }: ClusterEvaluation,
): readonly HostProblem[] => {
  const fails = problems.some(({ instance, severity }) => instance === host.member.id && severity === 'fail');
  const passing = problems.flatMap(({ severity, is = [] }) => (severity === 'unknown' ? is : []));
  return hostProblemsOf(host, input, covers)
    .filter(({ waits }) => host.self || !fails || waits !== true)
    .map((one) =>
      one.waits && one.after?.some((cause) => passing.includes(cause))
        ? { ...one, severity: 'unknown' }
        : one,
    );
};

const rowOf = (
  host: Host,
  hostProblems: readonly HostProblem[],
  evaluation: ClusterEvaluation,
  names: HostNames,
): OverviewMember => {
  const { id, address, zone } = host.member;
  const own = evaluation.problems.filter(({ instance }) => instance === id);
  const health = worstFirst([...own, ...hostProblems])[0]?.severity ?? 'pass';
  const note = worstFirst(hostProblems)[0]?.note;
  return {
    instance: id,
    name: host.name,
    ...(address === undefined ? {} : { address }),
    ...(zone === undefined ? {} : { zone }),
    self: host.self,
    parts: partsOf(host),
    state: stateOf(host, health),
    health,
    ...(note === undefined ? {} : { note: withNames(note, names) }),
    ...(host.status?.notice && { notice: host.status.notice }),
    ...imageOf(host),
    ...evaluation.rows.get(id),
  };
};

const outcomeOf = ({ serves }: ClusterEvaluation, problems: readonly Problem[]): Outcome => {
  if (serves !== true) return serves === false ? 'fail' : 'unknown';
  if (problems.length === 0) return 'pass';
  return problems.every(({ severity }) => severity === 'unknown') ? 'unknown' : 'degraded';
};

/** The overview of a host without a cluster. Other hosts of its group are not queried. */
const aloneOverview = (
  input: OverviewInput,
  host: Host,
  services: readonly ServiceEvaluation[],
): Overview => {
  const { facts, own } = input;
  const { problems: left, remarks: kept = [] } = leftBehind(input.records, input.profiles);
  const remarks = [...kept, ...noBackupsRemarks(input), ...oldImageRemarks(input, [host])];
  const unread = Object.entries({ 'the group': facts.members, 'the secret': facts.secrets }).flatMap(
    ([what, reading]): readonly Problem[] =>
      reading.kind === 'unknown'
        ? [
            {
              severity: 'degraded',
              because: `${what} cannot be read: ${reading.because}`,
              remedy: reading.remedy ?? restoreAccess,
            },
          ]
        : [],
  );
  const { problems, ...evaluation } = evaluateAlone(input, host, services, [...unread, ...left]);
  const { id: instance, address } = host.member;
  const { outcome: health } = evaluation;
  const checkedMs = own.about?.checkedMs;
  const self = {
    instance,
    name: host.name,
    self: true,
    parts: partsOf(host),
    state: stateOf(host, health),
    health,
    ...imageOf(host),
  };
  return {
    cluster: own.cluster,
    alone: true,
    ...evaluation,
    at: facts.at.wall,
    ...(checkedMs === undefined ? {} : { checkedMs }),
    members: [{ ...self, ...(address === undefined ? {} : { address }) }],
    services: services.map(({ row }) => row),
    problems: worstFirst(problems),
    ...(remarks.length === 0 ? {} : { remarks }),
  };
};

const evaluate = (input: OverviewInput, hosts: readonly Host[]): Overview => {
  const services = input.here === undefined ? [] : evaluateServices({ ...input.here, ...input.details });
  const self = hosts.find((host) => host.self);
  const warned = [
    ...input.details.verdicts.flatMap(({ warning }) => warning ?? []),
    ...hosts.flatMap(volumeWarnings),
    ...hosts.flatMap((host) => forecastsOn(host, input)),
  ];
  if (input.here?.alone === true && self !== undefined)
    return { ...aloneOverview(input, self, services), ...(warned.length === 0 ? {} : { warnings: warned }) };
  const { problems: left, remarks: kept = [] } = leftBehind(input.records, input.profiles);
  const local = [...services.flatMap(({ unseen }) => unseen), ...left].flatMap(
    ({ severity, because, remedy }) =>
      self === undefined ? [] : [problemOf(self, severity, because, remedy)],
  );
  const names = Object.fromEntries(hosts.map(({ member, name }) => [member.id, name]));
  const evaluation = evaluateCluster(input, hosts);
  const seen = hosts.map((host) => ({ host, hostProblems: shownProblemsOf(host, input, evaluation) }));
  const all: readonly Finding[] = [
    ...seen.flatMap(({ hostProblems }) => hostProblems),
    ...evaluation.problems,
    ...local,
    ...quorumProblems(hosts, input),
    ...environmentProblems(input, hosts),
  ];
  const found = withWaits(all, hosts, input.details);
  const findings = worstFirst(evaluation.arrange?.(found) ?? found);
  const problems = withCauses(findings).map((problem) => ({
    ...problem,
    because: withNames(problem.because, names),
    remedy: withNames(problem.remedy, names),
  }));
  const { epoch, survives, failsOver, brokenPremises = [], moving, durability, backlog } = evaluation;
  const maintenance = maintenanceOf(input, hosts);
  const { rollout, ...configuration } = evaluateConfiguration(input, hosts);
  const remarks = [
    ...configuration.remarks,
    ...maintenance.map((restart) => withNames(maintenanceRemark(input, restart), names)),
    ...(evaluation.remarks ?? []).map((remark) => withNames(remark, names)),
    ...kept,
    ...noBackupsRemarks(input),
    ...oldImageRemarks(input, hosts),
    ...gateRemarks(hosts),
  ];
  const warnings = [
    ...zoneWarnings(evaluation.zoneRisks),
    ...hosts.flatMap(hostWarnings),
    ...keyWarnings(input),
    ...configuration.warnings,
    ...(evaluation.warnings ?? []),
    ...warned,
  ];
  const ages = hosts.flatMap(({ status }) => status?.about?.checkedMs ?? []);
  return {
    cluster: input.own.cluster,
    outcome: outcomeOf(evaluation, problems),
    sentence: withNames(evaluation.sentence, names),
    at: input.facts.at.wall,
    ...(ages.length === 0 ? {} : { checkedMs: Math.max(...ages) }),
    ...(epoch === undefined ? {} : { epoch }),
    ...(survives === undefined ? {} : { survives }),
    ...(failsOver && { failsOver }),
    ...(brokenPremises.length > 0 && { brokenPremises }),
    ...(evaluation.differing && { differing: evaluation.differing }),
    ...zonesOf(evaluation.zoneRisks, survives, problems.length === 0),
    ...(warnings.length === 0 ? {} : { warnings }),
    ...(durability && { durability }),
    ...(backlog && { backlog }),
    ...(rollout && { rollout }),
    ...evaluation.standby,
    ...(moving && { moving }),
    ...(evaluation.writerless && { writerless: true }),
    members: seen.map(({ host, hostProblems }) =>
      rowOf(host, hostProblems, { ...evaluation, problems: [...evaluation.problems, ...local] }, names),
    ),
    ...(services.length === 0 ? {} : { services: services.map(({ row }) => row) }),
    problems,
    ...(maintenance.length === 0 ? {} : { maintenance }),
    ...(remarks.length === 0 ? {} : { remarks }),
  };
};

export const overviewOf = (input: OverviewInput): Overview => {
  const hosts = hostsOf(input);
  return withClone(evaluate(input, hosts), hosts);
};

/** The overview before the first cycle has finished. `failure`: why that cycle failed. */
export const startingOverview = (
  cluster: string,
  at: number,
  failure: string | undefined,
  alone = false,
): Overview => ({
  cluster,
  ...(alone ? { alone } : {}),
  outcome: 'unknown',
  sentence: `This host's agent has not seen ${alone ? 'its services' : 'the cluster'} yet.`,
  at,
  members: [],
  problems:
    failure === undefined
      ? []
      : [{ severity: 'fail', because: `its cycle failed: ${failure}`, remedy: cycleAgain }],
});
