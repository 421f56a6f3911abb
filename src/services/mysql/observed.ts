/** What one look at this host's server told. Everything that could not be seen is unknown with its reason. */
import type { CopyProgress } from '../../model/copy.ts';
import type { Reading } from '../../model/reading.ts';
import type { UnitState } from '../../model/units.ts';
import type { Parsed } from '../common/marker-file.ts';
import type { InitRecord, Marker } from './marker.ts';

export type DialectName = 'mariadb' | 'mysql';

export interface DatadirState {
  readonly exists: boolean;
  readonly entries: readonly string[];
  /** What stands in our scratch directory's `data`; undefined when there is no such directory. */
  readonly scratch?: readonly string[];
  readonly marker: Parsed<Marker>;
  readonly init: Parsed<InitRecord>;
  /** MySQL: the server_uuid in auto.cnf. */
  readonly autoUuid?: string;
  /** Names of the directories with data that was given up; absent where there are none. */
  readonly kept?: readonly string[];
  readonly freeBytes: number;
  readonly totalBytes: number;
}

/** One thread of replication. */
export type ThreadState = 'running' | 'connecting' | 'stopped';

/** Of what came from the source. `applied` also means that no more comes: the receiver is stopped. */
export type Received = 'applied' | 'pending' | 'unknown';

/** Where the applier stands in the relay log, and what position of the source's binary log that is. */
export interface RelayPosition {
  readonly file: string;
  readonly position: number;
  readonly sourceFile: string;
  readonly sourcePosition: number;
}

export interface ReplicationState {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly io: ThreadState;
  readonly sql: ThreadState;
  readonly lagSeconds?: number;
  /** The receiver's, else the applier's. */
  readonly error: string;
  readonly applierError: string;
  readonly received: Received;
  /** Tries each second to reach its source, for as long as that takes. */
  readonly persistent: boolean;
  /** Only where starting the applier alone would delete the relay log: it must be told where to go on. */
  readonly relay?: RelayPosition;
}

export interface AccountRow {
  readonly purpose: string;
  readonly username: string;
  readonly tag: string;
  readonly grants: string;
}

/** A setting of the agent's that the running server does not use. */
export interface Override {
  readonly variable: string;
  readonly wanted: string;
  readonly found: string;
  /** Who set it, for people: a file with its line where there is one. */
  readonly by: string;
  readonly remedy: string;
}

export interface SettingsState {
  readonly overrides: readonly Override[];
  /** A restart is due that takes up the agent's own changes: nothing was compared. */
  readonly isPending: boolean;
  /** A drop-in of the unit that takes away what closes the server at its start. */
  readonly overruling?: string;
}

export interface ServerState {
  readonly version: string;
  readonly serverUuid?: string;
  readonly serverId: number;
  readonly readOnly: boolean;
  readonly superReadOnly?: boolean;
  readonly networking: boolean;
  /** MySQL: gtid_executed. MariaDB: gtid_binlog_state. */
  readonly executed: string;
  /** Nothing was ever written or replicated here. */
  readonly blank: boolean;
  readonly replication?: ReplicationState;
  /** MySQL: the plugin is loaded by which others copy its data. */
  readonly clones?: boolean;
  /** Semi-synchronous replication's source side is on. */
  readonly semiSyncSource: boolean;
  /** After how many seconds binary logs go; 0 for never. */
  readonly logExpiry?: number;
  /** What the paths of its binary logs begin with; absent where it writes none. */
  readonly logBase?: string;
  /** Names of variables that SET PERSIST left in the data directory. */
  readonly persisted: readonly string[];
  /** Accounts, but root and our own, that write in spite of read_only. */
  readonly bypass: readonly string[];
  readonly uptimeSeconds: number;
  /** The row of hostkeel.identity; undefined when there is none. */
  readonly identity?: { readonly cluster: string; readonly incarnation: string };
  readonly accounts: readonly AccountRow[];
  /** What it runs with, as of the last minute; absent when it could not be seen. */
  readonly settings?: SettingsState;
}

