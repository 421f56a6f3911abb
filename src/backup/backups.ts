/** The verbs of backups, which commands call without knowing the database. `mysql` and `pgbackrest` implement them. */
import type { Style } from '../lib/style.ts';
import type { Obstacle } from '../model/backup.ts';
import type { Paths } from '../model/config.ts';
import type { RestoreGoal } from './mysql/binlogs/to.ts';
import type { BackupReport } from './report/backup.ts';
import type { LogsReport } from './report/backup-logs.ts';
import type { RewindReport, ServiceRewindReport } from './report/rewind.ts';

export interface BackupOptions {
  readonly paths: Paths;
  readonly env: { readonly [name: string]: string | undefined };
  readonly signal: AbortSignal;
}

/** A report, and its text for people. */
export interface Shown<Report = BackupReport> {
  readonly report: Report;
  readonly text: (style: Style) => string;
}

/** Undefined if a timer's run had nothing to do on this host. */
type Result<Report = BackupReport> = Promise<Shown<Report> | undefined>;

export const shown = <Report>(
  report: Report | undefined,
  text: (report: Report, style: Style) => string,
): Shown<Report> | undefined => report && { report, text: (style) => text(report, style) };

export type Doing = (line: string) => void;

export interface BackupRequest {
  /** A timer's run: only if the configuration makes it due on this host. */
  readonly isDue: boolean;
  /** Even on a primary. */
  readonly here: boolean;
  /** Without a key, although the previous backup was encrypted. */
  readonly unencrypted: boolean;
  readonly incremental: boolean;
  readonly onBytes: (bytes: number) => void;
  readonly doing: Doing;
}

export interface CloneRequest {
  /** The value of `agent restore --begin`. */
  readonly which: string;
  readonly into: string;
  readonly doing: Doing;
}

/** The verbs of a service that has the option `clone`. */
export interface Cloning {
  /** For the agent: fetches the first data. */
  begin(request: CloneRequest): Promise<void>;
  /** For `agent doctor`: says what it would begin with. Undefined once the service has data. */
  probe(): Promise<string | undefined>;
}

export interface RestoreRequest {
  /** A prefix of a backup's id; undefined for the newest. */
  readonly id: string | undefined;
  /** Undefined: no logs are replayed. */
  readonly to: RestoreGoal | undefined;
  readonly doing: Doing;
}

export interface TablesRequest extends RestoreRequest {
  /** As they were typed. */
  readonly tables: readonly string[];
  /** The other name: of the restored table, or with `replaces` of the live one. */
  readonly as: string | undefined;
  readonly replaces: boolean;
  readonly scratch: string | undefined;
  readonly isDry: boolean;
}

export interface RewindRequest extends RestoreRequest {
  readonly to: 'latest' | { readonly moment: number };
}

/** A rewind that is planned, and can be ordered. */
export interface Rewinding {
  readonly plan: RewindReport | ServiceRewindReport;
  readonly text: string;
  readonly doneText: string;
  order(by: string): Promise<void>;
  /** It is over when the cluster runs in this incarnation, or when a single server says so. */
  readonly end: { readonly incarnation: string } | (() => Promise<boolean>);
  /** Whether the agents have made the first backup, if logs are archived only after it. */
  isBackedUp?(): Promise<boolean>;
  /** Makes the first backup, which a single server's timer would make at its next run. */
  backUp?(): Promise<unknown>;
}

export interface Backups {
  now(request: BackupRequest): Result;
  /** Archives the new logs. */
  logs(request: { readonly isDue: boolean }): Result<LogsReport | BackupReport>;
  list(): Result;
  verify(
    request: RestoreRequest & {
      readonly to: 'latest' | undefined;
      readonly isDue: boolean;
      readonly scratch: string | undefined;
    },
  ): Result;
  /** Into a new directory, beside whatever runs here. */
  restore(request: RestoreRequest & { readonly into: string; readonly isDry: boolean }): Result;
  /** Into the live cluster. */
  restoreTables(request: TablesRequest): Result;
  /** For the agent: fetches the data that a new cluster begins with, by the value of `backup.begin`. */
  begin(request: { readonly which: string; readonly into: string; readonly doing: Doing }): Promise<void>;
  /** For the agent: fetches the data of a new member. */
  join(request: { readonly into: string }): Promise<void>;
  /** For the agent: makes the first backup after a rewind, unless there is one. Absent: the schedule sees to it. */
  first?(doing: Doing): Promise<void>;
  /** Its only side effect is to archive logs. */
  planRewind(request: RewindRequest): Promise<Rewinding>;
  /** For `agent doctor`: tries the target, and says what is stored. */
  probe(): Promise<{ readonly found: string; readonly obstacles: readonly Obstacle[] }>;
}
