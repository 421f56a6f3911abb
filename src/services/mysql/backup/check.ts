/**
 * The health checks of backups. They read the files that this host's timer runs leave, and never query the backup target.
 */
import { outdatedPeers } from '../../../cluster/members/upgraded.ts';
import type { Files } from '../../../host/files/port.ts';
import {
  type ArchiveJobStatus,
  archiveStatusFile,
  decodeArchiveStatus,
} from '../../../model/archive-status.ts';
import type { Timing } from '../../../model/backup.ts';
import {
  type BackupHold,
  type BackupStart,
  backupStartFile,
  decodeBackupStart,
} from '../../../model/backup-start.ts';
import { type BackupJobStatus, backupStatusFile, decodeBackupStatus } from '../../../model/backup-status.ts';
import type { Facts } from '../../../model/facts.ts';
import { stateDirectory } from '../../../model/places.ts';
import type { Instant } from '../../../model/time.ts';
import type { Outcome, Verdict } from '../../../model/verdict.ts';
import { decodeVerificationStatus, verificationStatusFile } from '../../../model/verification-status.ts';
import { type CheckVerdict, defineCheck } from '../../common/check-verdict.ts';
import { backupAgeVerdict, noBackupRunVerdict } from '../../common/verdict-backup.ts';
import { verificationVerdict } from '../../common/verdict-verification.ts';
import type { MysqlOptions } from '../options.ts';
import { logTimerPath, timerPath, verifyTimerPath } from './desired/backup-timer.ts';
import { backupOf } from './options.ts';
import { logArchiveVerdict } from './verdict-logs.ts';

type CheckFacts = Pick<Facts, 'at' | 'peers'>;

const unscheduled = defineCheck('backup', 'member', 'backups on schedule', 'that there is a backup');

const noted = (files: Files, name: string): Promise<string | undefined> =>
  files.read(`${stateDirectory}/${name}`).catch(() => undefined);

/** The status of the last timed archiving run; undefined before the first. */
export const readArchiveStatus = async (files: Files): Promise<ArchiveJobStatus | undefined> =>
  decodeArchiveStatus(await noted(files, archiveStatusFile));

/** The status of the last timed backup run; undefined before the first. */
export const readBackupStatus = async (files: Files): Promise<BackupJobStatus | undefined> =>
  decodeBackupStatus(await noted(files, backupStatusFile));

/** The earliest time at which the timer could have run. Its file may be older than the host's boot, as in an image. */
const beganAt = async (files: Files, path: string, { wall, mono }: Instant): Promise<number> => {
  const timer = await files.inspect(path).catch(() => undefined);
  return Math.max(wall - mono, timer?.changedAt ?? 0);
};

const ranks: readonly Outcome[] = ['pass', 'unknown', 'degraded', 'fail'];

/** Backups and binary logs share one check, which reports the worse outcome and keeps the backup's measurements. */
const worse = (backup: CheckVerdict, logs: CheckVerdict): CheckVerdict => {
  const isLogs = ranks.indexOf(logs.outcome) > ranks.indexOf(backup.outcome);
  return isLogs ? { ...backup, ...logs } : backup;
};

/** What the timers do on this host, and what they have noted about the default schedule. */
export const readTiming = async (
  options: MysqlOptions,
  files: Files,
): Promise<Timing & { readonly start?: BackupStart | undefined; readonly held?: BackupHold | undefined }> => {
  const settings = backupOf(options);
  if (settings === undefined) return {};
  const { whileHeld } = settings;
  const start = decodeBackupStart(await noted(files, backupStartFile));
  const held = whileHeld && start?.held;
  return { ...settings, ...(held && whileHeld), start, held };
};

/** A cluster that has just begun its schedule gets one interval for the first backup, and until then has no logs to follow one. */
const awaitsFirst = (
  since: number,
  every: number,
  status: BackupJobStatus | undefined,
  now: number,
): boolean =>
  now - since < every &&
  since - (status?.newest?.at ?? 0) >= every &&
  (status?.failed ?? status?.unseen) === undefined;

const checkMade = async (
  { schedule, logs, start }: Awaited<ReturnType<typeof readTiming>>,
  files: Files,
  at: Instant,
): Promise<readonly CheckVerdict[]> => {
  const every = schedule?.every;
  const status = await readBackupStatus(files);
  // A run that is held back notes nothing else.
  const began = async (path: string) => Math.max(await beganAt(files, path, at), start?.at ?? 0);
  if (every !== undefined && start?.since !== undefined && awaitsFirst(start.since, every, status, at.wall))
    return [unscheduled('pass', 'none yet', 'the schedule has just begun')];
  const found: CheckVerdict[] = [];
  if (every !== undefined)
    found.push(
      status === undefined
        ? noBackupRunVerdict(await began(timerPath), every, at.wall)
        : backupAgeVerdict(status, every, at.wall),
    );
  if (logs !== undefined)
    found.push(
      logArchiveVerdict({
        look: await readArchiveStatus(files),
        every: logs,
        began: await began(logTimerPath),
        backup: status?.newest?.at,
        now: at.wall,
      }),
    );
  return found.length < 2 ? found : [found.reduce(worse)];
};

/** It changes no outcome: the cluster is no worse off than its options ask for. */
const holdWarning = ({ backup }: MysqlOptions, held: BackupHold, base: CheckFacts): Verdict['warning'] => {
  const { what, on, off } =
    backup?.every === undefined
      ? {
          what: 'scheduled backups',
          on: backup?.logs === undefined ? 'every: 24h and logs: 1m' : 'every: 24h',
          off: 'every',
        }
      : { what: 'archived binary logs', on: 'logs: 1m', off: 'logs' };
  const { because, remedy } =
    outdatedPeers(base).length > 0
      ? { because: 'they wait until every agent is upgraded', remedy: 'upgrade the other agents' }
      : held;
  return {
    kind: 'limits',
    because: `there are no ${what} yet: ${because}`,
    remedy: `${remedy}; or under backup, set ${on} to begin all the same, or ${off}: never to do without`,
  };
};

/** The checks of backups and their verification; none for what is done only by hand. */
export const checkBackups = async (
  options: MysqlOptions,
  files: Files,
  base: CheckFacts,
): Promise<readonly CheckVerdict[]> => {
  const { at } = base;
  const timing = await readTiming(options, files);
  const { verify, held, start } = timing;
  const found = await checkMade(timing, files, at);
  const warning = held && holdWarning(options, held, base);
  const made = warning
    ? [{ ...(found[0] ?? unscheduled('pass', 'none scheduled', warning.because)), warning }]
    : found;
  const isAsked = options.backup?.verify !== undefined;
  const installed = (await files.inspect(verifyTimerPath).catch(() => undefined))?.changedAt;
  if (verify === undefined || (!isAsked && installed === undefined)) return made;
  const look = decodeVerificationStatus(await noted(files, verificationStatusFile));
  const began = Math.max(await beganAt(files, verifyTimerPath, at), start?.at ?? 0);
  const defaultSince = isAsked ? undefined : installed;
  return [...made, verificationVerdict({ look, verify, began, defaultSince, now: at.wall })];
};
