/** The state of each service that needs no cluster, from its unit, its stages and its checks. Pure. */

import { counted } from '../../lib/style.ts';
import type { OverviewService, Problem } from '../../model/overview.ts';
import { awaitedPerson, awaitedStage, type StageResult } from '../../model/plan.ts';
import { earlyEndHint, forgetAfterMs } from '../../model/program.ts';
import { noAction, runCycle } from '../../model/remedies.ts';
import { isStarting, type UnitState } from '../../model/units.ts';
import type { Verdict } from '../../model/verdict.ts';
import { goesOn, remedyOfCheck } from './remedies.ts';
import { roughly } from './service-table.ts';

export interface SeenService {
  readonly name: string;
  readonly profile: string;
  readonly dependsOn: readonly string[];
  /** Absent if it has none. */
  readonly unit?: string;
  /** Its unit now, not at the last cycle. Absent if that could not be read. */
  readonly state?: UnitState;
  /** The end of its journal, if it has ended by itself. */
  readonly excerpt?: string;
}

export interface ServicesInput {
  readonly services: readonly SeenService[];
  readonly stages: readonly StageResult[];
  readonly verdicts: readonly Verdict[];
  /** ms since the Unix epoch. */
  readonly now: number;
  /** The services are children of `agent up`, so there is no journal. */
  readonly foreground: boolean;
}

export interface ServiceEvaluation {
  readonly row: OverviewService;
  readonly problems: readonly Problem[];
  /** The problem that only the unit shows: no stage or check of the last cycle does. */
  readonly unseen: readonly Problem[];
}

interface ServiceCondition {
  readonly state: OverviewService['state'];
  readonly health: OverviewService['health'];
  readonly waitsFor?: string;
  readonly since?: number | undefined;
  readonly problems: readonly Problem[];
}

const unhealthy = (
  state: ServiceCondition['state'],
  severity: Problem['severity'],
  because: string,
  remedy: string,
): ServiceCondition => ({
  state,
  health: severity,
  problems: [{ severity, because, remedy }],
});

/** systemd counts a restart before the script that delays it. */
const restartsOf = ({ restarts, sub }: UnitState): number =>
  sub === 'start-pre' ? Math.max(0, restarts - 1) : restarts;

/** What is wrong with a unit that should run. Between two restarts systemd calls a unit `activating`. */
const ofUnit = (
  { name, profile, excerpt }: SeenService,
  unit: UnitState,
  { now, foreground }: ServicesInput,
): ServiceCondition | undefined => {
  const log = foreground
    ? 'read its output where agent up runs'
    : `the whole log: journalctl -u ${unit.name}`;
  const cause = excerpt === undefined || foreground ? '' : `; ${excerpt}`;
  const remedy = foreground ? log : `agent restart ${name} # after you have corrected that; ${log}`;
  const wait = foreground ? log : `${noAction}, unless it exits; ${log}`;
  const restarts = counted(restartsOf(unit), 'restart');
  // During that script the result is `success`, however the last run ended.
  const hint =
    profile === 'service' && unit.result === 'success'
      ? `; if it exits with 0: ${earlyEndHint(foreground)}`
      : '';
  if (unit.active === 'failed')
    return unhealthy('failed', 'fail', `${name} has failed (${unit.result})${cause}`, remedy);
  if (unit.active === 'activating' && (unit.restarts > 0 || !isStarting(unit)))
    return unhealthy(
      'failed',
      'fail',
      `${name} has exited and waits for its next start, after ${restarts}${cause}`,
      remedy + hint,
    );
  if (unit.active === 'activating') return unhealthy('starting', 'degraded', `${name} is starting`, wait);
  if (unit.active === 'inactive' || unit.active === 'deactivating')
    return unhealthy('stopped', 'fail', `${name} is stopped`, foreground ? log : 'agent once');
  const upMs = now - (unit.startedAt ?? 0);
  if (unit.restarts === 0 || upMs >= forgetAfterMs || unit.sub === 'exited') return undefined;
  const because = `${name} has run for only ${roughly(upMs)}, after ${restarts}; it counts as steady after ${roughly(forgetAfterMs)}${cause}`;
  return unhealthy('starting', 'degraded', because, wait);
};

const isUp = (unit: UnitState | undefined): boolean =>
  unit?.active === 'active' || unit?.active === 'reloading';

/** A service that only waits for another has no problem of its own: the other one's says it all. */
const ofWait = (
  { name, state }: SeenService,
  stage: StageResult,
  all: readonly StageResult[],
): ServiceCondition => {
  const others = all
    .filter((other) => stage.waitingFor.includes(awaitedStage(other.name)))
    .map(({ service }) => service);
  const isBehind = others.length > 0 && !others.includes(name);
  const waitsFor = [...new Set(isBehind ? others : stage.waitingFor)].join(', ');
  const staysDown = state !== undefined && !isUp(state) && stage.waitingFor.includes(awaitedPerson);
  const severity = staysDown ? 'fail' : 'degraded';
  const wait = unhealthy('waiting', severity, `${stage.name} ${stage.reason}`, stage.remedy ?? goesOn);
  const problems = isBehind ? [] : wait.problems;
  if (!isUp(state)) return { ...wait, problems, since: stage.waitingSince, ...(waitsFor && { waitsFor }) };
  const isOwn = stage.waitingFor.some((awaited) => awaited === name || awaited === state?.name);
  // A wait that began long after the start is for a service that had been up.
  const isRelapse = (stage.waitingSince ?? 0) - (state?.startedAt ?? 0) > forgetAfterMs;
  if (isOwn && isRelapse)
    return unhealthy('failed', 'fail', `${stage.name} ${stage.reason}`, `agent restart ${name}`);
  return { ...wait, problems, state: isOwn ? 'starting' : 'running' };
};

