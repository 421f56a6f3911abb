/** Whether the default schedule of MySQL's backups has begun. The timers' runs note it for the agent, which never reads the target. */
import { decodeJobStatus } from './job-status.ts';

/** Why the schedule does not begin by itself. */
export interface BackupHold {
  readonly because: string;
  readonly remedy: string;
}

export interface BackupStart {
  readonly v: 1;
  /** When this was noted, ms since 1970. */
  readonly at: number;
  /** The folder of the target that it is about. */
  readonly where: string;
  /** Absent: it has begun. */
  readonly held?: BackupHold;
  /** When a cluster that ran without the schedule began it. */
  readonly since?: number | undefined;
}

/** Below the agent's state directory. */
export const backupStartFile = 'backup-start.json';

export const decodeBackupStart = decodeJobStatus<BackupStart>;
