/** Checks the age of the newest backup, from what this host's timer run noted. Pure. */
import { showDuration } from '../../lib/quantity.ts';
import type { BackupJobStatus } from '../../model/backup-status.ts';
import { type CheckVerdict, defineCheck } from './check-verdict.ts';

/** Thresholds, as multiples of the backup interval. */
const late = { degraded: 1.5, fail: 3 };
/** The timer counts as stopped after four missed runs; in ms. */
const timerStaleMs = 3_600_000;
/** Grace period in ms. The first run comes at a minute that differs by host, and may have to make the first backup. */
const newMs = 1_800_000;

/** The unit that makes a cluster's backups. A standalone server passes its own. */
const shared = 'hostkeel-backup';

/** Why the next backup is not there yet, as far as this host knows. */
const reasonOf = (
  { at, making, failed, unseen, idle }: BackupJobStatus,
  now: number,
  unit: string,
): string => {
  const more = `journalctl -u ${unit}`;
  const ago = (then: number): string => `${showDuration(now - then)} ago`;
  if (making !== undefined) return `a backup is running here, started ${ago(making)}: ${more}`;
  const problem = unseen ?? failed;
  if (problem !== undefined)
    return `the last run here failed ${ago(problem.at)}: ${problem.because}: ${more}`;
  if (now - at > timerStaleMs)
    return `the timer last ran here ${ago(at)}: systemctl restart --no-block ${unit}.timer`;
  if (unit !== shared && idle === undefined) return `no run failed: ${more}`;
  return `${idle === undefined ? 'no run failed here' : `not made here: ${idle}`}; see agent check on the other hosts`;
};

/** Why even a new backup may not bring the data back. */
const doubtOf = ({ newest, obstacles, unrestorable, gap }: BackupJobStatus): string | undefined => {
  const [obstacle] = obstacles?.found ?? [];
  if (obstacle !== undefined) return `${obstacle.because}: ${obstacle.remedy}`;
  if (gap !== undefined && gap.after === newest?.id) return gap.because;
  return (
    unrestorable &&
    `${newest?.id} has failed its verification: ${unrestorable}; fix that, then run agent backup now`
  );
};

const backupCheck = (every: number) =>
  defineCheck(
    'backup',
    'member',
    `at most ${showDuration(every * late.degraded)} old`,
    'that it restores: agent backup verify',
  );

const isNew = (since: number, now: number): boolean => now >= since && now - since < newMs;

/** The verdict before the timer's first run. `since`: the earliest time at which it could have run. */
export const noBackupRunVerdict = (since: number, every: number, now: number, unit = shared): CheckVerdict =>
  isNew(since, now)
    ? backupCheck(every)('pass', 'not seen yet', "the timer's first run is due within 15 minutes")
    : backupCheck(every)(
        'unknown',
        'not seen',
        `the timer has not run yet: systemctl start --no-block ${unit}`,
      );

/** The verdict on the newest backup's age. `every`: the backup interval in ms. `now`: the host's wall clock. */
export const backupAgeVerdict = (
  status: BackupJobStatus,
  every: number,
  now: number,
  unit = shared,
): CheckVerdict => {
  const say = backupCheck(every);
  const { newest, since, failed, unseen, gap } = status;
  const doubt = doubtOf(status);
  if ((newest ?? failed ?? unseen ?? doubt) === undefined && isNew(since, now))
    return say('pass', 'none yet', 'the timer started less than half an hour ago');
  const age = Math.max(0, now - (newest?.at ?? since));
  const isLate = age >= every * late.degraded;
  const outcome =
    age >= every * late.fail
      ? 'fail'
      : isLate || newest === undefined || doubt !== undefined
        ? 'degraded'
        : 'pass';
  const found = newest === undefined ? 'none' : `${showDuration(age)} old`;
  const because = outcome === 'pass' ? `${newest?.id} is complete` : (doubt ?? reasonOf(status, now, unit));
  return {
    ...say(outcome, found, because),
    backupFailed: (failed ?? unseen) !== undefined,
    ...(gap && {
      archiveGap: true,
      warning: {
        kind: 'limits',
        because: gap.because,
        remedy: 'test the newest backup: agent backup verify --logs',
      },
    }),
    measure: {
      name: 'backup_age_seconds',
      help: 'Age of the newest complete backup; -1 when there is none.',
      value: newest === undefined ? -1 : Math.round(age / 1_000),
    },
  };
};
