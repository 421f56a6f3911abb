/**
 * What the cluster's arbiter (Orchestrator's raft leader) says of recoveries: evidence for a claim (the claim rule in
 * docs/roles.md).
 */
import type { Instant } from './time.ts';

/** A server by its address, as the arbiter names it. */
export interface ServerAddress {
  readonly host: string;
  readonly port: number;
}

/**
 * `master`: the master died. `intermediate`: a replica with replicas died. `takeover`: the old master lives and is
 * read-only: planned, or it died and is back, closed (the arbiter does not tell these two apart).
 * `other`: nothing that names a successor to the master.
 */
export type RecoveryKind = 'master' | 'intermediate' | 'takeover' | 'other';

/** One recovery of this cluster, running or ended. */
export interface SeenRecovery {
  readonly uid: string;
  readonly kind: RecoveryKind;
  /** Whose failure it recovers from, or whom it takes over from. */
  readonly failed: ServerAddress;
  /** Absent while none was chosen, and for ever when none was found. */
  readonly successor?: ServerAddress;
  readonly successful: boolean;
  /** Absent while it runs; the arbiter's own words for the time, never compared with another clock. */
  readonly endedAt?: string;
  readonly acknowledged: boolean;
  /** It has no end and is run by nobody any more: the leader that ran it died. Absent: not known. */
  readonly orphaned?: boolean;
}

/** Who replicates from whom, as the arbiter last saw it. */
export interface SeenServer {
  readonly address: ServerAddress;
  readonly master?: ServerAddress;
  readonly readOnly: boolean;
  /** Its last check succeeded, and no recovery has found it dead since. */
  readonly alive: boolean;
  readonly downtimed: boolean;
  /** The arbiter promotes it in no case. */
  readonly barred?: true;
}

/** Of a leader that is part of a quorum; without one the reading is unknown. Lists may be empty, never guessed. */
export interface ArbiterView {
  /** When the asking began. */
  readonly asked: Instant;
  /** Address of the raft leader's host. */
  readonly leader: string;
  /** Newest first. */
  readonly recoveries: readonly SeenRecovery[];
  readonly servers: readonly SeenServer[];
  /** Whether it may recover anything at all; absent while that is not known. */
  readonly enabled?: boolean;
}
