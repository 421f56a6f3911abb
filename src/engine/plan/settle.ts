/** Applies timeouts and backoff to a planned stage: it keeps waiting, times out, or is retried later. */
import { showDuration } from '../../lib/quantity.ts';
import type { PlannedStage, Stop } from '../../model/plan.ts';
import type { StageRecord } from '../../model/state.ts';
import type { Instant } from '../../model/time.ts';
import type { WaitWant } from '../../model/want.ts';
import { mayWait } from './pause.ts';
import { runningUnits } from './rejected.ts';
import { type Cause, canRollBack, restartOutdated, rollBack, startingUnits } from './rollback.ts';
import { crashingUnits, trialOf } from './trial.ts';
import type { PlanContext } from './want-plan.ts';

/** ms. A retry that is further away was scheduled by a wall clock that has since been corrected. */
const MAX_BACKOFF = 120_000;

type LocalWait = Extract<Stop, { kind: 'wait' }>;

const waitsLocally = (stop: Stop | undefined): stop is LocalWait =>
  stop?.kind === 'wait' && stop.scope === 'local';

const isOnTrial = (stop: Stop | undefined): stop is WaitWant =>
  stop?.kind === 'wait' && (stop.scope === 'local' || stop.onTrial === true);

const backingOff = (record: StageRecord, at: Instant): boolean =>
  record.retryAt !== undefined && record.retryAt > at.wall && record.retryAt - at.wall <= MAX_BACKOFF;

/** `unit.loaded` steps do not count: they only take a note, and a crashing service causes one in each pass. */
const isIdle = ({ steps }: PlannedStage): boolean => steps.every(({ kind }) => kind === 'unit.loaded');

/** The service manager has run the program since the failure, so that failure is out of date. */
const hasRunSince = (planned: PlannedStage, { stage, current }: PlanContext): boolean =>
  planned.steps.length > 0 &&
  isIdle(planned) &&
  runningUnits(stage).some(
    ({ name, hasPolicy }) => hasPolicy && current.units.get(name)?.active !== 'activating',
  );

/** Why a wait for this host's own service has failed; undefined while it may still succeed. */
const overdue = (
  { timeoutMs, trial }: PlannedStage,
  stop: LocalWait,
  context: PlanContext,
  at: Instant,
): { readonly cause: Cause; readonly because: string; readonly back: boolean } | undefined => {
  if (trial === undefined) return undefined;
  const crashing = crashingUnits(trial, context);
  if (crashing.length > 0 && canRollBack(context, 'crash')) {
    return { cause: 'crash', because: `${crashing.join(', ')} keeps crashing`, back: true };
  }
  if (stop.hopeless === true && canRollBack(context, 'time-out'))
    return { cause: 'time-out', because: `not ready: ${stop.until}; ${stop.because}`, back: true };
  if (at.mono - Math.max(trial.since, context.watchedSince) < timeoutMs) return undefined;
  const because = `not ready within ${showDuration(timeoutMs)}: ${stop.until}; ${stop.because}`;
  return { cause: 'time-out', because, back: canRollBack(context, 'time-out') };
};

const failedAttempt = (stop: LocalWait, because: string, back: boolean): Stop => ({
  kind: 'refuse',
  exit: 'tempfail',
  because: `${because}${back ? '; the previous files are put back' : ''}`,
  remedy: `look at the journal of ${stop.for.join(', ')}; the agent tries again by itself`,
  attempt: true,
});

/** Not a failed attempt, so no files are blamed. Crash recovery or a shutdown with much data can take hours, and must not be cut short. */
const stillStarting = (because: string, units: readonly string[]): Stop => ({
  kind: 'refuse',
  exit: 'tempfail',
  because,
  remedy: `look at the journal of ${units.join(', ')}: the agent keeps waiting, and never interrupts a start; if it hangs: systemctl restart ${units.join(' ')}`,
});

/** Only a daemon is sure to make the next attempt. The backoff of a cluster's stage holds for `agent once` too. */
const later = (record: StageRecord, { stage, hasDaemon }: PlanContext, at: Instant): Stop => {
  const until = Math.max(record.retryAt ?? 0, at.wall);
  if (!hasDaemon && stage.alone === true) return { kind: 'backoff', until, because: record.reason };
  const attempt = `attempt ${record.failures + 1} in ${showDuration(until - at.wall)}`;
  return { kind: 'backoff', until, because: `${record.reason}; ${attempt}` };
};

/**
 * Limits a planned stage according to its history:
 * - A local wait past the timeout is a failed attempt, with a rollback; only a finding while a process is still starting.
 * - A failed attempt that brought a service down is rolled back once.
 * - A failed stage does not act until its backoff is over.
 * - Backoff holds only actions. So a vanished cause heals at once, and a finding (a refusal, a barrier) stays as it is.
 * - Steps that run during a pause also run after a failure: fencing and acknowledging are tried in each pass.
 */
export const settle = (given: PlannedStage, context: PlanContext, at: Instant): PlannedStage => {
  const planned = isOnTrial(given.stop) ? { ...given, trial: trialOf(context, at, given.stop.scope) } : given;
  const record = context.state.stages[planned.name];
  const { stop } = planned;
  const failures = record?.failures ?? 0;
  const over = isIdle(planned) && waitsLocally(stop) ? overdue(planned, stop, context, at) : undefined;
  if (over !== undefined && waitsLocally(stop)) {
    const starting = over.cause === 'time-out' ? startingUnits(context) : [];
    if (starting.length > 0) {
      const trial = planned.trial && ({ ...planned.trial, rests: true } as const);
      return { ...planned, ...(trial && { trial }), stop: stillStarting(over.because, starting) };
    }
    const restarts = over.back && over.cause === 'time-out' ? restartOutdated(context) : [];
    if (restarts.length > 0) return { ...planned, steps: restarts };
    const undone = over.back ? rollBack(context, { ...over, failures: failures + 1 }, at) : {};
    return { ...planned, ...undone, diffs: [], stop: failedAttempt(stop, over.because, over.back) };
  }
  if (record?.result !== 'failed') return planned;
  const urgent = planned.steps.filter((step) => !mayWait(step));
  if (canRollBack(context, 'step')) {
    const { steps, pending } = rollBack(context, { cause: 'step', because: record.reason, failures }, at);
    return { ...planned, steps: [...urgent, ...steps], pending, diffs: [], stop: later(record, context, at) };
  }
  if (hasRunSince(planned, context)) return planned;
  const acts = planned.steps.some(mayWait) || waitsLocally(stop);
  if (!backingOff(record, at) || !acts || context.stage.withoutBackoff) return planned;
  return { ...planned, steps: urgent, diffs: [], stop: later(record, context, at) };
};
