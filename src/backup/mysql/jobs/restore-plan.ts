/** Works out what `agent restore` will do, before anything is fetched. */
import type { RestorePlan } from '../../report/restore-plan.ts';
import type { Plan } from '../binlogs/plan.ts';
import { limitsOf, type RestoreGoal } from '../binlogs/to.ts';
import { authenticate } from '../full/open.ts';
import { accept, measureRestore, named, type RestoreOptions } from '../full/restore.ts';

interface Wanted extends Pick<Plan, 'steps' | 'whole'> {
  readonly to: RestoreGoal | undefined;
}

/** The times of a log are in its manifest; that of a single transaction is known once the log is read. */
const untilOf = ({ steps, whole }: Wanted): string | undefined =>
  Number.isFinite(whole) ? new Date(whole).toISOString() : steps.at(-1)?.log.last;

/**
 * Finds early what would fail the restore hours later. The key changes between logs, so the first and last log are enough.
 */
const tryOpening = async (restore: RestoreOptions, { steps }: Wanted): Promise<void> => {
  const { manifest, signal } = restore;
  await named(manifest, signal, () => accept(restore));
  const logs = steps.map(({ log }) => log);
  const ends = new Set([manifest, ...logs.slice(0, 1), ...logs.slice(-1)]);
  for (const one of ends) await authenticate(one, restore);
};

export const planAhead = async (
  into: string,
  restore: RestoreOptions,
  wanted: Wanted,
): Promise<RestorePlan> => {
  const { to, steps } = wanted;
  const room = await measureRestore(into, restore);
  await tryOpening(restore, wanted);
  if (to === undefined) return { directory: into, ...room };
  const until = untilOf(wanted);
  // A log with nothing before the moment is not counted. It only shows what is left out.
  const { moment, through } = limitsOf(to);
  const replayed = steps.filter(({ log }) => Date.parse(log.first) < moment);
  return {
    directory: into,
    logs: replayed.length,
    ...(until === undefined ? {} : { until }),
    ...(through === undefined ? {} : { through }),
    ...room,
  };
};
