/** The input and the possible results of a decision about a server's role. */

import type { ArbiterView } from '../../model/arbiter.ts';
import type { RolesConfig } from '../../model/config.ts';
import type { Election, SwitchoverOrder } from '../../model/election.ts';
import type { Exit } from '../../model/errors.ts';
import type { MemberList } from '../../model/membership.ts';
import type { Confirmation, PeerAnswer } from '../../model/peer.ts';
import type { PromotionOrder } from '../../model/promotion.ts';
import type { Reading } from '../../model/reading.ts';
import type { ServiceReports } from '../../model/report.ts';
import type { ClaimEntry, Holder, Origin, RoleRecord, Voter } from '../../model/roles.ts';
import type { Instant } from '../../model/time.ts';
import type { Wait } from '../../model/wait.ts';
import type { RecordEntry } from '../record/entries.ts';
import type { VotersDecision } from '../record/voters/listed.ts';
import type { DurabilityReport } from './durability-report.ts';
import type { InSyncReport } from './in-sync-set.ts';
import type { DurabilityOption } from './origin.ts';

/** How long the successor of a takeover may be writable before it claimed (the takeover rule in docs/internals/protocol.md), ms. */
export const takeoverGraceMs = 30_000;

/** An answer that was requested longer ago than this is stale, ms. */
export const freshMs = 5_000;

/** Longer than a takeover's successor may stay writable without a claim (the fencing rule), from the takeover's start; ms. */
export const settledAfterMs = 60_000;

/** This host's own server, as it answered in this pass. */
export interface LocalServer {
  readonly open: boolean;
  readonly blank: boolean;
  readonly executed: string;
  /** Differs for each start of the server; empty where systemd does not tell. */
  readonly start: string;
  /** The server's data existed before the agent, or before the cluster. */
  readonly adopted: boolean;
  /** Which backup the data was restored from, and up to which point. */
  readonly restored?: string;
  /** The server is empty because there has never been a backup for the cluster to begin with. */
  readonly unpreceded?: true;
  /** Its data is a physical copy of a source, so a cluster that begins with it is a standby. */
  readonly copiesSource?: true;
  /** `agent cutover` has ordered the holder of `epoch` to end it. */
  readonly cutover?: { readonly epoch: number; readonly standby: boolean };
  /** The server is allowed to listen on the network, and does. */
  readonly reachable: boolean;
  /** Whether everything it received from its old master is applied (the activation rule). */
  readonly received: 'applied' | 'pending' | 'unknown';
  /** The receiver (I/O thread) is not stopped. More may arrive after this reading, and a reset would lose it. */
  readonly receives?: boolean;
  /** The host that it replicates from, whether or not replication runs. */
  readonly source?: string;
  /** The receiver is connected. */
  readonly streams?: boolean;
  /** The GTIDs that the receiver reports, applied or not. */
  readonly retrieved?: string;
  /** Since when the server has been seen writable, or read-only, without a gap: monotonic ms. Absent: unknown. */
  readonly openSince?: number;
  readonly closedSince?: number;
  readonly version?: string;
  /** Why the server acknowledges no commit, and is promoted only by an operator. */
  readonly passive?: string;
  /** It lacks an extension, a plugin or the like that the primary has. */
  readonly unequipped?: boolean;
  /** All that its agent has published in this pass, for declared reports to read. */
  readonly published?: ServiceReports | undefined;
  /** Why an empty cluster must not begin with this server's settings. */
  readonly refusesToForm?: Pick<RefuseDecision, 'because' | 'remedy'> | undefined;
  /** The logical slots that it would have as the primary. */
  readonly failoverSlots?: readonly string[] | undefined;
  /** As the primary, it would soon have to give way to a host with more room. */
  readonly nearlyFull?: boolean;
  /** The id of the switchover that this host has given up. */
  readonly declined?: string;
}

