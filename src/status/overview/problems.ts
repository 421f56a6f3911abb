/** The problems that any host can have, in its agent, its stages, its checks. Pure. */

import type { OverviewMember, Problem } from '../../model/overview.ts';
import type { FailingCheck, HealthSummary, PeerStatus, Reasons } from '../../model/peer.ts';
import { docPage, noAction, reloadAgent, runCycle } from '../../model/remedies.ts';
import { staleAfterMs } from '../../model/report.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
import { type Finding, on, type ProblemKind } from './causes.ts';
import { lacksCopyTool } from './copy-tool.ts';
import { type Host, type OverviewInput, onHost, problemOf, reasonsAt } from './input.ts';
import { pulsarRemedy } from './pulsar/remedies.ts';
import { cycleAgain, goesOn, remedyOfCheck, remedyOfFailedStage } from './remedies.ts';
import { awaitedBy } from './waits.ts';

/** A problem, and the few words for the host's row. */
export interface HostProblem extends Finding {
  readonly note: string;
  /** It is a stage's wait. */
  readonly waits?: true;
}

const hostProblem = (
  host: Host,
  severity: Problem['severity'],
  note: string,
  why: string | undefined,
  remedy: string,
): HostProblem => ({
  ...problemOf(host, severity, why === undefined ? note : `${note}: ${why}`, remedy),
  note,
});

const linked = (
  { member }: Host,
  found: HostProblem,
  is: readonly ProblemKind[],
  after: readonly ProblemKind[] = [],
): HostProblem => ({ ...found, is: on([member.id], ...is), after: on([member.id], ...after) });

/** Longer than a reboot or a pause of the network takes, ms. */
const lastingMs = 120_000;

/** The problem of an unreachable host. The cloud's state of the instance explains it better than a network error. */
const unreachableProblem = (host: Host): HostProblem => {
  const { lifecycle, machine, because } = host.member;
  if (machine !== undefined || lifecycle === 'gone' || lifecycle === 'leaving')
    return hostProblem(
      host,
      'degraded',
      `it is ${machine ?? lifecycle}`,
      because,
      machine === 'stopped'
        ? `a group terminates it with its data, unless told not to: see Stopping an instance in ${docPage('failover')}`
        : 'wait until the group has replaced it',
    );
  if (lifecycle === 'joining')
    return hostProblem(host, 'degraded', 'it is launching', because, 'wait until its agent has started');
  const { id } = host.member;
  const reboot = /^i-[0-9a-f]+$/.test(id)
    ? `aws ec2 reboot-instances --instance-ids ${id}`
    : 'reboot that host';
  const ofHost =
    (host.unreachableMs ?? 0) >= lastingMs
      ? `${reboot} # its host does not answer either; if that runs, repair the network instead`
      : 'agent status --watch # its host may only be busy or rebooting';
  const remedy = host.isUnreachable ? ofHost : onHost('systemctl start --no-block hostkeel', host);
  return hostProblem(host, 'fail', 'its agent does not answer', host.whyUnreachable, remedy);
};

/** Whether the agent answers, but has not finished a pass for longer than a failover takes. */
export const isStuck = ({ ageMs = 0 }: PeerStatus): boolean => ageMs > staleAfterMs;

const restoreUnits = 'systemctl daemon-reload # after you have undone changes to hostkeel and hostkeel-close';

export const ofAgent = (
  host: Host,
  about: HealthSummary | undefined,
  reasons: Reasons | undefined,
): readonly HostProblem[] => {
  const found: HostProblem[] = [];
  const cause = (kind: ProblemKind, one: HostProblem, after: readonly ProblemKind[] = []) =>
    found.push(linked(host, one, [kind], after));
  const there = (command: string): string => onHost(command, host);
  if (about?.failing === true) {
    const remedy = there(
      reasons?.failure === undefined ? 'journalctl -u hostkeel -n 20 # the reason was not sent' : cycleAgain,
    );
    cause('agent', hostProblem(host, 'fail', 'its agent cannot complete a cycle', reasons?.failure, remedy), [
      'disk',
    ]);
  } else if (host.status !== undefined && about?.checkedMs !== undefined && isStuck(host.status)) {
    const remedy =
      (host.status.ageMs ?? 0) < lastingMs
        ? 'agent status --watch # a step may take this long, as when a server restarts'
        : there('systemctl restart --no-block hostkeel # if it lasts');
    cause('agent', hostProblem(host, 'degraded', 'its agent is busy or hangs', undefined, remedy));
  }
  if (about?.unfenced === true) {
    // The check of the units ends its sentence with the remedy.
    const [why, remedy = restoreUnits] = reasons?.unfenced?.split(/(?<=exits|hangs): /) ?? [];
    cause('unfenced', hostProblem(host, 'fail', 'it cannot be the primary', why, there(remedy)));
  }
  if (host.status?.paused === true)
    cause('paused', hostProblem(host, 'degraded', 'its agent is paused', undefined, there('agent resume')));
  if (about?.refused === true)
    found.push(
      hostProblem(
        host,
        'degraded',
        'its new configuration is refused',
        reasons?.refused,
        there(`agent config validate && ${reloadAgent} # after you have corrected it`),
      ),
    );
  if (about !== undefined && about.checkedMs === undefined && about.failing !== true)
    found.push(hostProblem(host, 'degraded', 'its agent is starting', undefined, noAction));
  if (about === undefined && host.status?.governor?.well !== true)
    found.push(hostProblem(host, 'degraded', 'its agent has work left', undefined, there(runCycle)));
  return found;
};

