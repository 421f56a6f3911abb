/** The types of one observation of this host's server. Whatever could not be read is unknown, with the reason. */

import type { LogTail } from '../../binlog/tail.ts';
import type { CloneRecord } from '../../model/clone-record.ts';
import type { SecurityModule } from '../../model/confinement.ts';
import type { Connection } from '../../model/connection.ts';
import type { CopyProgress } from '../../model/copy.ts';
import type { Connections } from '../../model/mysql-connections.ts';
import type { Reading } from '../../model/reading.ts';
import type { Origin } from '../../model/roles.ts';
import type { Inquiry } from '../../model/switchover.ts';
import type { UnitState } from '../../model/units.ts';
import type { UpgradeProgress } from '../../model/upgrade.ts';
import type { Standstill } from '../../operations/backlog/standstill.ts';
import type { Parsed } from '../common/marker-file.ts';
import type { Equipment } from '../common/replication/equipment.ts';
import type { Requirement } from './accounts/requirement.ts';
import type { Contents } from './contents/observed.ts';
import type { InitRecord, Marker } from './datadir/marker.ts';
import type { ObservedSource, Standby } from './source/observed.ts';
import type { ObservedTls, ReceiverTls } from './tls/observed.ts';

export type DialectName = 'mariadb' | 'mysql';

export interface DatadirState {
  readonly exists: boolean;
  readonly entries: readonly string[];
  /** The entries of `data` in the scratch directory; undefined when there is no such directory. */
  readonly scratch?: readonly string[];
  readonly marker: Parsed<Marker>;
  readonly init: Parsed<InitRecord>;
  /** MySQL: the server_uuid in auto.cnf. */
  readonly autoUuid?: string;
  /** Names of the directories with data that was given up; absent where there are none. */
  readonly kept?: readonly string[];
  /** Another user's link leads to a member's data. Only the marker and the space were read, and nothing there may be changed. */
  readonly untrustedLink?: { readonly because: string; readonly remedy: string };
  readonly freeBytes: number;
  readonly totalBytes: number;
}

/** One thread of replication. */
export type ThreadState = 'running' | 'connecting' | 'stopped';

/** The state of the events received from the source. `applied` also means that no more arrive: the receiver is stopped. */
export type Received = 'applied' | 'pending' | 'unknown';

/** The applier's position in the relay log, and the matching position in the source's binary log. */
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
  /** How long the applier holds each transaction back; absent if it does not. */
  readonly delaySeconds?: number;
  /** The receiver's error, otherwise the applier's. */
  readonly error: string;
  readonly applierError: string;
  /** That error is 1114: InnoDB fails a statement that cannot extend its table, where a log would wait for space. */
  readonly tableFull?: true;
  /** The applier runs, and applies nothing. Absent in a brief reading. */
  readonly standstill?: Standstill;
  readonly received: Received;
  /** The GTIDs that the receiver reports. On MariaDB they include what a start of replication has dropped since. */
  readonly retrieved?: string;
  /** A loss of power has torn its relay log, or the files with its positions. */
  readonly relayDamaged?: true;
  /** The source refuses the login with which the server has started. A loss of power may have put an older one back. */
  readonly loginStale?: true;
  /** Absent: the receiver does not use TLS. */
  readonly tls?: ReceiverTls;
  /** Tries each second to reach its source, for as long as that takes. */
  readonly persistent: boolean;
  /** Set only when starting the applier alone would delete the relay log: it must then be told where to resume. */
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
  /** What set the value, for messages: the file and line, if there is one. */
  readonly by: string;
  readonly remedy: string;
}

export interface SettingsState {
  readonly overrides: readonly Override[];
  /** A restart is pending for the agent's own changes, so nothing was compared. */
  readonly isPending: boolean;
  /** A drop-in of the unit that removes what makes the server start read-only. */
  readonly overruling?: string;
}