/**
 * Noted on disk before an activation (`opening`), after it was seen (`open`), and when this host's own guard fenced the server
 * again (`closed`): the activation rule in docs/internals/protocol.md.
 */
export interface ActivationNote {
  readonly epoch: number;
  readonly start: string;
  readonly phase: 'opening' | 'open' | 'closed';
}

/** How GTID sets compare; each dialect has its own. */
export interface Gtids {
  /** Every transaction of `b` is in `a`. False if either set cannot be parsed. */
  readonly contains: (a: string, b: string) => boolean;
  /** The transactions of `b` that are not in `a`, for messages; undefined if either set cannot be parsed. */
  readonly lacks: (a: string, b: string) => readonly string[] | undefined;
}

/** This server's part in durable commits (the successor rule in docs/internals/protocol.md). */
export interface OwnDurability {
  readonly option: DurabilityOption;
  /** What this agent publishes. */
  readonly report: DurabilityReport;
  /** The in-sync set on this agent's disk. Absent: the agent keeps none. */
  readonly inSync?: InSyncReport;
  /** For how many replicas this server can make a commit wait, if for more than one. */
  readonly mostAcks?: number;
  /** The origin of a cluster that begins with this server's data. Absent if the data comes from a cluster that has none. */
  readonly origin?: Origin;
  /** This instance's epochs that are noted as over. */
  readonly released: readonly number[];
  /** This kind of server reports success for a waiting commit that a client kills or cancels. */
  readonly cancellable?: boolean;
  /** Replicas can become witnesses of this server's epoch while it is still read-only. */
  readonly servesReplicasEarly?: true;
}

export interface RoleInput {
  readonly at: Instant;
  readonly service: string;
  readonly cluster: string;
  readonly incarnation: string;
  readonly self: Holder & { readonly address: string };
  readonly local: LocalServer;
  readonly roles: Reading<RoleRecord>;
  readonly voters: VotersDecision;
  readonly members: Reading<MemberList>;
  readonly digest: string;
  readonly peers: readonly PeerAnswer[];
  /** When the requests to `peers` began, monotonic ms. Without it their answers prove nothing. */
  readonly peersAsked?: number;
  /** Absent: this pass has asked for all of `peers` itself. */
  readonly confirmation?: Confirmation | undefined;
  readonly acknowledged?: { readonly epoch: number; readonly voters: number };
  /** The agent has never noted a reading of the record: it is new, or has lost its state. */
  readonly hasNoState?: true;
  readonly opening?: ActivationNote;
  /** Orchestrator's view. Undefined if no service on this host is an arbiter. */
  readonly arbiter?: Reading<ArbiterView>;
  /** The primary's epoch, if a switchover requested on this host has just failed (the reactivation rule). */
  readonly failedSwitchover?: number;
  /** Absent where the agents do not elect. */
  readonly election?: Election;
  /** The switchover that was ordered on this host. */
  readonly switchover?: SwitchoverOrder;
  /** An operator has paused this agent. */
  readonly paused?: boolean;
  /** An operator wants this server promoted. */
  readonly promotion?: PromotionOrder;
  /** The members are static, so no cloud can prove that one is gone. */
  readonly unproved?: boolean;
  /** Since when a majority of the voters is known to have acknowledged this host's claim: t_claim (the claim rule), monotonic. */
  readonly claimed?: { readonly epoch: number; readonly mono: number; readonly lastProof?: number };
  /** The same for the first claim after the active epoch, whoever holds it. */
  readonly firstClaim?: NonNullable<RoleInput['claimed']>;
  /** How long after the list of voters was created an absent voter turns a wait into a refusal, ms. */
  readonly bootstrapTimeoutMs: number;
  /** The server's release, for its claims. Absent in a cluster that was never upgraded. */
  readonly release?: string;
  readonly gtid: Gtids;
  /** The kind of store. The staleness of its readings is a term of the fence wait (the lease rule). */
  readonly roleStore: RolesConfig['provider'];
  /** This host's kernel can end a lease (the lease rule). */
  readonly hasGate?: true;
  /** Absent: the server never waits for replicas. */
  readonly durability?: OwnDurability;
}

