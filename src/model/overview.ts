/** The overview of a cluster, which `agent status` prints first and the web page draws. */

import type { CloneRecord } from './clone-record.ts';
import type { ImageAge } from './image.ts';
import type { ScheduledRestart } from './maintenance.ts';
import type { Notice } from './notice.ts';
import type { SourceStatus } from './source.ts';
import type { RolloutOverview } from './stored-config.ts';
import type { Outcome } from './verdict.ts';

/** The role of one service on one member. */
export interface OverviewPart {
  readonly service: string;
  /** In the field's words: `primary`, `replica`, `raft leader`, `zookeeper follower`, `bookie`, `broker`. */
  readonly role: string;
  readonly version?: string;
}

export interface OverviewMember {
  readonly instance: string;
  /** Its Name tag, host name or address. Unique among the members. */
  readonly name: string;
  readonly address?: string;
  readonly zone?: string;
  /** This is the host that made the overview. */
  readonly self: boolean;
  /** The main one first. Empty while nothing is known of the member's services. */
  readonly parts: readonly OverviewPart[];
  /** A word or two: `writable`, `streaming`, `stopped`, `no answer`. */
  readonly state: string;
  readonly health: Outcome;
  /** The role record names this member as the primary. */
  readonly primary?: true;
  /** It does not answer, and was the primary when it last did. `parts` has the role that it is to take. */
  readonly formerPrimary?: true;
  /** Instance of the member that it replicates from, or of its leader. */
  readonly follows?: string;
  /** Data flows from `follows` now. */
  readonly streams?: boolean;
  /** Its replication has stopped at an error, and needs new data or a repair by hand. */
  readonly replicationFailed?: true;
  readonly lagSeconds?: number;
  /** While its server neither takes writes nor replicates, or checkpoints before a switchover: what the disk of its data reads and writes. */
  readonly diskBytesPerSecond?: number;
  /** A replica without a vote. */
  readonly readReplica?: true;
  /** The delayed replica's intended lag. */
  readonly delaySeconds?: number;
  /** What the member waits for, or what is wrong with it, in a few words. */
  readonly note?: string;
  /** Its machine image. Absent if it has no record of one, or does not answer. */
  readonly image?: ImageAge;
  /** Its announced loss. */
  readonly notice?: Notice;
  /** For a primary: whether it holds its lease. Absent if it needs none, or does not report it. */
  readonly lease?: 'held' | 'lost';
}

/** Less is the noise of logs. */
const workingBytesPerSecond = 256 * 1024;

/** Whether its disk shows that a copy, a restore, a crash recovery or a shutdown advances. */
export const isDiskWorking = ({
  diskBytesPerSecond = 0,
}: {
  readonly diskBytesPerSecond?: number | undefined;
}): boolean => diskBytesPerSecond >= workingBytesPerSecond;

/** A service of this host that needs no cluster. */
export interface OverviewService {
  readonly name: string;
  readonly profile: string;
  /** `ready`: it has no unit, and all is in place. `finished`: its program has exited with 0, which its policy allows. */
  readonly state:
    | 'stopped'
    | 'waiting'
    | 'starting'
    | 'running'
    | 'ready'
    | 'finished'
    | 'failed'
    | 'unknown';
  readonly health: Outcome;
  readonly waitsFor?: string;
  /** When its program started or its wait began, ms since the Unix epoch. */
  readonly since?: number;
  /** How often it was started again after it ended. Absent without a unit. */
  readonly restarts?: number;
  readonly checks: { readonly passed: number; readonly all: number };
}

/** Something that is not as it should be. */
export interface Problem {
  readonly severity: Exclude<Outcome, 'pass'>;
  /** Instance that it is about; absent: the whole cluster. */
  readonly instance?: string;
  /** Includes the member's name if the problem is about one. */
  readonly because: string;
  /** What to type, or where to look. */
  readonly remedy: string;
  /** The index of the problem that causes this one. Both then have the same remedy. */
  readonly cause?: number;
}

/** A risk that changes neither the outcome nor an exit code. */
export interface Warning extends Pick<Problem, 'instance' | 'because' | 'remedy'> {
  readonly kind: 'zones' | 'notice' | 'retained' | 'configuration' | 'limits' | 'security' | 'loss';
}

/** A premise of lossless failover that does not hold. */
export interface OverviewPremise extends Pick<Problem, 'instance' | 'because' | 'remedy'> {
  /** As the option `waive` takes it. */
  readonly name: string;
  /** The loss is waived, or a schema asks for it. */
  readonly accepted: boolean;
}