/** Semi-synchronous replication. The source's side is switched by `semiSyncSource`. */
export interface SemiSyncState {
  /** The source's side is on, and has not fallen back to asynchronous commits. */
  readonly active: boolean;
  /** It never falls back. */
  readonly waitsForever: boolean;
  /** How many replicas must acknowledge a commit. */
  readonly acks: number;
  /** How many replicas that acknowledge are connected. One that was cut off still counts for minutes. */
  readonly replicas: number;
  /** The age of the oldest client's statement that waits for an acknowledgement, s; absent if none waits. */
  readonly waitingSeconds?: number;
  /** An applier waits for an acknowledgement. The server tells only the age of its transaction, not of the wait. */
  readonly applierWaits?: true;
  /** Commits since the server's start that were answered without an acknowledgement although the source's side was on. */
  readonly unacknowledged: number;
  /** `max_connections` are in use, so no further replica can connect. */
  readonly connectionsFull?: true;
  /** MariaDB: the thread of a replica's former connection does not end, and its new connections wait for that. */
  readonly senderHangs?: true;
  /** The replica's side is on. That takes effect when the receiver connects. */
  readonly replica: boolean;
  /** The receiver acknowledges. */
  readonly acknowledges: boolean;
  /** Values that change when the relay log may have been dropped. While one of them stays the same, it was not. */
  readonly relayMarks: readonly string[];
  /** The marks after replication from the same source is set up once more, if nothing else happens meanwhile. */
  readonly marksAfterSetUp?: readonly string[];
}

/** A row of hostkeel.login. */
export interface LoginRow {
  readonly username: string;
  /** The agent created the account, and so may drop it. */
  readonly created: boolean;
  readonly requires: Requirement;
  /** The tags of the passwords that it accepts. */
  readonly passwords: readonly string[];
  /** False from the first statement of a change to its last. */
  readonly complete: boolean;
}

export interface ServerState {
  readonly connections?: Connections;
  /** It has the ledger of a live drill that has ended, or was killed. */
  readonly staleLedger?: true;
  readonly version: string;
  readonly serverId: number;
  /** The cluster follows a source, and must write no transaction. */
  readonly standby?: Standby<ReplicationState>;
  /** It is the active primary of a standby. */
  readonly leads?: true;
  /** False with `leads`, although read_only is on: the protocol treats that server like any primary. */
  readonly readOnly: boolean;
  readonly superReadOnly?: boolean;
  readonly networking: boolean;
  /** It was started with the certificate of the option tls. */
  readonly offersTls?: true;
  /** It was started with another one. */
  readonly hasOwnCertificate?: true;
  readonly requiresTls?: true;
  /** MariaDB with a plugin that validates passwords, and strict_password_validation. */
  readonly refusesHashes?: true;
  /** MySQL: gtid_executed. MariaDB: gtid_binlog_state. */
  readonly executed: string;
  /** Nothing was ever written or replicated here. */
  readonly blank: boolean;
  readonly replication?: ReplicationState;
  /** MySQL: the clone plugin is loaded, so others can copy the data. */
  readonly clones?: boolean;
  /** Semi-synchronous replication's source side is on. */
  readonly semiSyncSource: boolean;
  /** MySQL: it was started without the plugin of semi-synchronous replication. */
  readonly lacksSemiSync?: true;
  /** Absent without that plugin, and in a brief reading. */
  readonly semiSync?: SemiSyncState;
  /** The row of hostkeel.origin. The data of a cluster without an origin has none. */
  readonly origin?: Origin;
  /** The row of hostkeel.clone. */
  readonly clone?: CloneRecord;
  /** The expiry of binary logs in seconds; 0 for never. */
  readonly logExpiry?: number;
  /** max_binlog_size. */
  readonly maxLogBytes?: number;
  /** The path prefix of the binary logs; absent when the server writes none. */
  readonly logBase?: string;
  /** Names of variables that SET PERSIST left in the data directory. */
  readonly persisted: readonly string[];
  /** Accounts that can write despite read_only, except root and the agent's own. */
  readonly bypass: readonly string[];
  readonly uptimeSeconds: number;
  /** The row of hostkeel.identity; undefined when there is none. */
  readonly identity?: { readonly cluster: string; readonly incarnation: string };
  readonly accounts: readonly AccountRow[];
  /** Absent without the table hostkeel.login. */
  readonly logins?: readonly LoginRow[];
  /** The result of the settings check, up to a minute old; absent when the settings could not be read. */
  readonly settings?: SettingsState;
}

