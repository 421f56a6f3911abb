/** Runs one systemd job: enqueues it with --no-block, then polls the unit's state for the result. */
import { again, poll } from '../../lib/poll.ts';
import type { CallContext } from '../../model/call.ts';
import type { Clock } from '../clock/port.ts';
import type { Read } from './bus-show.ts';
import type { JobResult } from './port.ts';
import type { Shown } from './show.ts';
import type { Systemctl } from './systemctl.ts';

export type Verb = 'start' | 'stop' | 'restart' | 'reload';

/** Ms between polls. They are short at first, because most jobs are quick. */
const POLLS_MS: readonly number[] = [20, 40, 80, 120];
const SLOW_POLL_MS = 200;
/** Lines of the journal that go with a failure. */
const JOURNAL_LINES = 15;

/** systemd reports a job's result only to listeners on D-Bus. So the result is derived from the unit's state. */
export const resultOf = (verb: Verb, { state, reloadResult }: Shown): string => {
  if (verb === 'stop') {
    return state.active === 'inactive' || state.active === 'failed' ? 'done' : 'canceled';
  }
  if (verb === 'reload') {
    if (state.active !== 'active') return 'failed';
    return reloadResult === '' || reloadResult === 'success' ? 'done' : 'failed';
  }
  if (state.active === 'active' || state.active === 'reloading') return 'done';
  if (state.active === 'failed' || state.result !== 'success') return 'failed';
  return 'done';
};

/** A finished oneshot and a unit whose dependency failed are both inactive. The journal tells them apart. */
const refinedBy = (result: string, { state }: Shown, journal: readonly string[]): string => {
  if (result !== 'done' || state.active !== 'inactive') return result;
  return /: Job \S+ failed with result '(\w+)'/.exec(journal.at(-1) ?? '')?.[1] ?? result;
};

interface Tools {
  readonly systemctl: Systemctl;
  readonly show: Read<Shown>;
  readonly clock: Clock;
  readonly journal: (unit: string, lines: number, ctx: CallContext) => Promise<readonly string[]>;
}

const one = async (tools: Tools, unit: string, ctx: CallContext): Promise<Shown> => {
  const [shown] = await tools.show([unit], ctx);
  if (shown === undefined) throw new Error(`systemctl showed nothing for ${unit}`);
  return shown;
};

/** A service between two attempts of Restart= has no job, but is not running yet either. */
const hasSettled = (verb: Verb, { busy, state }: Shown): boolean =>
  !busy && (verb === 'stop' || (state.active !== 'deactivating' && state.active !== 'reloading'));

const awaitJob = (tools: Tools, verb: Verb, unit: string, ctx: CallContext): Promise<Shown | 'timeout'> => {
  const everyMs = (attempts: number): number => POLLS_MS[attempts - 1] ?? SLOW_POLL_MS;
  return poll(
    { everyMs, withinMs: ctx.deadlineMs, clock: tools.clock, signal: ctx.signal },
    async (isOver) => {
      const shown = await one(tools, unit, ctx);
      if (hasSettled(verb, shown)) return shown;
      return isOver() ? ('timeout' as const) : again;
    },
  );
};

/**
 * Never throws for a job that failed: the result says so, with the journal. At the deadline the result is
 * `timeout`, and systemd goes on with the job by itself.
 */
export const runJob = async (
  tools: Tools,
  verb: Verb,
  unit: string,
  ctx: CallContext,
): Promise<JobResult> => {
  const before = await one(tools, unit, ctx);
  // `failed` and a hit start limit both refuse a new start until they are reset.
  if (before.state.active === 'failed' && (verb === 'start' || verb === 'restart'))
    await tools.systemctl(['reset-failed', '--', before.state.name], ctx);
  await tools.systemctl([verb, '--no-block', '--', unit], ctx);
  const after = await awaitJob(tools, verb, unit, ctx);
  const shown = after === 'timeout' ? await one(tools, unit, ctx) : after;
  const result = after === 'timeout' ? 'timeout' : resultOf(verb, shown);
  if (result === 'done' && (verb === 'stop' || shown.state.active !== 'inactive')) {
    return { result, unit: shown.state, journal: [] };
  }
  const journal = await tools.journal(unit, JOURNAL_LINES, ctx);
  return { result: refinedBy(result, shown, journal), unit: shown.state, journal };
};