/** A server without replication has nothing left to apply. */
export const receivedOf = ({ replication }: ServerState): Received => replication?.received ?? 'applied';

/** `whole`: the writer's binary logs hold all from the first transaction on. */
export type SourceLogs = 'whole' | 'cut';

/** The writer's, for a new server. `long`: whole, and so much that a copy is quicker than their replay. */
export type WriterLogs = SourceLogs | 'long';

/** What a server can go on from that follows the writer, in GTIDs as the writer's server says them. */
export interface LogReach {
  /** Its binary logs begin behind these. */
  readonly gone: string;
  readonly executed: string;
  /** After how many seconds binary logs go; 0 for never. */
  readonly expiry: number;
  /** What all of them take. */
  readonly logBytes: number;
}

/** A copy that is taken for this host's empty data directory. */
export interface CopyState {
  readonly runs: boolean;
  /** Absent until it has said something. */
  readonly progress?: CopyProgress;
}

/** By instance, or by what stores them: it may lack what was written from then on, ms since 1970. Just now, where it has all. */
export type Lacking = { readonly [whom: string]: number };

/** A binary log that is complete. */
export interface OldLog {
  /** ms since 1970: when its last transaction was written. */
  readonly written: number;
  /** The name of the one after it. */
  readonly next: string;
}

/** A copy of MySQL's data that a killed backup left. */
export interface LeftCopy {
  readonly directory: string;
  /** The connection over which the server still fills it; 0 while that ends. */
  readonly filledBy?: number;
}

export interface Observed {
  readonly dialect: DialectName;
  /** The server's program is there. */
  readonly installed: boolean;
  readonly unit: Reading<UnitState>;
  readonly datadir: Reading<DatadirState>;
  readonly server: Reading<ServerState>;
  /** The unit is down, and something else listens on the server's port. */
  readonly portTaken?: true;
  /** MySQL: the package's unit of another name than the agent's, while it is not masked. */
  readonly otherUnit?: UnitState;
  /** MySQL: the data has no marker, and is as the installation of a package left it. */
  readonly untouched?: true;
  /** MariaDB: the program that copies its data is there. */
  readonly hasCopyTool?: boolean;
  /** What makes backups when they are due; absent where it is not there. */
  readonly hasBackupTimer?: true;
  /** The same of what proves them. */
  readonly hasProofTimer?: true;
  /** MySQL: the first table that a copy of its data would lack, empty when there is none; absent while not known. */
  readonly leftOut?: string;
  readonly leftCopy?: LeftCopy;
  /** What stores binary logs when there are new ones. */
  readonly hasLogTimer?: true;
  /** Only where an empty data directory is to be filled in a cluster that has data. */
  readonly source?: Reading<WriterLogs>;
  /** Only where one was begun. */
  readonly copy?: Reading<CopyState>;
  /** Only while that copy is a backup with which this server joins. */
  readonly reach?: Reading<LogReach>;
  /** A person wants this server's data replaced: others wait with theirs. */
  readonly rebuilds?: true;
  /** What a copy of the data takes, as of the last hour; absent until it is measured. */
  readonly dataBytes?: number;
  /** Data that was given up is being removed. */
  readonly removing?: true;
  /** From when on its GTIDs have only grown, as far as this agent saw it, ms since 1970; absent while it does not answer. */
  readonly watchedSince?: number;
  /** Up to when the others have what this server wrote; absent while it does not answer. */
  readonly lacking?: Lacking;
  /** The oldest binary logs, as many as may go at once, oldest first; absent where there are none. */
  readonly oldLogs?: readonly OldLog[];
  /** Whether this server's own binary logs begin with the first transaction; absent while not known. */
  readonly ownLogs?: SourceLogs;
  /** What has to go from its option files before a server is adopted; for people. */
  readonly unfitLines?: readonly string[];
}
