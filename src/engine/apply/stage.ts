/** Runs one stage's steps in order, recording each before the next. The first failure ends the stage. */

import type { Clock } from '../../host/clock/port.ts';
import type { Change, StateHolder } from '../../host/state/holder.ts';
import { messageOf } from '../../lib/message.ts';
import type { Slots } from '../../lib/slots.ts';
import { OperatorError, ProviderError } from '../../model/errors.ts';
import type { PlannedStage, StageEnding } from '../../model/plan.ts';
import type { EffectRecord } from '../../model/state.ts';
import type { Step } from '../../model/step.ts';
import { withEffect } from './effects.ts';
import { type Executors, execute, type StepContext } from './executor.ts';
import type { StageEnd } from './record.ts';

export type Boundary = 'before' | 'between' | 'after';

export type StepEvent =
  | { readonly phase: 'begun'; readonly stage: string; readonly step: Step }
  | {
      readonly phase: 'done';
      readonly stage: string;
      readonly step: Step;
      readonly changed: boolean;
      readonly durationMs: number;
    }
  | {
      readonly phase: 'failed';
      readonly stage: string;
      readonly step: Step;
      readonly error: unknown;
      readonly durationMs: number;
    };

export interface ApplyDeps {
  readonly state: StateHolder;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** In [0, 1). Jitters the backoff, so that hosts that failed together do not retry together. */
  readonly random: () => number;
  /** The stages of these services work only in a free slot. */
  readonly limit?: { readonly slots: Slots; readonly services: ReadonlySet<string> };
  readonly onStep?: (event: StepEvent) => void;
  /** The stages of the plan that another loop runs, by name. */
  readonly elsewhere?: ReadonlyMap<string, Promise<StageEnding>> | undefined;
  /** Undefined for a step that needs none. It resolves to what ends the consent, or to undefined if that is refused. */
  readonly consent?: ((step: Step) => Promise<(() => void) | undefined> | undefined) | undefined;
  /** Called with errors that are bugs, not OperatorErrors. The outcome does not include their stack. */
  readonly onBug?: ((error: unknown) => void) | undefined;
  /**
   * Before a step's effect, between the effect and its record, after the record. Production passes nothing; a
   * build for tests kills the process here.
   */
  readonly onBoundary?: (boundary: Boundary, stepId: string) => void | Promise<void>;
}

export interface StageRun {
  readonly end: StageEnd;
  readonly done: readonly string[];
  readonly changed: boolean;
  /** How long its steps took. */
  readonly ms?: number;
  /** The stage keeps the record that it had. */
  readonly unrecorded?: true;
}

const contextOf = (stage: string, { state, clock, signal }: ApplyDeps): StepContext => ({
  stage,
  signal,
  mono: () => clock.now().mono,
  changed: () => state.now().stages[stage]?.changed ?? [],
  record: (change) => state.update(change),
});

/** The record holds the time, so it is written after the effect. */
const effectNote = (
  { effect }: Step,
  { clock }: ApplyDeps,
  what: Omit<EffectRecord, 'at'>,
): Change | undefined => effect && withEffect(effect, { at: effect.at ?? clock.now().wall, ...what });

/** Notes that follow each other are saved together: nothing outside the state happens between them. */
const runStep = async (
  step: Step,
  next: Step | undefined,
  stage: string,
  executors: Executors,
  deps: ApplyDeps,
): Promise<boolean> => {
  await deps.onBoundary?.('before', step.id);
  const effect = await execute(executors, step, contextOf(stage, deps));
  await deps.onBoundary?.('between', step.id);
  const detail = effect.output === undefined || effect.output === '' ? {} : { detail: effect.output };
  const changes = [effect.record, effectNote(step, deps, { result: 'done', ...detail })].filter(
    (change) => change !== undefined,
  );
  const record: Change = (state) => changes.reduce((changed, change) => change(changed), state);
  if (step.kind === 'state.note' && next?.kind === 'state.note') deps.state.amend(record);
  else if (changes.length > 0) await deps.state.update(record);
  await deps.onBoundary?.('after', step.id);
  return effect.changed;
};

