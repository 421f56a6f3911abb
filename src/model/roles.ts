/** The types of the role record, whose epochs say which server may take writes (the record rule in docs/internals/protocol.md). */
import type { RecordedPremise } from './premise.ts';

/** A holder is an instance and the server's own identity, never an address. */
export interface Holder {
  readonly instance: string;
  /** MySQL: server_uuid. MariaDB: the UUID in the data directory's marker. */
  readonly server: string;
}

/** The times within which a server is fenced once its lease renewals stop, ms: L, W, F and C of the lease rule in docs/internals/protocol.md. */
export interface HolderTerms {
  /** L: how long a renewal is valid, from the instant before it was requested. */
  readonly leaseMs: number;
  /** W: how long after the lease's end a dead or hung agent may still go unnoticed. */
  readonly noticeMs: number;
  /** F: the longest time from then until the server is fenced. */
  readonly closeMs: number;
  /** C: how stale a renewal may be. */
  readonly staleMs: number;
  /** The holder names its epoch when it asks to renew its lease. */
  readonly named?: true;
  /** The holder's kernel ends the lease, so the server may stay writable behind the gate for a while. */
  readonly gated?: true;
}

/** What is decided once, when a cluster forms. It is stored in the first claim and in the data, and so in every backup. */
export interface Origin {
  /** `formed.ts` decodes it. A cluster without an origin has 0. */
  readonly defaults: number;
  /** Its data came from a server that no agent had set up. */
  readonly adopted: boolean;
  /** With `adopted`, and only in the claim: the server had no certificate that clients could have pinned. */
  readonly hadNoCertificate?: true;
}

export interface ClaimEntry {
  readonly v: 1;
  readonly epoch: number;
  readonly holder: Holder;
  readonly recoveryUid: string | null;
  /** UIDs that the raft leader listed as ended when this was claimed. */
  readonly recoveries: readonly string[];
  readonly reason: string;
  /** The claim follows a takeover, which may have made the holder writable first. */
  readonly takeover?: boolean;
  /** With `takeover`: nobody asked for one. The old primary had failed, and was back read-only. It is only shown. */
  readonly unplanned?: true;
  /** Orchestrator can change read_only on no voter, so no takeover makes a server writable in this epoch. */
  readonly noTakeovers?: true;
  /** The cluster began with existing data. The binary logs do not hold all of it, even if they look complete. */
  readonly adopted?: boolean;
  /** The terms of the holder's lease, by which its successor waits. */
  readonly terms: HolderTerms;
  /** Only in the claims of a cluster that had no primary yet. */
  readonly origin?: Origin;
  /** In the same claims: the cluster forms with the present defaults, whatever its data's origin is. */
  readonly safeDefaults?: true;
  /** The holder acknowledges a commit only after so many other voters have received it, for the whole epoch. */
  readonly lossless?: { readonly acks: number };
  /** Why the holder may become writable without proving that it has every acknowledged commit. */
  readonly unproved?: 'given-up' | 'takeover';
  /** The agents chose the holder, so it needs no evidence from the arbiter. `reopening`: it also held the previous epoch. */
  readonly elected?: 'failover' | 'switchover' | 'reopening';
  /** The agents went first, and the hook was aborting the arbiter's recoveries. */
  readonly skippedArbiter?: true;
  /** The holder takes no write before a majority has heard it announce that. */
  readonly announces?: true;
  /** The holder follows an outside source, and takes no writes. Each claim inherits that, unless an operator orders otherwise. */
  readonly standby?: true;
  /** When the claimant last had a sign of the primary that the agents replaced. It is only shown. */
  readonly lostAt?: string;
  /** The release of the holder's server. Absent in a cluster that was never upgraded. */
  readonly version?: string;
  /** The claimant's executed GTID set. */
  readonly baseGtid: string;
  /** Number of the voter list in force. */
  readonly voters: number;
  readonly at: string;
}

/** What the agents had last observed when a successor was activated (the premise rule in docs/internals/protocol.md). */
export interface HandoverPremises {
  readonly broken?: readonly RecordedPremise[];
  /** An earlier primary of this cluster has answered a commit whose wait a client had killed or cancelled. */
  readonly cancelsSeen?: true;
}

/** Whether a new primary has every commit that the old primary acknowledged (the successor rule in docs/internals/protocol.md). */
export type Handover =
  /** `primary`: it has all that the old primary had once it was read-only. `replicas`: all that the witnesses received. */
  | {
      readonly kind: 'complete';
      readonly by: 'primary' | 'replicas';
      /** By `replicas`: this kind of server reports success for a waiting commit that a client kills or cancels. */
      readonly cancellable?: true;
    }
  | {
      readonly kind: 'unproved';
      /** `async`: the old primary did not wait for replicas, or not always. Otherwise as in the claim. */
      readonly why: 'async' | 'given-up' | 'takeover';
      /** What the old primary has beyond the new one, for people. Absent if its agent did not report it. */
      readonly lacks?: string;
    };

export interface ActivationEntry {
  readonly v: 1;
  readonly epoch: number;
  readonly previousClosed: 'none' | 'ack' | 'gone' | 'lease';
  /** Absent for a cluster's first primary. In any other entry, its absence means that nothing was proved. */
  readonly handover?: Handover & HandoverPremises;
  /** If the claim `announces`, or commits wait for two replicas: what its holder had before its first write. */
  readonly position?: string;
  readonly at: string;
}

