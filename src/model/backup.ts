/** Backups as the configuration asks for them, and what is stored beside each. */

export type BackupTarget =
  | {
      readonly kind: 's3';
      readonly bucket: string;
      /** Without slashes at its ends; may be empty. */
      readonly prefix: string;
      /** Another server than AWS's. */
      readonly endpoint?: string;
    }
  | { readonly kind: 'directory'; readonly path: string };

/** The newest so many, or those that are younger; the newest of all stays in any case. */
export type Retention = { readonly count: number } | { readonly ms: number };

/** When the agents make backups by themselves. */
export interface Schedule {
  /** From the beginning of one to that of the next, ms; by `cron` at most so long. */
  readonly every: number;
  /** The times themselves, in the five words of a crontab, in UTC. */
  readonly cron?: string;
  /** Counted from this time of the day in UTC, ms since midnight; absent: from the last one. */
  readonly at?: number;
}

export interface BackupSettings {
  readonly target: BackupTarget;
  /** Absent: nothing that counts is ever removed. */
  readonly keep?: Retention;
  /** Absent: only a person makes them. */
  readonly schedule?: Schedule;
  /** How often binary logs are stored, ms; absent: only when a person does it. */
  readonly logs?: number;
  /** How often the newest backup is restored and checked, ms; absent: only when a person does it. */
  readonly verify?: number;
  /** What a new cluster without data begins with, as `parseBegin` reads it. Absent: with nothing. */
  readonly begin?: string;
  /** Where there is room for all data: MySQL's is copied there on the way, and timed proofs restore there; absent: /var/tmp. */
  readonly scratch?: string;
  readonly server: {
    readonly socket: string;
    readonly datadir: string;
    /** `auto` or absent: what is installed. */
    readonly dialect?: 'auto' | 'mariadb' | 'mysql';
    /** Part of the host's memory that it has for the pages of tables. */
    readonly poolShare?: number;
    /** Bytes of it, where the operator has set them. */
    readonly poolBytes?: number;
  };
}

/** `20261224-034100-3fa9c2d1`: when it began, and on which host. */
export const isBackupId = (text: string): boolean => /^\d{8}-\d{6}-[0-9a-f]{8}$/.test(text);

/** What a new cluster begins with. */
export interface Begin {
  /** `latest`, or the id of a backup. */
  readonly which: string;
  /** Without the binary logs behind it. */
  readonly alone?: true;
  /** With what was written before this second, ms since 1970; absent: with all that is stored. */
  readonly moment?: number;
}

/** How messages name it. */
export const describeBegin = (text: string): string =>
  text.startsWith('latest') ? `the newest backup${text.slice('latest'.length)}` : `backup ${text}`;

/** How messages and reports name it. */
export const describeTarget = (target: BackupTarget): string =>
  target.kind === 'directory'
    ? target.path
    : `s3://${target.bucket}${target.prefix === '' ? '' : `/${target.prefix}`}`;

/** Of an address of S3; undefined for any other text. */
export const splitBucket = (
  text: string,
): { readonly bucket: string; readonly prefix: string } | undefined => {
  const [, bucket, prefix = ''] = /^s3:\/\/([^/]+)(?:\/+(.*?))?\/*$/.exec(text) ?? [];
  return bucket === undefined ? undefined : { bucket, prefix };
};

/** `s3://bucket/prefix` or an absolute path; undefined for any other text. */
export const parseTarget = (text: string): BackupTarget | undefined => {
  const found = splitBucket(text);
  if (found === undefined)
    return /^\/[^\0]*[^\0/]$/.test(text) ? { kind: 'directory', path: text } : undefined;
  const isBucket = /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/.test(found.bucket);
  return isBucket && /^[\w!.'()=+/-]*$/.test(found.prefix) ? { kind: 's3', ...found } : undefined;
};

/** Backups of several clusters may share one target. */
export const folderOf = (cluster: string): string => `${cluster}/backups`;

/** Beside them, so that nobody who looks for backups has to pass thousands of logs. */
export const logFolderOf = (cluster: string): string => `${cluster}/logs`;