const ofStages = (
  host: Host,
  { stages }: HealthSummary,
  reasons: Reasons | undefined,
): readonly HostProblem[] =>
  stages
    .filter((stage) => !lacksCopyTool(host, stage))
    .map((stage) => {
      const { name, result, waitsFor } = stage;
      const detail = reasons?.stages.find((one) => one.name === name);
      const command = result === 'failed' ? remedyOfFailedStage(name, detail?.remedy) : detail?.remedy;
      const remedy = command === undefined ? goesOn : onHost(command, host);
      // A service's stages are called `service` and `service/part`.
      const [service = name, part = ''] = name.split('/');
      const source = { service, stage: name };
      if (result === 'failed') {
        const failed = hostProblem(host, 'fail', `${name} failed`, detail?.reason, remedy);
        const errant: readonly ProblemKind[] = ['role', 'errant'].includes(part) ? [`errant ${service}`] : [];
        return linked(host, { ...failed, source }, [`stage ${name}`], [...errant, 'disk']);
      }
      const note = waitsFor ? `waits for ${waitsFor}` : `${name} waits`;
      const because = `${name} ${detail?.reason ?? (waitsFor ? note : 'waits')}`;
      const waiting = { ...problemOf(host, 'degraded', because, remedy), note, source, waits: true } as const;
      const after = [...on([host.member.id], `down ${service}`, `role ${service}`), ...awaitedBy(stage)];
      return { ...waiting, is: [], after: detail?.remedy ? [] : after };
    });

export const nameOfCheck = ({ service, check }: Pick<FailingCheck, 'service' | 'check'>): string =>
  `${service}/${check}`;

/** The check `process` has a remedy of its own only when it knows why the server has crashed. */
export const crashOf = (service: string, reasons: Reasons | undefined) =>
  reasons?.verdicts.find((one) => one.service === service && one.check === 'process' && one.remedy);

/** A newer poll may have found what the last cycle did not. A crashing process is now down, now starting. */
const verdictOf = (check: FailingCheck, reasons: Reasons | undefined) =>
  reasons?.verdicts.find((one) => nameOfCheck(one) === nameOfCheck(check) && one.outcome === check.outcome) ??
  (check.check === 'process' ? crashOf(check.service, reasons) : undefined);

export const detailOf = (check: FailingCheck, reasons: Reasons | undefined): string | undefined => {
  const verdict = verdictOf(check, reasons);
  return verdict && `${verdict.found} (${verdict.because})`;
};

type Known = Pick<OverviewInput, 'details' | 'profiles'>;

const remedyOf = (check: FailingCheck, host: Host, { details, profiles }: Known): string => {
  const verdict = verdictOf(check, reasonsAt(host, details));
  const remedy =
    verdict?.remedy ?? pulsarRemedy(profiles[check.service], check) ?? remedyOfCheck(check, verdict);
  // It works on this host too.
  if (remedy.startsWith('agent orchestrator')) return remedy;
  // A replica's accounts are corrected on the primary, which that remedy says itself.
  return remedy === noAction || (verdict?.remedy && check.check === 'read-only')
    ? remedy
    : onHost(remedy, host);
};

/** A database server's warnings. */
const warnings: ReadonlyMap<string, string> = new Map([
  ['tables', 'it has tables that replication cannot keep equal'],
  ['events', 'it has scheduled events that do not run'],
  ['read-only', 'some accounts can write on it although it is read-only'],
]);

/** A described service may call its checks anything. */
const warningOf = ({ services }: Host, { service, check, outcome }: FailingCheck): string | undefined =>
  outcome === 'degraded' && serverReport.anyAge({ services }, service).server !== undefined
    ? warnings.get(check)
    : undefined;

const noteOfCheck = (check: FailingCheck): string =>
  check.check === 'disk'
    ? 'its disk is short of space'
    : `check ${nameOfCheck(check)} ${check.outcome === 'fail' ? 'fails' : 'is degraded'}`;

