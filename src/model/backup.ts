/** The backup settings from the configuration, and the names and places of backups. */
import { sourceBegin } from './source.ts';

export type BackupTarget =
  | {
      readonly kind: 's3';
      readonly bucket: string;
      /** Without slashes at its ends; may be empty. */
      readonly prefix: string;
      /** The endpoint of an S3 server other than AWS. */
      readonly endpoint?: string;
    }
  | { readonly kind: 'directory'; readonly path: string };

/** Keep the newest `count` backups, or those younger than `ms`. The newest backup is always kept. */
export type Retention = { readonly count: number } | { readonly ms: number };

/** When the agents make backups by themselves. */
export interface Schedule {
  /** From the start of one backup to the start of the next, ms. With `cron`, the longest such interval. */
  readonly every: number;
  /** The times as the five fields of a crontab, in UTC. */
  readonly cron?: string;
  /** The time of day from which intervals count, ms since midnight UTC. Absent: they count from the last backup. */
  readonly at?: number;
}

/** What the timers do. A job that is absent is done only by hand. */
export interface Timing {
  readonly schedule?: Schedule | undefined;
  /** How often binary logs are stored, ms. */
  readonly logs?: number | undefined;
  /** How often the newest backup is restored and checked, ms. */
  readonly verify?: number | undefined;
}

export interface BackupSettings extends Timing {
  readonly target: BackupTarget;
  /** Absent: what the repository has stored. */
  readonly keep?: Retention | 'all';
  /** What the timers do while the default schedule is held back. Absent if the options leave nothing to it. */
  readonly whileHeld?: Timing;
  /** An unencrypted backup may get into the cluster, although the secret has a key. */
  readonly acceptsUnencrypted?: boolean;
  /** The backup that a new cluster without data starts from, as `parseBegin` reads it. Absent: it starts empty. */
  readonly begin?: string;
  /** A directory with room for all data, or `dataVolume`, for MySQL's temporary copy and for scheduled test restores. Default: /var/tmp. */
  readonly scratch?: string;
  readonly server: {
    readonly socket: string;
    readonly datadir: string;
    /** `auto` or absent: whichever is installed. */
    readonly dialect?: 'auto' | 'mariadb' | 'mysql';
    /** The share of the host's memory for the InnoDB buffer pool. */
    readonly poolShare?: number;
    /** The size of the buffer pool in bytes, if the operator has set it. */
    readonly poolBytes?: number;
  };
}

/** Every second from `from` to `to` can be restored. Both are in ISO 8601. */
export interface RestorableRange {
  readonly from: string;
  readonly to: string;
  /** Why it ends there. Absent if the archive does. */
  readonly stops?: string;
}

/** A property of a server that would prevent its data from being backed up or restored. */
export interface Obstacle {
  /** `backup`: none can be made. `restore`: it would not bring all data back. `replay`: the binary logs would stop. */
  readonly prevents: 'backup' | 'restore' | 'replay';
  readonly because: string;
  readonly remedy: string;
}

/** What a timer's run has found, and when: ms since 1970. */
export interface ObstaclesSeen {
  readonly at: number;
  readonly found: readonly Obstacle[];
}

const dayMs = 24 * 3_600_000;

/** Without `backup.verify`. */
export const defaultVerifyMs = 7 * dayMs;

/** Without `backup.keep`, in a repository that a new cluster has begun. Any other keeps all. */
export const defaultKeep: Retention = { ms: 14 * dayMs };

/** `20261224-034100-3fa9c2d1`: when the backup began, and on which host. */
export const isBackupId = (text: string): boolean => /^\d{8}-\d{6}-[0-9a-f]{8}$/.test(text);

/** The backup that a new cluster starts from. */
export interface Begin {
  /** `latest`, or the id of a backup. */
  readonly which: string;
  /** Restore the backup without the binary logs that follow it. */
  readonly alone?: true;
  /** Restore what was written before this second, ms since 1970. Absent: all that is stored. */
  readonly moment?: number;
}

const beginsClone = 'clone of ';

/** Stands in the place of a backup's id. `fingerprint` changes with the option, so that a corrected one starts the work again. */
export const cloneBegin = (of: string, fingerprint: string): string => `${beginsClone}${of} (${fingerprint})`;

export const isCloneBegin = (which: string): boolean => which.startsWith(beginsClone);

/** Describes a value of `begin` for messages. */
export const describeBegin = (text: string): string =>
  text === sourceBegin
    ? 'the source'
    : isCloneBegin(text)
      ? "the origin's backup"
      : text.startsWith('latest')
        ? `the newest backup${text.slice('latest'.length)}`
        : `backup ${text}`;

/** Describes a target for messages and reports. */
export const describeTarget = (target: BackupTarget): string =>
  target.kind === 'directory'
    ? target.path
    : `s3://${target.bucket}${target.prefix === '' ? '' : `/${target.prefix}`}`;

/** Splits an s3:// URL into bucket and prefix; undefined for any other text. */
export const splitBucket = (
  text: string,
): { readonly bucket: string; readonly prefix: string } | undefined => {
  const [, bucket, prefix = ''] = /^s3:\/\/([^/]+)(?:\/+(.*?))?\/*$/.exec(text) ?? [];
  return bucket === undefined ? undefined : { bucket, prefix };
};

/** `s3://bucket/prefix` or an absolute path; undefined for any other text. */
export const parseTarget = (text: string): BackupTarget | undefined => {
  const found = splitBucket(text);
  // A shell's completion adds a final slash.
  const path = text.replace(/\/$/, '');
  if (found === undefined) return /^\/[^\0]*[^\0/]$/.test(path) ? { kind: 'directory', path } : undefined;
  const isBucket = /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/.test(found.bucket);
  return isBucket && /^[\w!.'()=+/-]*$/.test(found.prefix) ? { kind: 's3', ...found } : undefined;
};

/** Backups of several clusters may share one target. */
export const folderOf = (cluster: string): string => `${cluster}/backups`;

/** Binary logs have their own folder, so that listing the backups does not page through thousands of logs. */
export const logFolderOf = (cluster: string): string => `${cluster}/logs`;
