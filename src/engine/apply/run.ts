/** Carries out a plan: stages by dependency, independent ones side by side. */

import {
  awaitedStage,
  type Outcome,
  type Plan,
  type PlannedStage,
  type StageEnding,
  type StageResult,
} from '../../model/plan.ts';
import type { LeftOut } from '../../model/selection.ts';
import type { AgentState } from '../../model/state.ts';
import type { Executors } from './executor.ts';
import { nextRecord, type StageEnd } from './record.ts';
import { type ApplyDeps, failedBy, runStage, type StageRun, type StepEvent } from './stage.ts';
import { isSlow, withGraph, withRunning, withWork } from './work.ts';

/** How a stage ended, and whether its dependents must be skipped. */
interface EndedStage {
  readonly stage: PlannedStage;
  readonly end: StageEnd;
  /** Skipped because of another stage, not by its own `skip`. */
  readonly blocked: boolean;
}

/** Stages in a dependency cycle, or waiting for one. None of them could ever begin. */
const circular = (stages: readonly PlannedStage[]): ReadonlySet<string> => {
  const names = new Set(stages.map((stage) => stage.name));
  const done = new Set<string>();
  for (let before = -1; before !== done.size;) {
    before = done.size;
    for (const stage of stages) {
      if (stage.dependsOn.every((name) => done.has(name) || !names.has(name))) done.add(stage.name);
    }
  }
  return new Set([...names].filter((name) => !done.has(name)));
};

const misconfigured = (reason: string): StageEnd => ({
  kind: 'failed',
  reason,
  remedy: 'correct depends_on in the configuration (agent config validate)',
  exit: 'config',
  attempt: false,
});

/** Why the stage does not begin now; undefined if it may. An optional stage's failure blocks no other stage. */
const blockedBy = (stage: PlannedStage, ended: ReadonlyMap<string, EndedStage>): StageEnd | undefined => {
  for (const name of stage.dependsOn) {
    const turn = ended.get(name);
    if (turn === undefined) return misconfigured(`it depends on ${name}, which has no stage`);
    const { end } = turn;
    if (turn.blocked) return { kind: 'skipped', reason: `stage ${name} did not begin` };
    if ((end.kind === 'failed' || end.kind === 'resting') && turn.stage.required) {
      return { kind: 'skipped', reason: `stage ${name} failed` };
    }
    if (end.kind === 'waiting' && !(end.apart === true && turn.stage.service !== stage.service)) {
      return { kind: 'waiting', reason: `waits for stage ${name}`, for: [awaitedStage(name)] };
    }
  }
  return undefined;
};

const cycleError = (names: ReadonlySet<string>): StageEnd =>
  misconfigured(`its dependencies form a cycle: ${[...names].sort().join(', ')}`);

interface Finished extends EndedStage {
  /** Absent for a stage of another loop's earlier pass. */
  readonly result?: StageResult;
  readonly changed: boolean;
}

/** Runs the steps, and notes each slow one as it begins. No step waits for that note: it is only for people. */
const runSteps = async (
  stage: PlannedStage,
  plan: Plan,
  executors: Executors,
  deps: ApplyDeps,
): Promise<StageRun> => {
  const began = deps.clock.now();
  const onStep = (event: StepEvent): void => {
    deps.onStep?.(event);
    if (event.phase !== 'begun' || !isSlow(event.step)) return;
    const noted = (state: AgentState) => withRunning(withGraph(state, plan), stage, event.step, began.wall);
    deps.state.update(noted).catch(() => undefined);
  };
  const run = await runStage(stage, executors, { ...deps, onStep });
  return stage.steps.length === 0 ? run : { ...run, ms: deps.clock.now().mono - began.mono };
};

const postponed: StageEnd = { kind: 'waiting', reason: 'waits for its turn (host.parallel_stages)', for: [] };

/**
 * Runs a stage within `host.parallel_stages`; clustered services are exempt. Queuing makes the pass longer, and a failover
 * needs the next pass. So on a host with clustered services, a stage over the limit is postponed instead of queued.
 */