export interface OverviewZones {
  /** Whether the loss of any one zone would be survived now, without a person; absent: not known. */
  readonly survives?: boolean;
  /** The zones that hold too much of the cluster, even when all hosts are well. */
  readonly critical: readonly string[];
}

type Durability = 'lossless' | 'semi-sync' | 'async';

export interface OverviewDurability {
  /** What the primary does with a commit. `semi-sync` that has fallen back is `async`. Absent: its agent does not report it. */
  readonly inForce?: Durability;
  /** What the primary's configuration asks for. */
  readonly wanted?: Durability;
  /** Commits wait for replicas, or would if there were any. Absent: not known. */
  readonly commitsWait?: boolean;
  /** How many replicas are known to acknowledge. */
  readonly acknowledging: number;
  /** In a lossless epoch: how many must. */
  readonly acks?: number;
  /** In a lossless epoch: how many replicas are known to hold all that they acknowledged. */
  readonly witnesses?: number;
}

export interface OverviewBacklog {
  /** How long a failover would wait now for a replica to apply what it has received. */
  readonly seconds: number;
  /** That replica. */
  readonly instance: string;
  /** By how much the primary delays commits, for the option `max_backlog`. */
  readonly commitDelayMs: number;
}

export interface OverviewMaintenance extends ScheduledRestart {
  readonly instance: string;
  /** The member is the primary, and hands over first. */
  readonly switchover: boolean;
}

export interface Overview {
  /** Absent without a stored configuration. */
  readonly rollout?: RolloutOverview;
  readonly cluster: string;
  /** The host has no peers. `members` is then only itself, and the outcome is that of its services. */
  readonly alone?: true;
  /** No server of this cluster is ever a primary, as with Pulsar. */
  readonly writerless?: true;
  /**
   * `pass`: all is well. `survives` is then false only if the configuration asks for no more, or with `failsOver`. `degraded`: clients are
   * served, but something is wrong. `fail`: clients are not served. `unknown`: this host cannot tell.
   */
  readonly outcome: Outcome;
  /** A summary of the whole cluster, without the word for the outcome. */
  readonly sentence: string;
  /** When the members were asked, ms since the Unix epoch. */
  readonly at: number;
  /** Age of the oldest checks of any host, ms. Which hosts answer, take writes and replicate is as of `at`. */
  readonly checkedMs?: number;
  /** The primary's epoch; absent if there is no primary. */
  readonly epoch?: number;
  /** Whether the loss of the primary (for Pulsar: of any one host) would be survived now; absent: not known. */
  readonly survives?: boolean;
  /** `survives` is false only because of a broken premise: a successor would take the writes, but may lack commits. */
  readonly failsOver?: true;
  /** Absent if none is broken. */
  readonly brokenPremises?: readonly OverviewPremise[];
  /** The instances whose data `agent compare` has found to differ from the primary's. */
  readonly differing?: readonly string[];
  /** Absent if the zones are not known, and for a single server. */
  readonly zones?: OverviewZones;
  readonly warnings?: readonly Warning[];
  /** Absent if there is no primary. */
  readonly durability?: OverviewDurability;
  /** Absent unless a primary takes writes, and a replica that could succeed it replicates. */
  readonly backlog?: OverviewBacklog;
  /** The cluster is a standby: read-only, and following this server. */
  readonly source?: SourceStatus;
  /** The data began as that of another cluster. */
  readonly clone?: CloneRecord;
  /** If any host reports the option source: those that do not. */
  readonly withoutSource?: readonly string[];
  /** A failover or a switchover is under way. */
  readonly moving?: true;
  readonly members: readonly OverviewMember[];
  readonly services?: readonly OverviewService[];
  /** The restarts that are pending for a maintenance window. */
  readonly maintenance?: readonly OverviewMaintenance[];
  /** Worth knowing, and no problem. */
  readonly remarks?: readonly string[];
  /** The most useful first: by the worst that follows from each cause, and what a person can end before what can only be watched. */
  readonly problems: readonly Problem[];
  /** What this host's agent is doing, during its first cycle or a long one. */
  readonly doing?: string;
}

/** The overview as the daemon serves it. */
export interface OverviewReport extends Overview {
  readonly schema: 'hostkeel/overview/1';
  /** Address of this host's page. */
  readonly page: string;
}
