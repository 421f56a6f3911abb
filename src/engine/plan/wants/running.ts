/** Plans the start, stop, restart or reload of a unit. */

import { showWindow } from '../../../model/maintenance.ts';
import type { LoadedRecord } from '../../../model/state.ts';
import type { Step } from '../../../model/step.ts';
import { isStarting, type UnitState } from '../../../model/units.ts';
import type { UnitWant } from '../../../model/want.ts';
import { rolledBack } from '../rejected.ts';
import { type PlanContext, refused, skipped, stepId, type WantPlan } from '../want-plan.ts';
import { compareLoaded, hotMeanwhile } from './loaded.ts';

const stepFor = (
  kind: 'unit.start' | 'unit.restart' | 'unit.reload',
  want: UnitWant,
  context: PlanContext,
  because: string,
  cold = want.cold,
): Step => ({
  id: stepId(context.stage.name, kind, want.name),
  kind,
  because,
  unit: want.name,
  cold,
  hot: want.hot,
  ...(want.once && { once: want.once }),
  ...(kind === 'unit.reload' && want.reloadAfterMs !== undefined && { afterMs: want.reloadAfterMs }),
});

const loadedStep = (
  want: UnitWant,
  { invocation }: UnitState,
  { stage }: PlanContext,
  because: string,
): Step => {
  const { name, cold, hot, once } = want;
  const id = stepId(stage.name, 'unit.loaded', name);
  return { id, kind: 'unit.loaded', because, unit: name, cold, hot, invocation, ...(once && { once }) };
};

const transitions = (unit: UnitState): Required<Pick<WantPlan, 'stop'>> => ({
  stop: {
    kind: 'wait',
    scope: 'local',
    until: `${unit.name} is active`,
    for: [unit.name],
    because: `${unit.name} is ${unit.active} (${unit.sub})`,
  },
});

/** Restarts at once, in this host's turn, or later. A later restart is shown as pending; hot settings are reloaded now. */
const restart = (
  want: UnitWant,
  unit: UnitState,
  context: PlanContext,
  because: string,
  isTurn = context.grants.has(want.name),
): WantPlan => {
  const granted = want.restart === 'governed' && isTurn;
  if (want.restart === 'free' || granted) {
    return {
      steps: [
        ...(granted ? (want.beforeRestart ?? []) : []),
        stepFor('unit.restart', want, context, granted ? `${because}; it is this host's turn` : because),
      ],
    };
  }
  const turn = context.turn === undefined ? 'waits for its turn' : `waits for its turn: ${context.turn}`;
  const why = want.restart === 'governed' ? turn : want.restartBecause;
  const record = context.state.loaded[want.name];
  const steps = hotMeanwhile(want, unit, record)
    ? [stepFor('unit.reload', want, context, 'changed settings need a reload', record?.cold)]
    : [];
  return {
    steps,
    ...(want.restart === 'governed' ? { awaitsTurn: [want.name] } : {}),
    pending: [
      {
        subject: want.name,
        because: `restart of ${want.name} is pending: ${why} (${because})`,
        ...(want.urgent && { urgent: true }),
      },
    ],
  };
};

/** A maintenance window holds neither an operator's request, nor a rollback, nor the restart of a unit that is down. */
const restartForSettings = (
  want: UnitWant,
  unit: UnitState,
  context: PlanContext,
  because: string,
): WantPlan => {
  const { window, name, cold } = want;
  const isAsked = want.restart !== 'held' && context.state.restartRequests?.[name] === unit.invocation;
  if (window === undefined || isAsked || cold === rolledBack.cold || unit.active !== 'active')
    return restart(want, unit, context, because);
  const restartBecause = window.isOpen
    ? 'the agent switches over first'
    : `it waits for the maintenance window, ${showWindow(window.times)}`;
  const rule = window.isOpen ? want.restart : 'held';
  const { pending = [], ...plan } = restart(
    { ...want, restart: rule, restartBecause },
    unit,
    context,
    because,
  );
  return { ...plan, pending: pending.map((one) => ({ ...one, window: window.times })) };
};

/**
 * Restarts a unit although it has loaded what is wanted. If it hangs, any turn of this host will do: two hung processes keep
 * each other unhealthy, and a turn lasts until all are healthy.
 */
const restartAgain = ({ again, ...want }: UnitWant, unit: UnitState, context: PlanContext): WantPlan => {
  if (again === undefined) return skipped(want.name, 'it runs and has loaded what is wanted');
  return again.canWait
    ? restartForSettings({ ...want, ...again }, unit, context, again.because)
    : restart({ ...want, ...again }, unit, context, again.because, context.grants.size > 0);
};

