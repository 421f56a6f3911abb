/** The types of one observation of a cluster's member. */

import { isFields } from '../../../lib/json.ts';
import type { Connection } from '../../../model/connection.ts';
import type { CutoverOrder } from '../../../model/cutover-order.ts';
import type { Reading } from '../../../model/reading.ts';
import type { MaterialProblem, TlsMaterial } from '../../../tls/sources.ts';
import type { Parsed } from '../../common/marker-file.ts';
import { markerReader } from '../../common/marker-file.ts';
import type { Equipment } from '../../common/replication/equipment.ts';
import type { SlotState } from '../slots/state.ts';
import type { Span } from './position.ts';
import type { Shutdown } from './shutdown.ts';
export interface Fill {
  readonly method: 'rewind' | 'copy';
  /** The identity of the data before; empty if there was none. */
  readonly of: string;
  readonly keeps: boolean;
  /** The repository is not used, because its data may be what has just failed to follow. */
  readonly fromMember?: true;
  /** The segments of the old data's WAL that are archived into `file` first. */
  readonly saves?: { readonly first: string; readonly last: string; readonly file: string };
  readonly epoch: number;
  /** ms since the Unix epoch. */
  readonly at: number;
}

export interface MemberFile {
  readonly v: 1;
  readonly cluster: string;
  readonly incarnation: string;
  /** The server's identity in the role record. A rewind or a copy gives it a new one. */
  readonly server: string;
  /** `blank`: made by initdb, and never promoted. `single`: it runs as a single server until it has claimed the first epoch. */
  readonly phase: 'blank' | 'single' | 'member';
  readonly adopted?: true;
  /** The adopted data comes from a backup. */
  readonly restored?: true;
  /** The adopted data is a physical copy of the source. */
  readonly copiesSource?: true;
  readonly fill?: Fill;
}

export const parseMemberFile = markerReader<MemberFile>(
  ({ cluster, incarnation, server, phase, fill }) =>
    [cluster, incarnation, server].every((field) => typeof field === 'string') &&
    ['blank', 'single', 'member'].includes(String(phase)) &&
    (fill === undefined || (isFields(fill) && Number.isSafeInteger(fill['at']))),
);

/** Enough for a load balancer's probe. */
export interface BasicState {
  readonly readOnly: boolean;
  /** The host in its primary_conninfo. */
  readonly source: string | undefined;
  readonly streams: boolean;
  /** Undefined unless it streams or holds WAL back. */
  readonly lagSeconds: number | undefined;
  /** It streams, and has not nearly caught up. */
  readonly catchesUp?: true;
  readonly isReplayPaused: boolean;
  /** It is the primary of a physical standby, and has been since this position. */
  readonly leads?: string;
  /** Its recovery_min_apply_delay, if it has one. */
  readonly delaySeconds?: number;
  /** It has delayed WAL left. PostgreSQL starts a receiver only after that, so it follows although it may not stream. */
  readonly holdsBack?: true;
  /** Only reserved connections are free. */
  readonly isFull: boolean;
  /** It keeps ordinary connections for the other members. */
  readonly reservesConnections?: boolean;
  /** Applications are shut out: it is a logical standby, or was a source until a cutover. */
  readonly isClosed?: true;
  /** It has no role but PostgreSQL's and the agent's. */
  readonly isUnused?: true;
}

/** What the server answers as one JSON object. */
export interface ServerDetails {
  readonly version: string;
  /** It has started with `archive_mode`. */
  readonly archives?: boolean;
  /** The fingerprint of the role's settings that it has loaded. */
  readonly roleLoaded: string;
  /** The role's settings that ALTER SYSTEM overrides. */
  readonly overridden: readonly string[];
  readonly standbyNames: string;
  readonly commitsWait: boolean;
  /** The roles and databases whose synchronous_commit does not wait for a replica's disk. */
  readonly exempt: readonly string[];
  readonly acknowledgers: number;
  /** Where its senders to other members are connected to. */
  readonly replicas?: readonly Connection[];
  readonly isStalled: boolean;
  /** The LSN at which its last checkpoint or restartpoint began. */
  readonly redo: string;
  readonly redoTimeline: number;
  /** It writes its dirty buffers at the agent's request. */
  readonly isCheckpointing: boolean;
  readonly hasReplicator: boolean;
  /** Its settings send the warning about a cancelled commit to the journal. */
  readonly logsWarnings?: boolean;
  readonly slotState: SlotState;
  /** Besides the built-in ones. A copy cannot replace their directories. */
  readonly tablespaces: readonly string[];
  /** The settings that a standby must not have below its primary's. */
  readonly limits: { readonly [name: string]: number };
  /** Those of them that are higher than configured for that reason. */
  readonly raised: readonly string[];
  /** The agent's slots. A lost one has no position. */
  readonly slots: readonly { readonly name: string; readonly from: string | null }[];
}

