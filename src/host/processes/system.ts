/** The `Processes` adapter: child processes, and transient units for what must run outside the agent's sandbox. */
import type { CallContext } from '../../model/call.ts';
import { runChild } from './child.ts';
import type { Processes } from './port.ts';
import { runArguments } from './transient.ts';

let serial = 0;

const transient: Processes['runTransient'] = async (argv, options, ctx) => {
  serial += 1;
  const unit = `hostkeel-run-${process.pid}-${serial}.service`;
  const full = [...runArguments(unit, ctx, options), ...argv];
  // The deadline is a little longer than the unit's own, because the unit's result is more informative.
  const started = performance.now();
  const result = await runChild(full, { ...ctx, deadlineMs: ctx.deadlineMs + 2_000 }).catch(
    async (error: unknown) => {
      if (ctx.signal.aborted) await stopUnit(unit);
      throw error;
    },
  );
  // RuntimeMaxSec= counts in whole seconds, and its end looks to systemd-run like any other failure.
  const late = result.code !== 0 && performance.now() - started >= ctx.deadlineMs;
  return { ...result, timedOut: result.timedOut || late };
};

/** Killing systemd-run does not stop the unit that it started. */
const stopUnit = async (unit: string): Promise<void> => {
  const limits: CallContext = { signal: new AbortController().signal, deadlineMs: 5_000 };
  await runChild(['systemctl', 'stop', '--no-block', unit], limits).catch(() => undefined);
};

export const systemProcesses = (): Processes => ({
  run: (argv, options, ctx) => runChild(argv, { ...options, ...ctx }),
  runTransient: transient,
});
