/** Stops a local server from taking writes, short of killing it (the fencing rule in docs/internals/protocol.md). */
import type { Limits } from '../../lib/deadline.ts';
import type { Fenceable } from '../../model/lease.ts';

export interface FenceDriver {
  /**
   * Makes the server read-only and disconnects its clients, or rejects. `left` gives the remaining time, at most `cap` ms.
   * `wasOpen` is called if the server is found writable, even by an attempt that then fails.
   */
  close(server: Fenceable, left: (cap?: number) => Limits, wasOpen: () => void): Promise<void>;
  /** Whether the server's commits wait for replicas. Rejects if it does not answer. */
  awaitsReplicas(server: Fenceable, limits: Limits): Promise<boolean>;
}