export interface ServerState extends BasicState, ServerDetails {
  readonly system: string;
  /** What a standby has replayed, or a primary has flushed. */
  readonly executed: string;
  readonly timeline: number;
  readonly history: string;
  /** The later timelines of which it has a history file. It tries to follow the last. */
  readonly later: readonly Span[];
  readonly oldestWal: bigint;
  /** How far it has received since its start. */
  readonly received?: bigint;
  /** Of the last commit that it has replayed, s. */
  readonly commitAge?: number;
  readonly segmentBytes: bigint;
  readonly receives: boolean;
  /** It has found no more WAL to replay, and no receiver runs. */
  readonly isWaiting: boolean;
  /** It receives nothing, and has replayed all that it has. */
  readonly isDrained: boolean;
  /** It runs with the cluster's settings. */
  readonly isMember: boolean;
  /** Of a single server: the databases that have rows in unlogged tables. */
  readonly unlogged: readonly string[];
  /** On a primary: a live drill has ended, and its table is still there. */
  readonly hasStaleLedger?: boolean;
}

/** The primary's answer to a replica's login. */
export interface PrimaryAnswer {
  readonly timeline: number;
  readonly flushed: bigint;
}

export interface MemberDisk {
  readonly member: Parsed<MemberFile>;
  readonly order: Parsed<MemberFile>;
  /** pg_rewind has begun on the order, so the data may be useless. */
  readonly isRewinding: boolean;
  readonly roleText: string;
  readonly isUnpromoted: boolean;
  readonly isLowering: boolean;
  readonly fillError: string;
  /** How far pg_basebackup has come. */
  readonly copied?: { readonly bytes: number; readonly total: number };
  readonly freeBytes: number;
  readonly totalBytes: number;
}

export interface MemberCertificate {
  /** What the member is to have. */
  readonly material: TlsMaterial & { readonly problem?: MaterialProblem };
  readonly isOnDisk: boolean;
  /** The authorities on disk, in PEM. */
  readonly trust: string | undefined;
}

/** A server of a physical standby's source. */
export interface SourceServer
  extends Pick<ServerState, 'system' | 'executed' | 'readOnly' | 'streams' | 'limits'> {
  readonly host: string;
  readonly leads: string | null;
  readonly isReader: boolean;
  /** From where it keeps WAL for this cluster. */
  readonly keepsFrom: string | null;
}

export interface Survey {
  readonly servers: readonly SourceServer[];
  readonly failures: readonly { readonly host: string; readonly because: string }[];
}

export interface Outside extends Survey {
  /** The furthest position at which the source was seen, and when it last answered, Unix ms. */
  readonly contact?: { readonly at: number; readonly end: bigint } | undefined;
}

export interface MemberSeen {
  /** Absent while TLS is off. */
  readonly certificate?: MemberCertificate | undefined;
  readonly files: Reading<MemberDisk>;
  readonly server: Reading<ServerState>;
  /** The server does not run, or has yet to replay its WAL. */
  readonly isDown: boolean;
  /** It has let a login time out. */
  readonly isSilent?: boolean;
  /** While the server does not answer: the last clean shutdown of a primary, if any, and the position at which it ended. */
  readonly shutdown?: (Shutdown & { readonly position: string }) | undefined;
  /** Only while the primary is down. */
  readonly hasLittleToReplay?: boolean;
  readonly isFilling: boolean;
  /** Only on the host that follows or copies a physical source. */
  readonly outside?: Outside;
  readonly cutover?: CutoverOrder;
  /** Absent until it has been read, and while the server does not answer. */
  readonly equipment?: Equipment | undefined;
  /** Only a former primary that has WAL of its own: whether clients had cancelled waiting commits, if its log tells. */
  readonly wasCancelled?: boolean | undefined;
  /** Asked after the server, and only if a decision needs it. */
  readonly primary?: Reading<PrimaryAnswer>;
}