/** A server without replication has nothing left to apply. */
export const receivedOf = ({ replication }: ServerState): Received => replication?.received ?? 'applied';

/** `whole`: the primary's binary logs hold all from the first transaction on. */
export type SourceLogs = 'whole' | 'cut';

/** The primary's logs, as a source for a new server. `long`: whole, but so large that a copy is quicker than a replay. */
export type PrimaryLogs = SourceLogs | 'long';

/** The range of positions from which a replica can follow the primary, in the primary's own GTID notation. */
export interface LogReach {
  /** The GTIDs that precede the oldest binary log. */
  readonly gone: string;
  readonly executed: string;
  /** The expiry of binary logs in seconds; 0 for never. */
  readonly expiry: number;
  /** The total size of the binary logs. */
  readonly logBytes: number;
}

/** A copy that is being received into this host's empty data directory. */
export interface CopyState {
  readonly runs: boolean;
  /** Absent until the copy has reported progress. */
  readonly progress?: CopyProgress;
}

/** For each instance or archive: the time from which it may lack writes, in Unix ms. The current time if it lacks none. */
export type Lacking = { readonly [whom: string]: number };

/** A binary log that is complete. */
export interface OldLog {
  /** ms since 1970: when its last transaction was written. */
  readonly written: number;
  /** The name of the next log. */
  readonly next: string;
}

/** A copy of MySQL's data that a killed backup left. */
export interface LeftCopy {
  readonly directory: string;
  /** The id of the connection that is still filling the directory; 0 while that connection ends. */
  readonly filledBy?: number;
}

/** Clients whose locks or statements hold the server up. */
export interface Blocking {
  /** Descriptions for operators. */
  readonly found: readonly string[];
  /** The connections that would have to end. */
  readonly connections: readonly number[];
}

/** What would block a switchover on this server. */
export interface Blockers extends Blocking {
  readonly inquiry: Inquiry;
  /** The successor needs longer to apply what it has received than writes may stall. */
  readonly behind?: true;
  /** The successor has not nearly caught up. */
  readonly catchesUp?: true;
}

/** What is known of the commits that the server answered without a replica, in its last start as the primary. */
export interface KilledCommits {
  /** What it had executed when their count last changed, or was first read. */
  readonly upTo: string;
  readonly hadSome: boolean;
  /** Whether there were more after that. Absent if it died unasked, or may have answered one after it was last asked. */
  readonly later?: boolean;
}

/** The newest log of MariaDB's engine Aria. */
export interface AriaLog {
  readonly path: string;
  readonly size: number;
  /** Its SHA-256. */
  readonly lastPage: string;
  /** Unix ms. */
  readonly changedAt: number;
}

/** A former primary that has crashed, and has not started again. */
export interface Crash {
  /** The path of its newest binary log. */
  readonly log: string;
  /** Absent while the log is read. `unlogged`: a file that may have changes which the log lacks. */
  readonly tail?: LogTail | { readonly unreadable: string } | { readonly unlogged: string };
  /** When this agent learnt of the crash, was last cut off, or last saw the failover advance, ms since boot. */
  readonly contactSince: number;
}

/** An account that keeps a replica out. */
export interface Lock {
  readonly user: string;
  readonly address: string;
}

export interface ReplicaConnection extends Lock {
  readonly id: number;
  readonly isSender: boolean;
}

export interface Lockout {
  readonly locks: readonly Lock[];
  /** Senders of the binary log, and whatever may still become one. Empty on a replica. */
  readonly connections: readonly ReplicaConnection[];
  /** Where the senders of the replication accounts are connected to. */
  readonly replicas?: readonly Connection[];
  /** Read last. It includes commits that wait or are about to complete. */
  readonly position: string;
}

