/** Who may write: the record of epochs (the record rule in docs/roles.md). */

/** A holder is an instance and the server's own identity, never an address. */
export interface Holder {
  readonly instance: string;
  /** MySQL: server_uuid. MariaDB: the UUID in the data directory's marker. */
  readonly server: string;
}

/** By which a server is closed once nothing proves its epoch any more, ms: L, W, F and C of the lease rule in docs/roles.md. */
export interface HolderTerms {
  /** L: how long a proof holds, from the instant before it was asked for. */
  readonly leaseMs: number;
  /** W: until a dead or hung agent is noticed, so that something else closes. */
  readonly noticeMs: number;
  /** F: bound of closing, from its first step. */
  readonly closeMs: number;
  /** C: by how much a proof may be behind. */
  readonly staleMs: number;
  /** Whoever is asked to prove its lease hears for which epoch. */
  readonly named?: true;
}

export interface WriterEntry {
  readonly v: 1;
  readonly epoch: number;
  readonly holder: Holder;
  readonly recoveryUid: string | null;
  /** UIDs that the raft leader listed as ended when this was claimed. */
  readonly recoveries: readonly string[];
  readonly reason: string;
  /** It comes of a takeover, which may have opened the holder before that one claimed. Release f010111 wrote it into `reason` alone. */
  readonly takeover?: boolean;
  /** The cluster begins with data that is older: whatever binary logs say, they do not hold all of it. */
  readonly adopted?: boolean;
  /** How its holder keeps its lease: its successor waits by that. Release f010111 wrote none. */
  readonly terms?: HolderTerms;
  /** The claimant's executed GTID set. */
  readonly baseGtid: string;
  /** Number of the voter list in force. */
  readonly voters: number;
  readonly at: string;
}

export interface OpenedEntry {
  readonly v: 1;
  readonly epoch: number;
  readonly previousClosed: 'none' | 'ack' | 'gone' | 'lease';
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
  /** `done` by its holder, or `void` because the holder is gone for good. Absent: it is out. */
  readonly ended?: 'done' | 'void';
}

/**
 * Which server of an ensemble an instance is: the number that its configuration and its data carry. The highest epoch
 * of a slot counts; only the holder of that one may run.
 */
export interface SlotEntry {
  readonly v: 1;
  readonly service: string;
  /** From 1. */
  readonly slot: number;
  readonly epoch: number;
  readonly instance: string;
  readonly address: string;
  /** Identity of the data volume: a slot goes with its data. */
  readonly volume: string;
  /** One of the first slots, which nobody had before: its empty data is the beginning and not a loss. */
  readonly founding: boolean;
  readonly at: string;
}

/** Who does what must be done once for the whole cluster. The highest epoch counts; the next one follows a holder that is gone. */
export interface OnceEntry {
  readonly v: 1;
  readonly service: string;
  readonly epoch: number;
  readonly instance: string;
  readonly at: string;
}

/** A person's word that the arbiter is to recover nothing for a while. The newest number counts; numbers go up by one. */
export interface ClusterPause {
  readonly number: number;
  readonly by: string;
  readonly reason: string;
  /** Where it was said. */
  readonly instance: string;
  readonly at: string;
  /** Over from then on; one that ends the pause before it says the present time. */
  readonly until: string;
  /** It was over, and the arbiter was seen to recover again: what stops it afterwards is somebody else's decision. */
  readonly lifted?: true;
}

/** Everything under `/hostkeel/<cluster>/<incarnation>/`, decoded. Lists are sorted ascending. */
export interface RoleRecord {
  readonly writers: readonly WriterEntry[];
  readonly opened: readonly OpenedEntry[];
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
  /** Entries of a version this agent does not know: it keeps its state and claims or opens nothing. */
  readonly foreign: readonly string[];
}

/** Keys of the store, relative to the cluster's prefix. */
export const roleKeys = {
  writer: (epoch: number): string => `writer/${epoch}`,
  opened: (epoch: number): string => `opened/${epoch}`,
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