const runWithinLimit = async (
  stage: PlannedStage,
  plan: Plan,
  executors: Executors,
  deps: ApplyDeps,
): Promise<StageRun> => {
  if (stage.skip !== undefined)
    return { end: { kind: 'skipped', reason: stage.skip }, done: [], changed: false };
  const { limit } = deps;
  const work = () => runSteps(stage, plan, executors, deps);
  if (limit === undefined || !limit.services.has(stage.service)) return work();
  if (stage.steps.length === 0 || stage.steps.some((step) => step.evenPaused)) return work();
  const mayQueue = plan.stages.every(({ service }) => limit.services.has(service) || service === 'agent');
  if (mayQueue || !limit.slots.isFull) return limit.slots.run(work);
  return { end: postponed, done: [], changed: false, unrecorded: true };
};

/** Clears a stage's rejection once it is healthy with the wanted files. */
const withoutRejected = ({ rejected, ...state }: AgentState, name: string): AgentState => {
  if (rejected === undefined) return state;
  const { [name]: _, ...rest } = rejected;
  return { ...state, rejected: rest };
};

/** Saves the stage's record. Failing to save is itself a failure: work that is not recorded counts as not done. */
const saveRecord = async (
  stage: PlannedStage,
  plan: Plan,
  run: StageRun,
  deps: ApplyDeps,
): Promise<StageEnd> => {
  const { end } = run;
  if (run.unrecorded === true) return end;
  const now = deps.clock.now();
  const random = deps.random();
  const isTried = end.kind === 'completed' && end.pending !== true && end.unproven !== true;
  const change = (state: AgentState): AgentState => ({
    ...withWork(withGraph(isTried ? withoutRejected(state, stage.name) : state, plan), stage, run, now.wall),
    stages: { ...state.stages, [stage.name]: nextRecord(end, state.stages[stage.name], now, random) },
  });
  try {
    if (plan.savesLater) deps.state.amend(change);
    else await deps.state.update(change);
    return end;
  } catch (error) {
    return failedBy(error, 'the state is not saved', deps);
  }
};

/** A stage in backoff counts as failed. Its last failure gives the exit code and the remedy. */
const verdict = (
  end: StageEnd,
  stage: PlannedStage,
  state: AgentState,
): Pick<StageResult, 'result' | 'exit' | 'reason' | 'remedy'> => {
  switch (end.kind) {
    case 'completed':
      return { result: 'completed', exit: 'ok', reason: 'as wanted' };
    case 'skipped':
      return { result: 'skipped', exit: 'ok', reason: end.reason };
    case 'waiting':
      return {
        result: 'waiting',
        exit: 'tempfail',
        reason: end.reason,
        ...(end.remedy === undefined ? {} : { remedy: end.remedy }),
      };
    case 'failed':
      return { result: 'failed', exit: end.exit, reason: end.reason, remedy: end.remedy };
    case 'resting': {
      const { exit = 'failed', remedy } = state.stages[stage.name] ?? {};
      return { result: 'failed', exit, reason: end.reason, ...(remedy === undefined ? {} : { remedy }) };
    }
  }
};

/** The reported result of a stage that a selection leaves out. `end`: how it ended without the steps that were held back. */
const reportedEnd = ({ held, lacks }: LeftOut, end: StageEnd): StageEnd => {
  if (lacks === undefined) return held ? { kind: 'waiting', reason: 'left out of this run', for: [] } : end;
  const has = lacks.length === 1 ? 'has not completed and is' : 'have not completed and are';
  return {
    kind: 'failed',
    reason: `not begun: it needs ${lacks.join(', ')}, which ${has} left out`,
    remedy: `add ${lacks.map((name) => `--only ${name}`).join(' ')}, or run agent once with all stages`,
    exit: 'refused',
    attempt: false,
  };
};

/** The result of a left-out stage as its dependents see it. */
const passedEnd = ({ held, ready }: LeftOut, end: StageEnd): StageEnd =>
  held && ready ? { kind: 'completed' } : end;

