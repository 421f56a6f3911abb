/** Carries out a plan: stages by dependency, independent ones side by side. */
import type { Outcome, Plan, PlannedStage, StageResult } from '../model/plan.ts';
import type { AgentState } from '../model/state.ts';
import type { Executors } from './executor.ts';
import { circle, circular, hindrance, type Turn } from './order.ts';
import { type End, nextRecord } from './record.ts';
import { type ApplyDeps, failedBy, runStage, type StageRun } from './stage.ts';

interface Finished extends Turn {
  readonly result: StageResult;
  readonly changed: boolean;
}

const begun = async (stage: PlannedStage, executors: Executors, deps: ApplyDeps): Promise<StageRun> => {
  if (stage.skip !== undefined) {
    return { end: { kind: 'skipped', reason: stage.skip }, done: [], changed: false };
  }
  return runStage(stage, executors, deps);
};

/** Clears a stage's rejection once it is healthy with the wanted files. */
const withoutRejected = ({ rejected, ...state }: AgentState, name: string): AgentState => {
  if (rejected === undefined) return state;
  const { [name]: _, ...rest } = rejected;
  return { ...state, rejected: rest };
};

/** Saves the stage's record. Failing to save is itself a failure: work that is not recorded counts as not done. */
const remembered = async (stage: PlannedStage, end: End, deps: ApplyDeps): Promise<End> => {
  const now = deps.clock.now();
  const random = deps.random();
  const isTried = end.kind === 'completed' && end.pending !== true && end.unproven !== true;
  const change = (state: AgentState): AgentState => ({
    ...(isTried ? withoutRejected(state, stage.name) : state),
    stages: { ...state.stages, [stage.name]: nextRecord(end, state.stages[stage.name], now, random) },
  });
  try {
    await deps.state.update(change);
    return end;
  } catch (error) {
    return failedBy(error, 'the state is not saved', deps);
  }
};

const words = (end: End): Pick<StageResult, 'reason' | 'remedy'> => {
  if (end.kind === 'completed') return { reason: 'as wanted' };
  return end.kind === 'failed' ? { reason: end.reason, remedy: end.remedy } : { reason: end.reason };
};

/** A stage in backoff counts as failed. Its last failure gives the exit code and the remedy. */
const verdict = (
  end: End,
  stage: PlannedStage,
  state: AgentState,
): Pick<StageResult, 'result' | 'exit' | 'reason' | 'remedy'> => {
  switch (end.kind) {
    case 'completed':
    case 'skipped':
      return { result: end.kind, exit: 'ok', ...words(end) };
    case 'waiting':
      return { result: 'waiting', exit: 'tempfail', ...words(end) };
    case 'failed':
      return { result: 'failed', exit: end.exit, ...words(end) };
    case 'resting': {
      const { exit = 'failed', remedy } = state.stages[stage.name] ?? {};
      return { result: 'failed', exit, ...words(end), ...(remedy === undefined ? {} : { remedy }) };
    }
  }
};

const takeTurn = async (
  stage: PlannedStage,
  hindered: End | undefined,
  executors: Executors,
  deps: ApplyDeps,
): Promise<Finished> => {
  const started = deps.clock.now().mono;
  const run: StageRun =
    hindered === undefined
      ? await begun(stage, executors, deps)
      : { end: hindered, done: [], changed: false };
  const end = await remembered(stage, run.end, deps);
  const now = deps.clock.now();
  const since = deps.state.now().stages[stage.name]?.at ?? now.wall;
  const result: StageResult = {
    name: stage.name,
    service: stage.service,
    required: stage.required,
    ...verdict(end, stage, deps.state.now()),
    durationMs: now.mono - started,
    done: run.done,
    waitingFor: end.kind === 'waiting' ? end.for : [],
    ...(end.kind === 'waiting' ? { waitingSince: since, waitedMs: Math.max(0, now.wall - since) } : {}),
    pending: stage.pending,
  };
  return { stage, end, blocked: hindered?.kind === 'skipped', result, changed: run.changed };
};

/**
 * Never throws for a failure on the host: each stage's result reports it. Each record is saved before the next action, so
 * the next plan resumes a run that was killed at any point.
 */
export const applyPlan = async (plan: Plan, executors: Executors, deps: ApplyDeps): Promise<Outcome> => {
  const stuck = circular(plan.stages);
  const turns = new Map<string, Promise<Finished>>();
  const byName = new Map(plan.stages.map((stage) => [stage.name, stage]));
  const turn = (stage: PlannedStage): Promise<Finished> => {
    const known = turns.get(stage.name);
    if (known !== undefined) return known;
    const promise = (async () => {
      if (stuck.has(stage.name)) return takeTurn(stage, circle(stuck), executors, deps);
      const before = stage.dependsOn.flatMap((name) => byName.get(name) ?? []);
      const ended = new Map((await Promise.all(before.map(turn))).map((one) => [one.stage.name, one]));
      return takeTurn(
        stage,
        hindrance(stage, (name) => ended.get(name)),
        executors,
        deps,
      );
    })();
    turns.set(stage.name, promise);
    return promise;
  };
  const finished = await Promise.all(plan.stages.map(turn));
  return { stages: finished.map((one) => one.result), changed: finished.some((one) => one.changed) };
};
