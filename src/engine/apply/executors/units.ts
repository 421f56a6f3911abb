/** Executors for systemd units. They wait for each job's result, and record what a start or reload has loaded. */
import type { Clock } from '../../../host/clock/port.ts';
import type { Files } from '../../../host/files/port.ts';
import type { JobResult, Units } from '../../../host/units/port.ts';
import { changedKeys, isKeyFile } from '../../../lib/changed-keys.ts';
import { OperatorError } from '../../../model/errors.ts';
import { journalExcerpt, journalLines } from '../../../model/journal-excerpt.ts';
import type { Once } from '../../../model/program.ts';
import type { Secret } from '../../../model/secret.ts';
import type { AgentState, LoadedRecord } from '../../../model/state.ts';
import type { UnitState } from '../../../model/units.ts';
import { type Executor, type Executors, type StepContext, type StepEffect, within } from '../executor.ts';

/** ms. */
export interface UnitTimes {
  readonly startTimeoutMs: number;
  readonly stopTimeoutMs: number;
  readonly reloadTimeoutMs: number;
}

/** ms to wait after a reload, to see whether the process crashes on its new settings. */
const RELOAD_WATCH_MS = 500;
/** Timeout for requests that systemd answers at once, ms. */
const MANAGER_MS = 30_000;

interface Deps {
  readonly units: Units;
  readonly files: Pick<Files, 'kept' | 'text'>;
  readonly clock: Clock;
  readonly times: UnitTimes;
  /** To hide in what a unit has logged. */
  readonly secrets: () => readonly Secret[];
}

const failed = ({ secrets }: Deps, what: string, job: JobResult): OperatorError => {
  const { unit } = job;
  const state = `${unit.active}, ${unit.sub}, result ${unit.result}`;
  return new OperatorError(
    job.result === 'timeout' ? 'tempfail' : 'failed',
    `${what} of ${unit.name}: ${job.result} (${state}); ${journalExcerpt(unit.name, job.journal, secrets())}`,
    `journalctl -u ${unit.name}`,
  );
};

const remember =
  (unit: string, loaded: LoadedRecord) =>
  (state: AgentState): AgentState => ({ ...state, loaded: { ...state.loaded, [unit]: loaded } });

interface Start extends Pick<LoadedRecord, 'cold' | 'hot'> {
  readonly unit: string;
  readonly once?: Once;
}

const rememberRun = ({ unit, cold, hot, once }: Start, invocation: string) =>
  remember(unit, { cold, hot, invocation, ...(once?.boot !== undefined && { boot: once.boot }) });

/** Forgets that a run-once unit ran in this boot: the agent may start again what it has stopped itself. */
const forgetBoot =
  (unit: string) =>
  (state: AgentState): AgentState => {
    const record = state.loaded[unit];
    if (record?.boot === undefined) return state;
    const { boot: _, ...rest } = record;
    return remember(unit, rest)(state);
  };

const stateOf = async (units: Units, unit: string, context: StepContext): Promise<UnitState> => {
  const [state] = await units.states([unit], within(context, MANAGER_MS));
  if (state !== undefined) return state;
  throw new OperatorError('unavailable', `systemd does not answer for ${unit}`, `systemctl status ${unit}`);
};

/** A unit that is still starting has not failed. The next reading sees it, and the stage's timeout limits the wait. */
const comesUp = ({ result, unit }: JobResult): boolean =>
  result === 'done' || (result === 'timeout' && unit.active === 'activating');

/** Records a start, or throws. A run-once program counts as having run even if it exits before its start is confirmed. */
const started = async (
  deps: Deps,
  verb: string,
  step: Start,
  job: JobResult,
  context: StepContext,
): Promise<StepEffect> => {
  const record = rememberRun(step, job.unit.invocation);
  if (comesUp(job)) return { changed: true, record };
  if (step.once !== undefined && job.unit.active === 'failed') await context.record(record);
  throw failed(deps, verb, job);
};

const starting =
  (deps: Deps): Executor<'unit.start'> =>
  async (step, context) => {
    const { units, times } = deps;
    const { unit, cold, hot } = step;
    const before = await stateOf(units, unit, context);
    // The unit was started from outside, with the files of that time. The next pass determines what it has loaded.
    if (before.active === 'active') return { changed: true };
    const job = await units.start(unit, within(context, times.startTimeoutMs));
    if (cold !== undefined && hot !== undefined)
      return started(deps, 'start', { ...step, cold, hot }, job, context);
    if (!comesUp(job)) throw failed(deps, 'start', job);
    return { changed: true };
  };