const runAndRecord = async (
  stage: PlannedStage,
  plan: Plan,
  hindered: StageEnd | undefined,
  executors: Executors,
  deps: ApplyDeps,
): Promise<Finished> => {
  const started = deps.clock.now().mono;
  const run: StageRun =
    hindered === undefined
      ? await runWithinLimit(stage, plan, executors, deps)
      : { end: hindered, done: [], changed: false };
  // A step that may not wait has run although the stage is left out. Its failure counts like any other.
  const hasFailed = hindered === undefined && run.done.length < stage.steps.length;
  const leftOut = hasFailed ? undefined : stage.leftOut;
  const end =
    leftOut === undefined ? await saveRecord(stage, plan, run, deps) : reportedEnd(leftOut, run.end);
  const now = deps.clock.now();
  const since = deps.state.now().stages[stage.name]?.at ?? now.wall;
  const waitedMs = Math.max(0, now.wall - since);
  const { graceMs = 0 } = stage.stop?.kind === 'wait' ? stage.stop : {};
  const result: StageResult = {
    name: stage.name,
    service: stage.service,
    required: stage.required,
    ...verdict(end, stage, deps.state.now()),
    durationMs: now.mono - started,
    done: run.done,
    waitingFor: end.kind === 'waiting' ? end.for : [],
    ...(end.kind === 'waiting'
      ? { waitingSince: since, waitedMs, ...(waitedMs < graceMs && { inGrace: true }) }
      : {}),
    pending: stage.pending,
    ...(leftOut !== undefined && leftOut.lacks === undefined ? { leftOut: true } : {}),
  };
  const passed = leftOut === undefined ? end : (hindered ?? passedEnd(leftOut, run.end));
  return { stage, end: passed, blocked: hindered?.kind === 'skipped', result, changed: run.changed };
};

/** For a stage that another loop has run. Its dependents need only its kind of end. */
const adopted = (stage: PlannedStage, ending: StageEnding, { state }: ApplyDeps): Finished => {
  const { leftOut, stop, skip } = stage;
  const ends: { readonly [result in StageEnding['result']]: StageEnd } = {
    completed: { kind: 'completed' },
    skipped: { kind: 'skipped', reason: '' },
    failed: { kind: 'resting', reason: '' },
    waiting: {
      kind: 'waiting',
      reason: '',
      for: [],
      ...(stop?.kind === 'wait' && stop.apart && { apart: true }),
    },
  };
  const end = ends[ending.result];
  const lacking = leftOut?.lacks && verdict(reportedEnd(leftOut, end), stage, state.now());
  return {
    stage,
    end: leftOut ? passedEnd(leftOut, end) : end,
    blocked: ending.result === 'skipped' && skip === undefined,
    changed: false,
    ...('name' in ending && { result: { ...ending, ...lacking } }),
  };
};

/**
 * Applies the plan. Never throws for a failure on the host: each stage's result reports it. Each record is saved before the next action, so
 * the next plan resumes a run that was killed at any point.
 */
export const applyPlan = async (plan: Plan, executors: Executors, deps: ApplyDeps): Promise<Outcome> => {
  const stuck = circular(plan.stages);
  const turns = new Map<string, Promise<Finished>>();
  const byName = new Map(plan.stages.map((stage) => [stage.name, stage]));
  const turn = (stage: PlannedStage): Promise<Finished> =>
    turns.getOrInsertComputed(stage.name, async () => {
      const elsewhere = deps.elsewhere?.get(stage.name);
      if (elsewhere !== undefined) return adopted(stage, await elsewhere, deps);
      if (stuck.has(stage.name)) return runAndRecord(stage, plan, cycleError(stuck), executors, deps);
      const before = stage.dependsOn.flatMap((name) => byName.get(name) ?? []);
      const ended = new Map((await Promise.all(before.map(turn))).map((one) => [one.stage.name, one]));
      return runAndRecord(stage, plan, blockedBy(stage, ended), executors, deps);
    });
  const finished = await Promise.all(plan.stages.map(turn));
  return {
    stages: finished.flatMap((one) => one.result ?? []),
    changed: finished.some((one) => one.changed),
  };
};