export const failedBy = (error: unknown, what: string, { onBug }: ApplyDeps): StageEnd => {
  const known = error instanceof OperatorError;
  if (!known) onBug?.(error);
  return {
    kind: 'failed',
    reason: `${what}: ${messageOf(error)}`,
    remedy: known ? error.remedy : 'report this as a bug, with the log',
    exit: known ? error.exit : 'bug',
    attempt: true,
    ...(error instanceof ProviderError &&
      error.fault === 'invalid' && { refused: { step: what, because: error.message } }),
  };
};

const interrupted: Extract<StageEnd, { kind: 'waiting' }> = {
  kind: 'waiting',
  trial: 'kept',
  reason: 'interrupted: the agent is stopping, and resumes this stage at its next start',
  for: [],
};

const overtaken: StageEnd = {
  ...interrupted,
  reason: "interrupted: the server's role has changed, so this stage is planned again",
};

/** How the stage ends once its steps are done. `changed`: one of them changed something. */
const endOf = ({ stop, pending, keepsPrevious, trial }: PlannedStage, changed: boolean): StageEnd => {
  switch (stop?.kind) {
    case undefined:
      return {
        kind: 'completed',
        pending: pending.length > 0 || keepsPrevious === true,
        unproven: changed,
      };
    case 'wait': {
      const reason = `waits until ${stop.until}: ${stop.because}`;
      return {
        kind: 'waiting',
        reason,
        for: stop.for,
        ...(stop.remedy === undefined ? {} : { remedy: stop.remedy }),
        ...(stop.apart === true ? { apart: true } : {}),
        ...((stop.scope === 'local' || stop.onTrial === true) && trial !== undefined ? { trial } : {}),
      };
    }
    case 'refuse': {
      const { because, remedy, exit, attempt = false } = stop;
      const goesOn = attempt || trial === undefined ? {} : { trial };
      return { kind: 'failed', reason: because, remedy, exit, attempt, ...goesOn };
    }
    case 'backoff':
      return { kind: 'resting', reason: stop.because };
  }
};

/** `consents`: what ends each consent that it has been given. */
const runSteps = async (
  stage: PlannedStage,
  executors: Executors,
  deps: ApplyDeps,
  consents: (() => void)[],
): Promise<StageRun> => {
  const done: string[] = [];
  let changed = false;
  for (const [at, step] of stage.steps.entries()) {
    if (deps.signal.aborted) return { end: interrupted, done, changed };
    const consent = deps.consent?.(step);
    const release = consent && (await consent);
    if (consent !== undefined && release === undefined) return { end: overtaken, done, changed };
    if (release !== undefined) consents.push(release);
    const started = deps.clock.now().mono;
    const durationMs = (): number => deps.clock.now().mono - started;
    deps.onStep?.({ phase: 'begun', stage: stage.name, step });
    try {
      const did = await runStep(step, stage.steps[at + 1], stage.name, executors, deps);
      changed ||= did;
      done.push(step.id);
      deps.onStep?.({ phase: 'done', stage: stage.name, step, changed: did, durationMs: durationMs() });
    } catch (error) {
      if (deps.signal.aborted) return { end: interrupted, done, changed };
      deps.onStep?.({ phase: 'failed', stage: stage.name, step, error, durationMs: durationMs() });
      const failure = effectNote(step, deps, { result: 'failed', detail: messageOf(error) });
      // If the failure cannot be recorded now, the step's next attempt records it.
      if (failure !== undefined) await deps.state.update(failure).catch(() => undefined);
      return { end: failedBy(error, step.id, deps), done, changed };
    }
  }
  return { end: endOf(stage, changed), done, changed };
};

/** A consent lasts until the stage has ended. */
export const runStage = async (
  stage: PlannedStage,
  executors: Executors,
  deps: ApplyDeps,
): Promise<StageRun> => {
  const consents: (() => void)[] = [];
  try {
    return await runSteps(stage, executors, deps, consents);
  } finally {
    for (const release of consents) release();
  }
};