export interface Observed {
  readonly dialect: DialectName;
  /** The server's program is there. */
  readonly installed: boolean;
  /** The strictest requirement of an account that this host's clients meet. */
  readonly clientMeets?: Requirement;
  readonly unit: Reading<UnitState>;
  readonly datadir: Reading<DatadirState>;
  readonly server: Reading<ServerState>;
  /** Absent where TLS is off. */
  readonly tls?: ObservedTls;
  /** The unit is down, and something else listens on the server's port. */
  readonly portTaken?: true;
  /** The indexes of logs that are torn, as they should be. Only while the server is stopped. */
  readonly mendedIndexes?: readonly { readonly path: string; readonly content: string }[];
  /** systemd does not restart the server after a crash until the agent allows it. */
  readonly restartHeld?: true;
  /** Only while MariaDB runs, and its restart is held. */
  readonly ariaLog?: AriaLog;
  readonly crash?: Crash;
  /** Only during an upgrade. `runs`: the unit of a step does. */
  readonly upgrade?: Reading<{ readonly runs: boolean; readonly progress: UpgradeProgress }>;
  /** The server turns new clients away, because `max_connections` are in use. It may have turned the agent away too. */
  readonly connectionsFull?: true;
  /** SELinux enforces, or the server has an AppArmor profile that does not work in a mount namespace. */
  readonly confinedBy?: SecurityModule;
  /** MySQL: the package's own unit, whose name differs from the agent's; absent once it is masked. */
  readonly otherUnit?: UnitState;
  /** MySQL: the data has no marker, and is as the installation of a package left it. */
  readonly untouched?: true;
  /** MariaDB: the program that copies its data is there. */
  readonly hasCopyTool?: boolean;
  /** The timer that makes backups is installed. */
  readonly hasBackupTimer?: true;
  /** The timer that verifies backups is installed. */
  readonly hasProofTimer?: true;
  /** MySQL: the first table that a copy of its data would lack, empty when there is none; absent while not known. */
  readonly leftOut?: string;
  readonly leftCopy?: LeftCopy;
  /** The timer that archives binary logs is installed. */
  readonly hasLogTimer?: true;
  /** Only where an empty data directory is to be filled in a cluster that has data. */
  readonly source?: Reading<PrimaryLogs>;
  /** Than another member. Only where the choice is between replaying all logs and a backup. */
  readonly hasNewerSeries?: true;
  /** The servers of the option source. */
  readonly outside?: ObservedSource;
  /** Only when a copy was started. */
  readonly copy?: Reading<CopyState>;
  /** Only while that copy is a backup with which this server joins, or a delayed replica has yet to turn to the primary. */
  readonly reach?: Reading<LogReach>;
  /** An operator asked to rebuild this server, so other rebuilds must wait. */
  readonly rebuilds?: true;
  /** The size of a copy of the data, up to an hour old; absent until it is measured. */
  readonly dataBytes?: number;
  /** Data that was given up is being removed. */
  readonly removing?: true;
  /** Since when this agent has seen the server's GTIDs only grow, in Unix ms; absent while the server does not answer. */
  readonly watchedSince?: number;
  /** Up to when the others have what this server wrote; absent while it does not answer. */
  readonly lacking?: Lacking;
  /** The oldest binary logs, as many as may go at once, oldest first; absent where there are none. */
  readonly oldLogs?: readonly OldLog[];
  /** Whether this server's own binary logs begin with the first transaction; absent while not known. */
  readonly ownLogs?: SourceLogs;
  /** The primary's transactions, asked after this server was read. Only while this one is to become a witness. */
  readonly primaryHas?: Reading<string>;
  /** Absent if it could not be read. */
  readonly lockout?: Lockout;
  /** Only while an agent asks before a switchover. */
  readonly blockers?: Blockers;
  /** The clients for which the applier waits. Only while the server does not receive from the primary. */
  readonly applierBlockers?: Blocking;
  /** The content of the file that holds Orchestrator back. */
  readonly hold?: string;
  /** Absent until it has been read. */
  readonly equipment?: Equipment | undefined;
  /** Only MariaDB, once this agent has seen it as the primary. */
  readonly killedCommits?: KilledCommits | undefined;
  /** Events, tables and accounts in the server; absent while it does not answer. */
  readonly contents?: Contents;
  /** Messages about lines that must be removed from a server's option files before it is adopted. */
  readonly unfitLines?: readonly string[];
}

/** Undefined unless the data directory was read, and has a valid marker. */
export const markerOf = ({ datadir }: Pick<Observed, 'datadir'>): Marker | undefined =>
  datadir.kind === 'known' && datadir.value.marker.kind === 'ok' ? datadir.value.marker.value : undefined;
