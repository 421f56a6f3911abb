/** Helpers for health checks: a profile reads its service once, and pure functions turn that reading into verdicts. */
import { runningMs } from '../../lib/running.ts';
import type { Reading } from '../../model/reading.ts';
import type { UnitState } from '../../model/units.ts';
import type { Level, Outcome, Verdict } from '../../model/verdict.ts';

export type CheckVerdict = Omit<Verdict, 'service' | 'durationMs'>;

/** Describes a check, and returns the function that builds its verdict. */
export const defineCheck =
  (check: string, level: Level, expected: string, doesNotProve: string) =>
  (outcome: Outcome, found: string, because: string): CheckVerdict => ({
    check,
    level,
    outcome,
    expected,
    found,
    because,
    doesNotProve,
  });

/** The verdict on the service's process, from the service manager's state. */
export const unitStateVerdict = (
  say: ReturnType<typeof defineCheck>,
  unit: Reading<UnitState>,
  manager = 'systemd',
): CheckVerdict => {
  if (unit.kind === 'unknown') return say('unknown', 'not seen', unit.because);
  const { active, sub, result, load } = unit.value;
  // systemd would report the result "success" for a unit that never ran.
  if (load !== 'loaded') return say('fail', load, `${manager} cannot load the unit`);
  const found = `${active} (${sub})`;
  if (active === 'active') return say('pass', found, `${manager} says so`);
  const changing = active === 'activating' || active === 'reloading';
  if (active === 'inactive' && result === 'success')
    return say('fail', found, 'it was stopped, or has not been started');
  return say(changing ? 'degraded' : 'fail', found, `${manager}'s result is ${result}`);
};

/** I/O: runs `run` once, and gives all of its verdicts the same duration. */
export const timed = async (
  service: string,
  run: () => Promise<readonly CheckVerdict[]>,
): Promise<readonly Verdict[]> => {
  const began = runningMs();
  const verdicts = await run();
  const durationMs = Math.round(runningMs() - began);
  return verdicts.map((verdict) => ({ service, ...verdict, durationMs }));
};
