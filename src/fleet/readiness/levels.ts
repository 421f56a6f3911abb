/** Evaluates a host's readiness: the level that it has reached, and what it lacks for the requested level. Pure. */
import { isCheck } from '../../cluster/reports/pulsar-checks.ts';
import { exitCodes } from '../../model/errors.ts';
import type { Host } from '../hosts.ts';
import { brief } from '../text.ts';
import { type Answer, type Answers, componentsOf, type Probe, unitsOf } from './probe.ts';
import { checksIn, complaintIn, statusIn, unappliedIn } from './reports.ts';
import { checksOf, modeIn, titleOf } from './servers.ts';

/** Each includes those before it. */
export const levels = ['running', 'online', 'active', 'healthy', 'converged'] as const;
export type Level = (typeof levels)[number];

export interface Lack {
  readonly level: Level;
  readonly what: string;
  /** Waiting will not fix it. */
  readonly isFinal?: boolean;
  /** `service/check`, if that check is only degraded. */
  readonly degraded?: string;
}

export interface HostReadiness {
  readonly host: Host;
  /** Its tag `component`, and the services that its agent checks. */
  readonly components: readonly string[];
  /** For all levels that were probed, lowest first. */
  readonly lacks: readonly Lack[];
  readonly role?: string;
  /** `leader`: of raft or ZooKeeper. `primary`: of the database. */
  readonly rank?: 'leader' | 'primary';
  readonly hasReplicas?: boolean;
  /** Its agent runs a member of a quorum or of a replicated store, whatever the service is called. */
  readonly isReplicated?: boolean;
  /** It has no agent, and a ZooKeeper that belongs to no ensemble. */
  readonly isStandalone?: boolean;
  /** Who paused it or its cluster, and why. */
  readonly pause?: string;
  /** How its configuration on disk differs from the one in force. */
  readonly unapplied?: string;
}

export const lacksAt = ({ lacks }: HostReadiness, level: Level): readonly Lack[] =>
  lacks.filter((lack) => levels.indexOf(lack.level) <= levels.indexOf(level));

/** `accepted`: checks that may be degraded. */
export const despite = (accepted: readonly string[], readiness: HostReadiness): HostReadiness => ({
  ...readiness,
  lacks: readiness.lacks.filter(({ degraded = '' }) => !accepted.includes(degraded)),
});

/** The highest level that it has of those up to `level`. */
export const reached = (readiness: HostReadiness, level: Level): Level | undefined => {
  const [first] = lacksAt(readiness, level);
  return first === undefined ? level : levels[levels.indexOf(first.level) - 1];
};

const checkLacks = (command: string, answer: Answer | undefined, without: Level): readonly Lack[] => {
  const verdicts = checksIn(answer)?.verdicts;
  if (verdicts === undefined)
    return [
      { level: without, what: complaintIn(command, answer), isFinal: answer?.code === exitCodes.config.code },
    ];
  return verdicts
    .filter(({ outcome }) => outcome !== 'pass')
    .map(({ service, check, level, outcome, because }) => ({
      level: level === 'process' ? 'active' : 'healthy',
      what: brief(`${outcome} ${service}/${check}: ${because}`),
      ...(outcome === 'degraded' && level !== 'process' && { degraded: `${service}/${check}` }),
    }));
};

const statusLacks = (answer: Answer | undefined): readonly Lack[] => {
  const status = statusIn(answer);
  if (status === undefined) return [{ level: 'active', what: complaintIn('agent status', answer) }];
  const lack = (what: string): Lack => ({ level: 'converged', what: brief(what) });
  const stuck = status.stages.filter(
    ({ required, result, exit }) => required && result === 'failed' && ['config', 'refused'].includes(exit),
  );
  const unapplied = unappliedIn(status);
  // The files that are not applied yet may fix the stage.
  const isFinal = unapplied === undefined;
  return [
    ...(unapplied === undefined ? [] : [{ level: 'converged', what: unapplied } as const]),
    ...stuck.map(({ name, reason }) => ({ ...lack(`stage ${name} failed: ${reason}`), isFinal })),
    ...(status.converged || stuck.length > 0 || unapplied !== undefined ? [] : [lack(status.sentence)]),
    ...status.pending
      .filter(({ window }) => window === undefined)
      .map(({ subject }) => lack(`pending: ${subject}`)),
    ...(status.refusedConfiguration === undefined
      ? []
      : [lack(`refused configuration: ${status.refusedConfiguration}`)]),
  ];
};