/** What an old primary found when it came back, before it became a replica. It decides nothing, and is only shown. */
export interface ReturnedEntry {
  readonly v: 1;
  /** The epoch that succeeded its own. */
  readonly epoch: number;
  /** What it has and the primary lacks, for people; empty if nothing. */
  readonly lacks: string;
  /** The file on its host that holds those transactions. */
  readonly saved?: string;
  /** Whether clients had killed or cancelled commits that waited. Absent if the server left no evidence. */
  readonly cancelled?: boolean;
  /** The premises that it had last found broken as the primary. */
  readonly broken?: readonly RecordedPremise[];
  readonly at: string;
}

export interface Voter {
  readonly instance: string;
  readonly address: string;
}

export interface VotersEntry {
  readonly v: 1;
  readonly number: number;
  readonly members: readonly Voter[];
  readonly at: string;
}

/** One host's turn to restart one unit, where no service elects a leader. Numbers go up by one. */
export interface Ticket {
  readonly number: number;
  readonly instance: string;
  readonly unit: string;
  /** For a restart that goes before all others. */
  readonly urgent?: true;
  /** `done` by its holder, or `void` because the holder is gone for good. Absent: the ticket is still outstanding. */
  readonly ended?: 'done' | 'void';
}

/**
 * A claim of a slot: a server's number in an ensemble, which its configuration and its data carry. Only the holder of a
 * slot's highest epoch may run.
 */
export interface SlotEntry {
  readonly v: 1;
  readonly service: string;
  /** From 1. */
  readonly slot: number;
  readonly epoch: number;
  readonly instance: string;
  readonly address: string;
  /** The identity of the data volume. A slot stays with its data. */
  readonly volume: string;
  /** The first claim of one of the initial slots. Its empty data is a fresh start, not a loss. */
  readonly founding: boolean;
  readonly at: string;
}

/** How a Pulsar cluster formed. */
export type PulsarOrigin = {
  /** `formed.ts` decodes it. A cluster without an origin has 0. */
  readonly defaults: number;
  /** Servers without the option have TLS. */
  readonly tls: boolean;
  /** Why they have none. */
  readonly because?: string;
  /** The parts of the change-over that it has made. */
  readonly changes?: readonly string[];
};

/** A claim of a task that runs once per cluster. The highest epoch counts. The next is claimed when the holder is gone. */
export interface OnceEntry {
  readonly v: 1;
  readonly service: string;
  readonly epoch: number;
  readonly instance: string;
  readonly at: string;
  /** The result, if the task was to decide this. */
  readonly origin?: PulsarOrigin;
  /** Of a change-over: it brings TLS, also to adopted data. */
  readonly tls?: true;
}

/** The task whose entry begins a cluster's change-over (the change-over rule in docs/internals/protocol.md). */
export const changeOverTask = 'hostkeel.change-over';

/** An operator's order that the cluster begin again from a backup. */
export type Rewind = {
  /** The incarnation that follows this record's. */
  readonly incarnation: string;
  /** What it begins with, written as `backup.begin`. */
  readonly begin: string;
};

/** An operator's order that Orchestrator recover nothing for a while. Numbers go up by one, and the newest counts. */
export interface ClusterPause {
  readonly number: number;
  readonly by: string;
  readonly reason: string;
  /** The host on which the pause was ordered. */
  readonly instance: string;
  readonly at: string;
  /** When the pause ends. An entry that ends the previous pause has the current time here. */
  readonly until: string;
  /** The pause ended, and recoveries were seen enabled again. If they are disabled after that, somebody else meant it. */
  readonly lifted?: true;
  /** The pause lasts for the rest of this incarnation. */
  readonly rewind?: Rewind;
}

/** Everything under `/hostkeel/<cluster>/<incarnation>/`, decoded. Lists are sorted ascending. */
export interface RoleRecord {
  readonly writers: readonly ClaimEntry[];
  readonly opened: readonly ActivationEntry[];
  /** Absent when there never was one. */
  readonly returned?: readonly ReturnedEntry[];
  readonly voters: readonly VotersEntry[];
  /** server_id → holder; allocated create-only, never used twice. */
  readonly serverIds: readonly { readonly serverId: number; readonly holder: Holder }[];
  /** Absent when there never was one. */
  readonly tickets?: readonly Ticket[];
  /** Absent when there never was one. */
  readonly pauses?: readonly ClusterPause[];
  /** By service, slot and epoch. Absent when there never was one. */
  readonly slots?: readonly SlotEntry[];
  /** By epoch. Absent when there never was one. */
  readonly once?: readonly OnceEntry[];
  /** Keys of entries in a version that this agent does not know. It then keeps its state, and claims and activates nothing. */
  readonly foreign: readonly string[];
  /** Those of `foreign` that claim no other version, and have the wrong shape. Absent if there are none. */
  readonly malformed?: readonly string[];
}

/** Keys of the store, relative to the cluster's prefix. */
export const roleKeys = {
  writer: (epoch: number): string => `writer/${epoch}`,
  opened: (epoch: number): string => `opened/${epoch}`,
  returned: (epoch: number): string => `returned/${epoch}`,
  voters: (number: number): string => `voters/${number}`,
  serverId: (id: number): string => `server-id/${id}`,
  ticket: (number: number): string => `ticket/${number}`,
  ticketDone: (number: number): string => `ticket-done/${number}`,
  pause: (number: number): string => `pause/${number}`,
  pauseLifted: (number: number): string => `pause-lifted/${number}`,
  slot: ({ service, slot, epoch }: Pick<SlotEntry, 'service' | 'slot' | 'epoch'>): string =>
    `slots/${service}/${slot}/${epoch}`,
  once: ({ service, epoch }: Pick<OnceEntry, 'service' | 'epoch'>): string => `once/${service}/${epoch}`,
} as const;