/**
 * A rollback does not know the fingerprints of the files that it has put back. When those files are wanted again, the record
 * says nothing, and the time of the start decides.
 */
const recordOf = ({ name, cold }: UnitWant, { state, stage }: PlanContext): LoadedRecord | undefined => {
  const record = state.loaded[name];
  const isUnchanged = (state.stages[stage.name]?.changed ?? []).length === 0;
  return record?.cold === rolledBack.cold && cold !== rolledBack.cold && isUnchanged ? undefined : record;
};

const running = (want: UnitWant, unit: UnitState, context: PlanContext): WantPlan => {
  const { state, current, steps } = context;
  const loaded = compareLoaded(want, unit, recordOf(want, context), current, steps);
  switch (loaded.kind) {
    case 'same':
      return state.restartRequests?.[want.name] === unit.invocation &&
        (want.again?.restart ?? 'held') === 'held'
        ? restart(want, unit, context, 'an operator asked for it')
        : restartAgain(want, unit, context);
    case 'reload':
      return { steps: [stepFor('unit.reload', want, context, loaded.because, loaded.cold)] };
    case 'restart':
      return restartForSettings(want, unit, context, loaded.because);
    case 'adopt':
      return { steps: [loadedStep(want, unit, context, loaded.because)] };
  }
};

/**
 * For a unit that is still starting, or between two of systemd's attempts. Between attempts, a unit that was started with
 * outdated files is restarted by the same rule as a running one. A unit that systemd has started since the files changed has
 * read them. A first start counts as having run only once it is up; until then there is nothing to roll back to.
 */
const comingUp = (want: UnitWant, unit: UnitState, context: PlanContext): WantPlan => {
  const { state, current, steps } = context;
  const record = state.loaded[want.name];
  const loaded = compareLoaded(want, unit, record, current, steps).kind;
  const isKnown = record?.invocation === unit.invocation;
  const acts = isKnown ? loaded === 'restart' && !isStarting(unit) : loaded === 'adopt';
  const part =
    record !== undefined && acts && unit.active === 'activating'
      ? running({ ...want, reload: 'none' }, unit, context)
      : {};
  return { ...part, ...transitions(unit) };
};

const stopped = (want: UnitWant, unit: UnitState, { stage }: PlanContext): WantPlan => {
  if (unit.active === 'inactive' || unit.active === 'failed')
    return skipped(want.name, 'it does not run, as wanted');
  const because = `it is ${unit.active}; not wanted: ${want.because}`;
  return {
    steps: [{ id: stepId(stage.name, 'unit.stop', want.name), kind: 'unit.stop', because, unit: want.name }],
  };
};

/**
 * Keeps a stopped program with the restart policy `never` down, if it has run with the wanted files in this boot. Returns
 * undefined if it may be started.
 */
const planEnded = (want: UnitWant, unit: UnitState, context: PlanContext): WantPlan | undefined => {
  const { name, cold, once } = want;
  if (once === undefined) return undefined;
  const { state, current, steps } = context;
  const record = state.loaded[name];
  const hasFailed = unit.active === 'failed';
  const hasCode = unit.result === 'exit-code' && unit.exitCode !== undefined;
  const how = hasCode ? `exit code ${unit.exitCode}` : unit.result;
  const end = hasFailed ? `has ended (${how})` : 'has run and is stopped';
  const because = `its program ${end}, and its restart policy is never`;
  const over = refused({ exit: 'failed', because, remedy: once.remedy });
  // After `systemctl stop` or `reset-failed`, only the record knows of the run.
  const isThisBoot = hasFailed || (once.boot !== undefined && record?.boot === once.boot);
  if (record?.cold === cold && isThisBoot) return over;
  if (unit.triedAt === undefined) return undefined;
  // An agent that was killed during the start has left no record.
  const loaded = compareLoaded(want, { ...unit, startedAt: unit.triedAt }, record, current, steps);
  if (loaded.kind !== 'adopt') return undefined;
  return { ...over, steps: [loadedStep(want, unit, context, loaded.because)] };
};

export const planRunning = (want: UnitWant, unit: UnitState, context: PlanContext): WantPlan => {
  if (!want.running) return stopped(want, unit, context);
  switch (unit.active) {
    case 'active':
      return running(want, unit, context);
    case 'inactive':
    case 'failed': {
      const found = unit.active === 'failed' ? `it failed (${unit.result})` : 'it is not running';
      const start = stepFor('unit.start', want, context, `${found}; wanted: ${want.because}`);
      return planEnded(want, unit, context) ?? { steps: [start] };
    }
    default:
      return comingUp(want, unit, context);
  }
};