export interface WaitDecision extends Wait {
  /** The monotonic instant at which the wait may end, ms. */
  readonly due?: number;
}

export interface RefuseDecision {
  readonly kind: 'refuse';
  readonly exit: Exit;
  readonly because: string;
  readonly remedy: string;
}

export interface AcknowledgeDecision {
  readonly kind: 'acknowledge';
  readonly epoch: number;
  /** Number of the list of voters that the acknowledgement counts for. */
  readonly voters: number;
  readonly because: string;
}

export type RoleDecision =
  /** The server is writable and must not be. Comes before everything else. */
  | { readonly kind: 'close'; readonly because: string }
  /** `ends`: the epoch that the writable primary ends by this entry. That is planned, so its clients' sessions are closed first. */
  | { readonly kind: 'create'; readonly entry: RecordEntry; readonly ends?: number; readonly because: string }
  | AcknowledgeDecision
  /** The role is decided: the server may listen to the network. */
  | { readonly kind: 'admit'; readonly because: string }
  /** What was received from the old master is applied before anything else (the activation rule). */
  | { readonly kind: 'apply'; readonly because: string }
  /** The server is read-only and gives up this epoch's role, so its clients must go. */
  | { readonly kind: 'disconnect'; readonly epoch: number; readonly because: string }
  /** The primary tries once to become read-only for a switchover, and gives up if a client keeps it from that. */
  | { readonly kind: 'resign'; readonly order: SwitchoverOrder; readonly because: string }
  /** Leaves this epoch's primary. `stop`: stops the receiver. `note`: saves what it has received. */
  | {
      readonly kind: 'drain';
      readonly step: 'stop' | 'note';
      readonly epoch: number;
      readonly because: string;
    }
  /** Replicates from a server that has transactions which the next primary needs. */
  | { readonly kind: 'fetch'; readonly from: Voter; readonly because: string }
  /** Makes commits wait for so many replicas, before the writable server claims a lossless epoch. */
  | { readonly kind: 'require-acks'; readonly acks: number; readonly because: string }
  /** Makes the server writable. `notAfter`: monotonic ms. After that, or once the lease has expired, the server stays read-only. */
  | { readonly kind: 'open'; readonly epoch: number; readonly notAfter: number; readonly because: string }
  /** The server is writable for this epoch. `noted`: whether that is already noted for this start of mysqld. */
  | { readonly kind: 'serve'; readonly epoch: number; readonly noted: boolean }
  | {
      readonly kind: 'follow';
      readonly epoch: number;
      readonly writer: Holder;
      readonly address: string;
      /** The primary's executed set as its agent published it; undefined when it did not answer. */
      readonly executed?: string;
    }
  | WaitDecision
  | RefuseDecision;

/** What a claim is to say. */
export interface Claim {
  readonly recoveryUid: string | null;
  readonly reason: string;
  /** A takeover may have made this server writable already. */
  readonly takeover?: boolean;
  /** The old primary had failed, and is back read-only. */
  readonly unplanned?: boolean;
  readonly because: string;
  /** The primary claims for itself. */
  readonly reclaims?: true;
  /** Absent: as in the epoch before. */
  readonly standby?: boolean;
  /** An operator has given up commits that this server may lack. */
  readonly givesUp?: boolean;
  readonly elected?: NonNullable<ClaimEntry['elected']>;
  readonly skippedArbiter?: true | undefined;
  /** When the primary was lost, Unix ms. */
  readonly lostAt?: number;
}

/** What the arbiter has a host do: wait, or claim the next epoch. */
export type Advice = WaitDecision | { readonly kind: 'claim'; readonly claim: Claim };

export { wait } from '../../model/wait.ts';
