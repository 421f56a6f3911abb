/** A pgBackRest repository as the backup commands see it, and the notes that they leave for the agent. */
import { type BackupTarget, describeTarget, type Retention, type Schedule } from './backup.ts';
import type { Exit } from './errors.ts';

export interface Repository {
  readonly target: BackupTarget;
  /** Below the target, without slashes at its ends. */
  readonly folder: string;
  /** pgBackRest's configuration, which the agent writes. It holds the keys. */
  readonly configPath: string;
  readonly stanza: string;
  readonly full: Schedule;
  /** Absent: only full backups. */
  readonly incremental?: Schedule;
  /** How often the newest backup is restored and read, ms; absent: only when a person does it. */
  readonly verify?: number;
  /** Absent: what the repository has stored. */
  readonly keep?: Retention | 'all';
  readonly scratch: string;
  /** The servers of a cluster share it. */
  readonly isShared?: boolean;
  readonly server: {
    /** The account that runs the server, which is also its superuser. */
    readonly user: string;
    readonly datadir: string;
    readonly socketDirectory: string;
    readonly port: number;
    /** The file in the data that says whose it is. */
    readonly marker: string;
    /** The folder of the server's programs, if it is not a package's. */
    readonly bin?: string | undefined;
  };
}

/** pgBackRest counts full backups, or whole days. */
export const retentionOptions = (keep: Repository['keep']): { readonly [name: string]: string } => {
  if (keep === undefined || keep === 'all') return {};
  const [type, value] = 'count' in keep ? ['count', keep.count] : ['time', Math.ceil(keep.ms / 86_400_000)];
  return { 'repo1-retention-full-type': type, 'repo1-retention-full': `${Math.min(value, 9_999_999)}` };
};

export const repositoryFolderOf = (name: string): string => `pgbackrest/${name}/repo1`;

/** The commands of pgBackRest that a clone may run on its origin's repository. None writes there. */
export const readingCommands = ['info', 'repo-ls', 'repo-get', 'restore', 'archive-get'] as const;

/** Tells two repositories apart, also where only the S3 server differs. */
export const locationOf = ({ target, folder }: Repository): string =>
  `${describeTarget(target)}/${folder}${target.kind === 's3' && target.endpoint ? ` on ${target.endpoint}` : ''}`;

/** `20261224-020000F`, or `20261224-020000F_20261224-030000I` for an incremental backup. */
export const isLabel = (text: string): boolean => /^\d{8}-\d{6}F(_\d{8}-\d{6}[DI])?$/.test(text);

/** The names of a service's notes. The first two are in the state directory, the others in the runtime directory. */
export const notesOf = (service: string) => ({
  backups: `backups-${service}.json`,
  proofs: `backup-proofs-${service}.json`,
  question: `begin-${service}.asked`,
  answer: `begin-${service}.json`,
});

/** The value of `agent restore --begin` that restores nothing, and only asks whether the repository is empty. */
export const beginEmpty = 'empty';

/** Names beside the data directory. `ready` is complete data that the agent is to put in its place; the old data gets `kept` and a time. */
export const rewindNames = {
  work: '.hostkeel-rewinding',
  trial: '.hostkeel-trial',
  ready: '.hostkeel-rewound',
  kept: 'before-rewind-',
} as const;

/** A file beside a member's data directory: that data comes from a backup, and has had no clients. */
export const restoredName = '.hostkeel-restored';

/** Why `agent restore --begin` left the data directory empty. */
export interface BeginAnswer {
  /** The content of the question's file when the run began. */
  readonly asked: string;
  /** ms since 1970. */
  readonly began: number;
  readonly ended: number;
  /** Absent: the repository has no backup, and a new database may be made. */
  readonly refusal?: { readonly exit: Exit; readonly because: string; readonly remedy: string };
}

export const decodeAnswer = (text: string | undefined): BeginAnswer | undefined => {
  try {
    const value = JSON.parse(text ?? '') as BeginAnswer | null;
    return typeof value?.ended === 'number' ? value : undefined;
  } catch {
    return undefined;
  }
};

/** The name of one of a service's backup units, without its ending. The dot keeps it apart from a service `db-backup`. */
export const backupUnitOf = (service: string, work: 'backup' | 'proof' | 'begin' | 'pgbackrest'): string =>
  `hostkeel-${service}.${work}`;

/** pgBackRest's TLS server on a member of a cluster. The file `certificate` has the key too, and also serves the client. */
export const backupServerOf = (service: string, configPath: string) => ({
  unit: `${backupUnitOf(service, 'pgbackrest')}.service`,
  port: 8432,
  authority: configPath.replace(/\.conf$/, '-authority.pem'),
  certificate: configPath.replace(/\.conf$/, '.pem'),
  /** A replica that has lost power holds the primary's lock until its connection ends. */
  keepAlive: ['--tcp-keep-alive-idle=15', '--tcp-keep-alive-interval=5', '--tcp-keep-alive-count=6'],
});

/** pgBackRest's least wait for WAL, ms. After a failure, the server's archiver rests for a minute. */
export const archiveTimeoutMs = 180_000;