/** Orchestrator's `topology` is about the servers that it watches, not about its own host. */
const isClusterWide = ({ level, check, parts }: FailingCheck): boolean =>
  level === 'quorum' || parts !== undefined || check === 'topology';

/** The checks that fail or are degraded. An unknown result is not a problem. */
const wrongChecks = (
  { status }: Host,
  covered: readonly string[],
): readonly (FailingCheck & { readonly outcome: 'fail' | 'degraded' })[] =>
  (status?.about?.checks ?? []).flatMap((check) =>
    (check.outcome === 'fail' || check.outcome === 'degraded') && !covered.includes(nameOfCheck(check))
      ? [{ ...check, outcome: check.outcome }]
      : [],
  );

/** A timeout alone proves no failure. */
const severityOf = ({ outcome, delay }: FailingCheck): Problem['severity'] =>
  outcome === 'fail' && delay !== 'late' ? 'fail' : 'degraded';

/** What a check stands for, and what would explain it. */
const problemKindsOf = (
  check: FailingCheck,
): readonly [is: readonly ProblemKind[], after: readonly ProblemKind[]] => {
  const { service, level, outcome } = check;
  if (check.check === 'disk') return [outcome === 'fail' ? ['disk'] : [], []];
  if (check.check === 'process')
    return [
      ['process', `down ${service}`],
      ['paused', 'disk', `stage ${service}`],
    ];
  if (check.check === 'read-only' && outcome === 'fail') return [[], [`role ${service}`]];
  const after: readonly ProblemKind[] = level === 'self' ? [] : [`down ${service}`];
  if (check.check === 'connections') return [['crowd'], after];
  return [[], check.check === 'login' ? [`down ${service}`, 'full'] : after];
};

/** Cluster-wide checks that a host's absence explains. */
const clusterProblemKindsOf = ({ service, check }: FailingCheck): readonly ProblemKind[] => {
  if (check === 'topology') return ['silent', 'absent'];
  return ['quorum', 'leader'].includes(check) ? ['silent', `down ${service}`] : [];
};

/** All problems of one host. `covered`: checks that are reported elsewhere. */
export const hostProblemsOf = (
  host: Host,
  known: Known,
  covered: readonly string[],
): readonly HostProblem[] => {
  if (host.status === undefined) return [linked(host, unreachableProblem(host), ['silent'])];
  const { about } = host.status;
  const reasons = reasonsAt(host, known.details);
  const checks = wrongChecks(host, covered)
    .filter((check) => !isClusterWide(check))
    .map((check) => {
      const warning = warningOf(host, check);
      const found = hostProblem(
        host,
        severityOf(check),
        warning ?? noteOfCheck(check),
        detailOf(check, reasons),
        remedyOf(check, host, known),
      );
      return linked(host, { ...found, source: { service: check.service, check } }, ...problemKindsOf(check));
    });
  return [
    ...ofAgent(host, about, reasons),
    ...checks,
    ...(about === undefined ? [] : ofStages(host, about, reasons)),
  ];
};

/** The problems from cluster-wide checks. Every host runs them, so each is reported once, preferably from this host. */
export const quorumProblems = (hosts: readonly Host[], known: Known): readonly Finding[] => {
  const found = new Map<string, Finding>();
  const all = hosts.map(({ member }) => member.id);
  for (const host of hosts.toSorted((a, b) => Number(b.self) - Number(a.self)))
    for (const check of wrongChecks(host, []).filter(isClusterWide)) {
      const detail = detailOf(check, reasonsAt(host, known.details));
      const where = host.self && detail !== undefined ? '' : ` on ${host.name}`;
      if (!found.has(nameOfCheck(check)))
        found.set(nameOfCheck(check), {
          severity: severityOf(check),
          source: { service: check.service, check },
          because: `${noteOfCheck(check)}${where}${detail === undefined ? '' : `: ${detail}`}`,
          remedy: remedyOf(check, host, known),
          after: check.check === 'recoveries' ? ['cluster pause'] : on(all, ...clusterProblemKindsOf(check)),
        });
    }
  return [...found.values()];
};

/** The default for a host's STATE column. */
export const stateOf = ({ status, member }: Host, health: OverviewMember['health']): string => {
  if (status === undefined)
    return member.machine ?? (member.lifecycle === 'joining' ? 'launching' : 'no answer');
  if (status.about !== undefined && status.about.checkedMs === undefined) return 'starting';
  if (health === 'pass' && serviceReport.ofEach(status.services).some(({ drained }) => drained))
    return 'drained';
  return { pass: 'running', degraded: 'degraded', fail: 'failing', unknown: 'unknown' }[health];
};