const ofChecks = (name: string, verdicts: readonly Verdict[]): ServiceCondition | undefined => {
  const problems = verdicts.flatMap((verdict): readonly Problem[] => {
    const { check, outcome, found, because } = verdict;
    if (outcome === 'pass') return [];
    const verb = { fail: 'fails', degraded: 'is degraded', unknown: 'could not be run' }[outcome];
    const text = `check ${name}/${check} ${verb}: ${found} (${because})`;
    return [{ severity: outcome, because: text, remedy: remedyOfCheck(verdict, verdict) }];
  });
  const health = (['fail', 'degraded', 'unknown'] as const).find((one) =>
    problems.some((p) => p.severity === one),
  );
  return health && { state: health === 'fail' ? 'failed' : 'running', health, problems };
};

const serviceConditionOf = (
  service: SeenService,
  input: ServicesInput,
  verdicts: readonly Verdict[],
): ServiceCondition => {
  const { name, unit, state } = service;
  const stages = input.stages.filter((stage) => stage.service === name);
  const unitProblem = state && ofUnit(service, state, input);
  const failed = stages.find(({ result }) => result === 'failed');
  if (failed !== undefined) {
    const because = `${failed.name} failed: ${failed.reason}`;
    const remedy = failed.remedy ?? `agent resume --retry ${failed.name}`;
    const runs = isUp(state) && unitProblem === undefined && ofChecks(name, verdicts)?.health !== 'fail';
    return runs
      ? unhealthy('running', 'degraded', because, remedy)
      : unhealthy('failed', 'fail', because, remedy);
  }
  if (unitProblem !== undefined && unitProblem.state !== 'stopped') return unitProblem;
  const waiting = stages.find(({ result }) => result === 'waiting');
  if (waiting !== undefined) return ofWait(service, waiting, input.stages);
  if (stages.length === 0) return { state: 'starting', health: 'degraded', problems: [] };
  const skipped = stages.find(({ result }) => result === 'skipped');
  const behind = service.dependsOn.filter((other) =>
    input.stages.some((stage) => stage.service === other && ['failed', 'skipped'].includes(stage.result)),
  );
  if (skipped !== undefined && behind.length > 0 && !isUp(state))
    return { state: 'waiting', health: 'degraded', waitsFor: behind.join(', '), problems: [] };
  if (unitProblem !== undefined && skipped !== undefined)
    return unhealthy(
      'stopped',
      'fail',
      `${name} is not started: ${skipped.reason}`,
      skipped.remedy ?? runCycle,
    );
  if (unitProblem !== undefined) return unitProblem;
  if (unit !== undefined && state === undefined)
    return unhealthy(
      'unknown',
      'unknown',
      `the state of ${unit} cannot be read`,
      'systemctl daemon-reexec # if it lasts: systemd does not answer',
    );
  const well = unit === undefined ? 'ready' : state?.sub === 'exited' ? 'finished' : 'running';
  return ofChecks(name, verdicts) ?? { state: well, health: 'pass', problems: [] };
};

const evaluateService = (service: SeenService, input: ServicesInput): ServiceEvaluation => {
  const { name, profile, state: unit } = service;
  const verdicts = input.verdicts.filter((verdict) => verdict.service === name);
  const {
    problems,
    since = isUp(unit) ? unit?.startedAt : undefined,
    ...rest
  } = serviceConditionOf(service, input, verdicts);
  const passed = verdicts.filter(({ outcome }) => outcome === 'pass').length;
  const isReported =
    verdicts.some(({ outcome }) => outcome === 'fail' || outcome === 'degraded') ||
    input.stages.some((stage) => stage.service === name && stage.result === 'failed');
  const row: OverviewService = {
    name,
    profile,
    ...rest,
    ...(since === undefined ? {} : { since: Math.round(since) }),
    ...(unit === undefined || unit.load === 'not-found' ? {} : { restarts: restartsOf(unit) }),
    // Checks that passed before the unit went down say nothing any more.
    checks: { passed: unit === undefined || isUp(unit) ? passed : 0, all: verdicts.length },
  };
  const isWaiting = input.stages.some((stage) => stage.service === name && stage.result === 'waiting');
  return { row, problems, unseen: isReported || isWaiting ? [] : problems };
};

export const evaluateServices = (input: ServicesInput): readonly ServiceEvaluation[] =>
  input.services.map((service) => evaluateService(service, input));
