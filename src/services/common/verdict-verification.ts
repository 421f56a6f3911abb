/** Checks when a backup was last verified by a restore, from what this host's timer run noted. Pure; times in ms. */
import { showDuration } from '../../lib/quantity.ts';
import type { VerificationJobStatus } from '../../model/verification-status.ts';
import { type CheckVerdict, defineCheck } from './check-verdict.ts';

/** Thresholds, as multiples of the interval between verifications. */
const late = { degraded: 1.5, fail: 3 };
/** The timer counts as stopped after three missed runs. */
const timerStaleMs = 3 * 3_600_000;

/** The unit that verifies a cluster's backups. A standalone server passes its own. */
const shared = 'hostkeel-proof';

/** Why the next verification has not succeeded yet, as far as this host knows. */
const reasonOf = (
  { at, proving, failed, unseen, idle }: VerificationJobStatus,
  now: number,
  unit: string,
): string => {
  const more = `journalctl -u ${unit}`;
  const ago = (then: number): string => `${showDuration(Math.max(0, now - then))} ago`;
  if (proving !== undefined)
    return `${proving.id} is being restored here, started ${ago(proving.at)}: ${more}`;
  if (unseen !== undefined) return `the last run here failed ${ago(unseen.at)}: ${unseen.because}: ${more}`;
  if (failed !== undefined)
    return `${failed.id} could not be verified here ${ago(failed.at)}: ${failed.because}: ${more}`;
  if (now - at > timerStaleMs)
    return `the timer last ran here ${ago(at)}: systemctl restart --no-block ${unit}.timer`;
  if (unit !== shared && idle === undefined) return `no run failed: ${more}`;
  return `${idle === undefined ? 'none failed here' : `not verified here: ${idle}`}; see agent check on the other hosts`;
};

export interface VerificationCheckInput {
  /** What the timer's last run noted; undefined before the first run. */
  readonly look: VerificationJobStatus | undefined;
  /** The interval between verifications. */
  readonly verify: number;
  /** The earliest time at which this host's timer could have run. */
  readonly began: number;
  /** When the timer was installed, if no option asks for it. */
  readonly defaultSince?: number | undefined;
  readonly now: number;
}

export const verificationVerdict = (
  { look, verify, began, defaultSince, now }: VerificationCheckInput,
  unit = shared,
): CheckVerdict => {
  const expected = `a backup verified at most ${showDuration(verify * late.degraded)} ago`;
  const say = defineCheck('backup-proof', 'member', expected, 'that newer backups restore too');
  if (look === undefined)
    return now - began < timerStaleMs
      ? say('pass', 'not seen yet', "the timer's first run is due within an hour")
      : say('unknown', 'not seen', `the timer has not run yet: systemctl start --no-block ${unit}`);
  const { proved, failed, since } = look;
  const age = Math.max(0, now - (proved?.at ?? since));
  const isLate = age >= verify * late.degraded;
  const isBad = isLate || failed !== undefined;
  // A verification that nobody asked for degrades no cluster until it has worked once, unless it finds a backup unusable.
  const hasNotBegun =
    defaultSince !== undefined &&
    (proved === undefined || defaultSince - proved.at >= verify * late.degraded) &&
    (failed === undefined || failed.isUnfit === true);
  const rated = age >= verify * late.fail ? 'fail' : isBad ? 'degraded' : 'pass';
  const outcome = hasNotBegun ? 'pass' : rated;
  const reason = reasonOf(look, now, unit);
  const found = proved === undefined ? 'none verified' : `verified ${showDuration(age)} ago`;
  const good =
    proved === undefined
      ? `verification was enabled ${showDuration(age)} ago`
      : `${proved.id} was restored, and every table read`;
  return {
    ...say(outcome, found, isBad ? reason : good),
    ...(hasNotBegun &&
      isBad && {
        warning: {
          kind: 'limits',
          because: `the backups are not verified: ${reason}`,
          remedy: 'fix the cause, and run agent backup verify; or set backup.verify: never',
        },
      }),
    measure: {
      name: 'backup_proved_age_seconds',
      help: 'Time since a backup was last restored and checked; -1 when none was.',
      value: proved === undefined ? -1 : Math.round(age / 1_000),
    },
  };
};
