/**
 * One run of a job that a timer starts on every host: a backup, the archiving of binary logs, or a verification. The run polls the
 * target, does the work if it is due and this host's turn, and notes what it saw for the daemon.
 */
import type { Lock } from '../../../host/lock/agent.ts';
import { messageOf } from '../../../lib/message.ts';
import type { BackupSettings } from '../../../model/backup.ts';
import type { Notes } from '../../../model/job-status.ts';
import type { BackupOptions } from '../../backups.ts';
import type { Job } from '../../runner/job.ts';
import { runJob } from '../../runner/job.ts';
import { hasBegun } from './default-schedule.ts';
import { findTarget, type Target } from './target.ts';

export interface JobRun<Status, Every> {
  readonly target: Target;
  readonly every: Every;
  readonly notes: Notes<Status>;
  readonly signal: AbortSignal;
}

type Failure<Status> = (status: Status, because: string, now: number) => Status;

export interface ScheduledJob<Status, Every, Options, Report> extends Job<Status> {
  /** Undefined if the configuration does not ask for the job. */
  readonly everyOf: (settings: BackupSettings) => Every | undefined;
  /** Notes that the target could not be opened. */
  readonly unseen: Failure<Status>;
  /** Undefined if there was nothing to do on this host. It may release the lock. */
  readonly run: (run: Options & JobRun<Status, Every>, lock: Lock) => Promise<Report | undefined>;
}

/** Notes the failure and rethrows. On a full disk only the journal has it. An abort is left to be noted like a kill. */
export const noteFailure = async <Status>(
  { notes, signal }: Pick<JobRun<Status, unknown>, 'notes' | 'signal'>,
  next: Failure<Status>,
  error: unknown,
): Promise<never> => {
  signal.throwIfAborted();
  await notes.write(next(notes.now, messageOf(error), Date.now())).catch(() => undefined);
  throw error;
};

/** While the default schedule is held back, its settings have only what the options ask for. */
const scheduledTarget = async (options: BackupOptions): Promise<Target | undefined> => {
  const target = await findTarget(options);
  if (target?.settings.whileHeld === undefined || (await hasBegun(target, options))) return target;
  return { ...target, settings: { ...target.settings, ...target.settings.whileHeld } };
};

export const runScheduled = <Status extends { readonly v: 1 }, Every, Options extends BackupOptions, Report>(
  job: ScheduledJob<Status, Every, Options, Report>,
  options: Options,
): Promise<Report | undefined> =>
  runJob(options, { ...job, givesWay: true }, async (notes, lock) => {
    const target = await scheduledTarget(options).catch((error: unknown) =>
      noteFailure({ ...options, notes }, job.unseen, error),
    );
    const every = target && job.everyOf(target.settings);
    if (target === undefined || every === undefined) return undefined;
    return job.run({ ...options, target, every, notes }, lock);
  });
