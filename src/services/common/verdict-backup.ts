/** Checks the age of the newest backup, from what this host's timer run noted. Pure. */
import { showDuration } from '../../lib/quantity.ts';
import type { BackupLook } from '../../model/backup-look.ts';
import { type Judgement, judge } from './judgement.ts';

/** Thresholds, as multiples of the backup interval. */
const late = { degraded: 1.5, fail: 3 };
/** Four runs of the timer, ms. */
const silentMs = 3_600_000;
/** Grace period in ms. The first run comes at a minute that differs by host, and may have to make the first backup. */
const newMs = 1_800_000;

/** The unit of a cluster's runs. A server that has no peers names its own. */
const shared = 'hostkeel-backup';

/** Why the next backup is not there yet, as far as this host knows. */
const reasonOf = ({ at, making, failed, unseen, idle }: BackupLook, now: number, unit: string): string => {
  const more = `journalctl -u ${unit}`;
  const ago = (then: number): string => `${showDuration(now - then)} ago`;
  if (making !== undefined) return `one is being made here, begun ${ago(making)}: ${more}`;
  const trouble = unseen ?? failed;
  if (trouble !== undefined)
    return `the last run here failed ${ago(trouble.at)}: ${trouble.because}: ${more}`;
  if (now - at > silentMs)
    return `this host looked ${ago(at)} for the last time: systemctl status ${unit}.timer`;
  if (unit !== shared) return `no run failed: ${more}`;
  return `${idle === undefined ? 'no run failed here' : `not made here: ${idle}`}; see agent check on the other hosts`;
};

/** Why even a new backup may not bring the data back. */
const doubtOf = ({ newest, obstacles, unrestorable }: BackupLook): string | undefined => {
  const [obstacle] = obstacles?.found ?? [];
  if (obstacle !== undefined) return `${obstacle.because}: ${obstacle.remedy}`;
  return (
    unrestorable &&
    `${newest?.id} has failed its verification: ${unrestorable}; mend that, then run agent backup now`
  );
};

const asked = (every: number) =>
  judge(
    'backup',
    'member',
    `at most ${showDuration(every * late.degraded)} old`,
    'that it restores: agent backup verify',
  );

const isNew = (since: number, now: number): boolean => now >= since && now - since < newMs;

/** The verdict before any run. `since`: the earliest time at which the timer could have run. The rest is as below. */
export const judgeUnseen = (since: number, every: number, now: number, unit = shared): Judgement =>
  isNew(since, now)
    ? asked(every)('pass', 'not seen yet', 'this host looks within 15 minutes for the first time')
    : asked(every)('unknown', 'not seen', `no run has looked yet: systemctl start --no-block ${unit}`);

/** `every`: from one backup to the next, ms. `now`: by the clock of the host. */
export const judgeBackup = (look: BackupLook, every: number, now: number, unit = shared): Judgement => {
  const say = asked(every);
  const { newest, since, failed, unseen } = look;
  const doubt = doubtOf(look);
  if ((newest ?? failed ?? unseen ?? doubt) === undefined && isNew(since, now))
    return say('pass', 'none yet', 'this host began to look less than half an hour ago');
  const age = Math.max(0, now - (newest?.at ?? since));
  const isLate = age >= every * late.degraded;
  const outcome =
    age >= every * late.fail
      ? 'fail'
      : isLate || newest === undefined || doubt !== undefined
        ? 'degraded'
        : 'pass';
  const found = newest === undefined ? 'none' : `${showDuration(age)} old`;
  const because = outcome === 'pass' ? `${newest?.id} is whole` : (doubt ?? reasonOf(look, now, unit));
  return {
    ...say(outcome, found, because),
    measure: {
      name: 'backup_age_seconds',
      help: 'Age of the newest complete backup; -1 when there is none.',
      value: newest === undefined ? -1 : Math.round(age / 1_000),
    },
  };
};
