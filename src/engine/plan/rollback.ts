/** Plans the rollback to the files that a service is known to have run with, after it failed to start with new ones. */
import type { Step } from '../../model/step.ts';
import type { Instant } from '../../model/time.ts';
import { isStarting, type UnitState } from '../../model/units.ts';
import type { UnitWant } from '../../model/want.ts';
import { hasLoaded, rejecting, rolledBack, runningUnits } from './rejected.ts';
import { reloadAfter } from './unit-files.ts';
import { type PlanContext, stepId, type WantPlan } from './want-plan.ts';

/** The reason for a rollback: the stage timed out, one of its services keeps crashing, or a step failed. */
export type Cause = 'time-out' | 'crash' | 'step';

const isDown = (unit: UnitState | undefined): boolean => unit?.active !== 'active';

/** Whether the unit still runs with the files that it had before the change. */
const isUntouched = (want: UnitWant, { state, current }: PlanContext): boolean => {
  const unit = current.units.get(want.name);
  const record = state.loaded[want.name];
  return !isDown(unit) && record?.invocation === unit?.invocation && !hasLoaded(want, record);
};

/** A rollback starts the program again, which its restart policy may forbid. */
const mayRunAgain = ({ name, once, hasPolicy }: UnitWant, { current }: PlanContext): boolean =>
  once === undefined && !(hasPolicy === true && current.units.get(name)?.sub === 'exited');

/** Includes those whose previous process is still shutting down. */
export const startingUnits = ({ stage, current }: PlanContext): readonly string[] =>
  runningUnits(stage)
    .map(({ name }) => name)
    .filter(
      (name) => isStarting(current.units.get(name)) || current.units.get(name)?.active === 'deactivating',
    );

/**
 * A rollback needs a unit that is known to have run. A first attempt has nothing to go back to, and a service must not start
 * without the files that were written for it.
 * After a failed step, only units that are down count: a running unit is not restarted because a later step failed. A
 * timeout does not count against files that a unit has not read because it still waits for its restart. A process that is
 * still starting is waited for, unless the unit keeps crashing.
 */
export const canRollBack = (context: PlanContext, cause: Cause): boolean => {
  const { state, current, stage } = context;
  if ((state.stages[stage.name]?.changed ?? []).length === 0) return false;
  if (cause !== 'crash' && startingUnits(context).length > 0) return false;
  return runningUnits(stage).some(
    (want) =>
      want.noWayBack !== true &&
      mayRunAgain(want, context) &&
      state.loaded[want.name] !== undefined &&
      (cause === 'step' ? isDown(current.units.get(want.name)) : !isUntouched(want, context)),
  );
};

const unitStep = (
  kind: 'unit.start' | 'unit.restart' | 'unit.reload',
  want: UnitWant,
  { stage }: PlanContext,
  { cold, hot }: { readonly cold: string; readonly hot: string },
  because = 'loads the previous files again',
): Step => ({
  id: stepId(stage.name, kind, want.name),
  kind,
  because,
  unit: want.name,
  cold,
  hot,
});

/** If the timeout came between two starts with older files, restarts the unit: the newest files have not been tried yet. */
export const restartOutdated = (context: PlanContext): readonly Step[] =>
  runningUnits(context.stage)
    .filter((want) => {
      const unit = context.current.units.get(want.name);
      const record = context.state.loaded[want.name];
      const isOlder = record?.invocation === unit?.invocation && !hasLoaded(want, record);
      return unit?.active === 'activating' && isOlder;
    })
    .map((want) => unitStep('unit.restart', want, context, want, 'it is starting with outdated files'));

/** A host's turn lasts until the unit is healthy. A unit that keeps crashing serves no clients, so it needs no turn. */
const mayRestart = ({ name, restart }: UnitWant, { grants }: PlanContext, cause: Cause): boolean =>
  restart === 'free' || cause === 'crash' || (restart === 'governed' && grants.has(name));

/** Makes one unit load the previous files. One that never loaded the new files, or never started here, is left alone. */
const bringBack = (want: UnitWant, context: PlanContext, cause: Cause): WantPlan => {
  const unit = context.current.units.get(want.name);
  const record = context.state.loaded[want.name];
  if (unit === undefined || record === undefined || !context.current.online) return {};
  // If only a reload is missing, the record may be of this attempt, and says nothing about the previous files.
  const marks = record.cold === want.cold ? rolledBack : { cold: record.cold, hot: record.hot };
  if (unit.active === 'inactive' || unit.active === 'failed')
    return { steps: [unitStep('unit.start', want, context, marks)] };
  if (unit.active !== 'active') return { steps: [unitStep('unit.restart', want, context, marks)] };
  if (isUntouched(want, context)) return {};
  if (mayRestart(want, context, cause)) return { steps: [unitStep('unit.restart', want, context, marks)] };
  if (want.reload === 'signal' && record.invocation === unit.invocation) {
    const hot = { cold: record.cold, hot: rolledBack.hot };
    return { steps: [unitStep('unit.reload', want, context, hot)] };
  }
  const because = `restart of ${want.name} is pending: its previous files are back, and ${want.restartBecause}`;
  return { pending: [{ subject: want.name, because }] };
};

/** The reason for the rollback, and the stage's number of failures including this attempt. */
export interface Attempt {
  readonly cause: Cause;
  readonly because: string;
  readonly failures: number;
}

/** Restores the files in reverse order of change. Then systemd reloads its unit files, and the units load theirs. */
export const rollBack = (
  context: PlanContext,
  { cause, because, failures }: Attempt,
  at: Instant,
): Required<Pick<WantPlan, 'steps' | 'pending'>> => {
  const { stage, state } = context;
  const paths = [...(state.stages[stage.name]?.changed ?? [])].reverse();
  const restores = paths.map(
    (path): Step => ({ id: stepId(stage.name, 'file.restore', path), kind: 'file.restore', because, path }),
  );
  const parts = runningUnits(stage).map((want) => bringBack(want, context, cause));
  const units = parts.flatMap((part) => part.steps ?? []);
  const pending = parts.flatMap((part) => part.pending ?? []);
  const isTakenUp = units.length > 0 || pending.length > 0;
  // A failed step's reason already quotes the unit's journal.
  const ask = cause === 'step' ? [] : runningUnits(stage).map(({ name }) => name);
  return {
    // The rejection is recorded first, so that an agent that dies midway continues with the previous files.
    steps: [
      ...(isTakenUp ? rejecting(context, { because, at: at.wall, failures }, ask) : []),
      ...restores,
      ...reloadAfter(stage.name, restores),
      ...units,
    ],
    pending,
  };
};
