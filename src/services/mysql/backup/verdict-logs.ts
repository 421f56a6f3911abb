/** Checks that binary logs are archived in time, from what this host's timer run noted. Pure; times in ms. */
import { showDuration } from '../../../lib/quantity.ts';
import type { ArchiveJobStatus } from '../../../model/archive-status.ts';
import { type CheckVerdict, defineCheck } from '../../common/check-verdict.ts';

/** Long enough for another host to take over and to store a log of the largest size. */
const lateMs = (every: number): number => 3 * every + 600_000;

/** The same where this host's own run has failed, so that there is a cause to name. */
const failingMs = (every: number): number => 3 * Math.max(every, 60_000);

const reasonOf = ({ at, failed }: ArchiveJobStatus, late: number, now: number): string => {
  const ago = (then: number): string => `${showDuration(Math.max(0, now - then))} ago`;
  if (failed !== undefined)
    return `the last run here failed ${ago(failed.at)}: ${failed.because}: journalctl -u hostkeel-logs`;
  if (now - at >= late)
    return `the timer last ran here ${ago(at)}: systemctl restart --no-block hostkeel-logs.timer`;
  return 'no run failed here; see agent check on the other hosts';
};

export interface LogsInput {
  /** Undefined before the first run. */
  readonly look: ArchiveJobStatus | undefined;
  /** From one run to the next. */
  readonly every: number;
  /** The earliest time at which this host's timer could have run. */
  readonly began: number;
  /** When the newest backup was stored, as far as this host knows. */
  readonly backup: number | undefined;
  readonly now: number;
}

export const logArchiveVerdict = ({ look, every, began, backup, now }: LogsInput): CheckVerdict => {
  const late = lateMs(every);
  const say = defineCheck(
    'backup',
    'member',
    `binary logs stored within ${showDuration(late)}`,
    'that they restore',
  );
  // After a reboot the last run is old, but the next one comes at once.
  const age = now - Math.max(began, look?.waiting?.since ?? look?.at ?? 0);
  if (look === undefined)
    return age < late
      ? say('pass', 'not seen yet', "the timer's first run is due soon")
      : say('unknown', 'not seen', 'the timer has not run yet: systemctl start --no-block hostkeel-logs');
  if (age >= (look.failed === undefined ? late : failingMs(every)))
    return say(
      age >= 4 * late ? 'fail' : 'degraded',
      `late by ${showDuration(age)}`,
      reasonOf(look, late, now),
    );
  const { hole, obstacles, unbacked } = look;
  if (unbacked !== undefined)
    return say(
      now - unbacked < late ? 'pass' : 'degraded',
      'none is stored',
      'archived binary logs need a base backup, and this cluster has none yet: agent backup now on a replica',
    );
  // If no timer run lists the backups, a gap is reported for a day.
  if (hole !== undefined && hole.at > (backup ?? now - 86_400_000))
    return say(
      'degraded',
      `binary logs from ${hole.from || 'the first transaction'} to ${hole.to} are lost`,
      'point-in-time recovery past the gap needs a new backup: agent backup now',
    );
  const [obstacle] = obstacles?.found ?? [];
  if (obstacle !== undefined) return say('degraded', obstacle.because, obstacle.remedy);
  return say('pass', 'stored in time', 'as of the last run here');
};