const withAgent = (host: Host, answers: Answers): HostReadiness => {
  const unit = answers.get('agent')?.stdout.trim();
  const verdicts = checksIn(answers.get('check'))?.verdicts;
  const status = statusIn(answers.get('status'));
  const cluster = answers.get('cluster');
  const members = status?.cluster?.members ?? [];
  const self = members.find((member) => member.self);
  const roles = self?.parts.map(({ role }) => role) ?? [];
  const rank = self?.primary ? 'primary' : roles.some((role) => role.endsWith(' leader')) && 'leader';
  const pause = status?.paused ?? status?.clusterPause;
  const unapplied = unappliedIn(status);
  const lacks: readonly Lack[] = [
    // The unit is `activating` until the first convergence, while services may be healthy already.
    ...(unit === 'active' || unit === 'activating' || unit === 'reloading'
      ? []
      : [{ level: 'active', what: brief(`hostkeel.service is ${unit}`) } as const]),
    ...checkLacks('agent check', answers.get('check'), 'active'),
    // A host without a cluster refuses the question.
    ...(cluster === undefined || cluster.code === exitCodes.refused.code
      ? []
      : checkLacks('agent check --cluster', cluster, 'healthy')),
    ...(verdicts?.length === 0 && !status?.converged && unapplied === undefined
      ? [{ level: 'active', what: 'its agent has no check yet' } as const]
      : []),
    ...statusLacks(answers.get('status')),
  ];
  return {
    host,
    components: [...new Set([...componentsOf(host), ...(verdicts ?? []).map(({ service }) => service)])],
    lacks: [...new Map(lacks.map((lack) => [lack.what, lack])).values()],
    role: brief(roles.join(', ')),
    ...(rank && { rank }),
    hasReplicas: members.some(({ follows }) => follows !== undefined && follows === self?.instance),
    // A service that neither votes nor replicates has its name as its role. So has a bookie, which its check tells apart.
    isReplicated:
      (self?.parts ?? []).some(({ service, role }) => role !== service) ||
      (verdicts ?? []).some((one) => isCheck(one, 'bookies')),
    ...(unapplied && { unapplied }),
    ...(pause && { pause: brief(`paused by ${pause.by}: ${pause.reason}`) }),
  };
};

const componentLacks = (name: string, answers: Answers): readonly Lack[] => {
  const [state = 'unknown', ...units] = (answers.get(`unit ${name}`)?.stdout ?? '').trim().split(' ');
  if (state === 'absent')
    return [
      {
        level: 'active',
        what: brief(`it has no unit ${units.join(' or ')}; --unit ${name}=UNIT names another`),
      },
    ];
  if (state !== 'active')
    return [
      { level: 'active', what: brief(`unit ${units.join()} is ${state}`), isFinal: state === 'failed' },
    ];
  return checksOf(name).flatMap((check) => {
    const answer = answers.get(titleOf(check));
    const fault = answer === undefined ? 'it was not asked' : check.fault(answer.stdout);
    return fault === undefined ? [] : [{ level: 'healthy', what: `fail ${titleOf(check)}: ${fault}` }];
  });
};

const withoutAgent = (host: Host, answers: Answers, units: Probe['units']): HostReadiness => {
  const components = componentsOf(host);
  const lacksOf = (name: string): readonly Lack[] => {
    if (unitsOf(name, units).length > 0) return componentLacks(name, answers);
    const what = brief(`nothing is known of component ${name}; --unit ${name}=UNIT names its unit`);
    return name === 'client' ? [] : [{ level: 'active', what }];
  };
  const unknown: Lack = {
    level: 'active',
    what: 'it has no configured agent, and no tag component that says what it runs',
  };
  const mode = modeIn(answers.get('zookeeper/serving')?.stdout ?? '');
  const lacks = components.length === 0 ? [unknown] : components.flatMap(lacksOf);
  return {
    host,
    components,
    lacks,
    role: brief(components.join(', ')),
    isStandalone: mode === 'standalone',
    ...(mode === 'leader' && { rank: 'leader' }),
  };
};

export const hostReadinessOf = (host: Host, answers: Answers, units: Probe['units']): HostReadiness => {
  const readiness = answers.has('agent') ? withAgent(host, answers) : withoutAgent(host, answers, units);
  return {
    ...readiness,
    lacks: readiness.lacks.toSorted((a, b) => levels.indexOf(a.level) - levels.indexOf(b.level)),
  };
};

/** The readiness of a host that was not probed, or did not answer. */
export const unasked = (host: Host, ...lacks: readonly Lack[]): HostReadiness => ({
  host,
  components: componentsOf(host),
  lacks,
});