const restarting =
  (deps: Deps): Executor<'unit.restart'> =>
  async (step, context) => {
    const { units, times } = deps;
    const { unit } = step;
    const first = await units.restart(unit, within(context, times.stopTimeoutMs + times.startTimeoutMs));
    // A slow shutdown has not failed, and systemd goes on with the job. A later pass finds what the next process has loaded.
    if (first.result === 'timeout' && first.unit.active === 'deactivating') return { changed: true };
    // A start limit reached with other files says nothing about these. Starting a failed unit resets the count.
    const isRefused = first.unit.active === 'failed' && first.unit.result === 'start-limit-hit';
    const job = isRefused ? await units.start(unit, within(context, times.startTimeoutMs)) : first;
    return started(deps, 'restart', step, job, context);
  };

/** A reload that the process did not survive is a failure, also when Restart= has brought it back since. */
const reloading =
  (deps: Deps): Executor<'unit.reload'> =>
  async ({ unit, cold, hot, afterMs = 0 }, context): Promise<StepEffect> => {
    const { units, clock, times } = deps;
    const before = await stateOf(units, unit, context);
    const ageMs = Math.max(0, clock.now().wall - (before.startedAt ?? 0));
    if (ageMs < afterMs) await clock.sleep(afterMs - ageMs, context.signal);
    const job = await units.reload(unit, within(context, times.reloadTimeoutMs));
    if (job.result !== 'done') throw failed(deps, 'reload', job);
    await clock.sleep(RELOAD_WATCH_MS, context.signal);
    const after = await stateOf(units, unit, context);
    if (after.active !== 'active' || after.invocation !== before.invocation) {
      const journal = await units.journal(unit, 10, within(context, MANAGER_MS));
      throw failed(deps, 'reload', { result: 'the process did not survive it', unit: after, journal });
    }
    return { changed: true, record: remember(unit, { cold, hot, invocation: after.invocation }) };
  };

const MOST_KEYS = 8;

/** The changed keys, without values, which may be secret. In a key file, what comes before a `=` is secret too. */
const keysChangedIn = async (files: Deps['files'], path: string): Promise<readonly string[]> => {
  if (isKeyFile(path)) return [];
  const [before, now] = await Promise.all([files.kept(path), files.text(path)]).catch(() => []);
  return before === undefined || now === undefined ? [] : changedKeys(before, now);
};

const rejecting =
  ({ units, files, secrets }: Deps): Executor<'files.reject'> =>
  async ({ record, ask }, context) => {
    const excerpts = await Promise.all(
      ask.map(async (unit) =>
        journalExcerpt(unit, await units.journal(unit, journalLines, within(context, MANAGER_MS)), secrets()),
      ),
    );
    const keys = await Promise.all(record.changed.map((path) => keysChangedIn(files, path)));
    const named =
      keys.flat().length === 0 || ask.length === 0
        ? []
        : [`changed: ${keys.flat().slice(0, MOST_KEYS).join(', ')}`];
    const rejected = { ...record, because: [...named, record.because, ...excerpts].join('; ') };
    return {
      changed: false,
      record: (state) => ({ ...state, rejected: { ...state.rejected, [context.stage]: rejected } }),
    };
  };

type Kinds = 'files.reject' | 'systemd.reload' | Extract<keyof Executors, `unit.${string}`>;

export const unitExecutors = (deps: Deps): Pick<Executors, Kinds> => {
  const { units, times } = deps;
  return {
    'systemd.reload': async (_step, context) => {
      await units.daemonReload(within(context, MANAGER_MS));
      return { changed: true };
    },
    'unit.enable': async ({ unit }, context) => {
      await units.enable(unit, within(context, MANAGER_MS));
      return { changed: true };
    },
    'unit.disable': async ({ unit }, context) => {
      await units.disable(unit, within(context, MANAGER_MS));
      return { changed: true };
    },
    'unit.start': starting(deps),
    'unit.stop': async ({ unit }, context) => {
      const job = await units.stop(unit, within(context, times.stopTimeoutMs));
      if (job.result !== 'done') throw failed(deps, 'stop', job);
      return { changed: true, record: forgetBoot(unit) };
    },
    'files.reject': rejecting(deps),
    'unit.reload': reloading(deps),
    'unit.restart': restarting(deps),
    'unit.loaded': async (step) => ({ changed: false, record: rememberRun(step, step.invocation) }),
  };
};
