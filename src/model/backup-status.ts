/** What this host last saw of the backups. A scheduled run writes it for the agent, whose loop never reads the target. */

import type { ObstaclesSeen } from './backup.ts';
import { decodeJobStatus } from './job-status.ts';

interface Failure {
  readonly at: number;
  readonly because: string;
  /** In a PostgreSQL cluster: the primary that this server followed, or empty. The failure costs it no turn with another. */
  readonly source?: string;
}

export interface BackupJobStatus {
  readonly v: 1;
  /** When this host first checked the target. Like all times here, ms since 1970 on this host's clock. */
  readonly since: number;
  /** When the target was last read. */
  readonly at: number;
  /** The newest backup that can be restored; absent if there is none. */
  readonly newest?: { readonly id: string; readonly at: number };
  /** When the backup that this host is making began. It stays set if the run was killed. */
  readonly making?: number | undefined;
  /** With `making`: the `source` of the failure, should that run be killed. */
  readonly through?: string;
  /** The last backup that failed here, if there is no newer one. */
  readonly failed?: Failure;
  /** The last check of the target failed. */
  readonly unseen?: Failure;
  /** After a failed backup, this host leaves the next one to other hosts until this time. */
  readonly rests?: number;
  /** Why no backup is taken from this host's server. */
  readonly idle?: string | undefined;
  /** Since when this primary knows of no replica that could be backed up instead. */
  readonly alone?: number;
  /** Since when this primary sees that a backup is due. */
  readonly due?: number;
  /** Why this primary made the newest backup, and no replica. */
  readonly instead?: string | undefined;
  /** What the last run found wrong with the archive after that backup. It stays until the next run, so that an alert goes out. */
  readonly gap?: { readonly after: string; readonly because: string } | undefined;
  /** What would keep a backup from being made or restored. */
  readonly obstacles?: ObstaclesSeen;
  /** The newest backup has failed its verification, on whichever host. */
  readonly unrestorable?: string;
}

/** Below the agent's state directory. */
export const backupStatusFile = 'backups.json';

/** The locks that allow one backup at a time on a host: MySQL's, and that of a service with a repository. */
export const backupLock = 'backup';
export const backupLockOf = (service: string): string => `backup-${service}`;

export const decodeBackupStatus = decodeJobStatus<BackupJobStatus>;

/** The unit that makes MySQL's scheduled backups. */
export const backupUnit = 'hostkeel-backup';

export const firstNotes = (now: number): BackupJobStatus => ({ v: 1, since: now, at: now });
