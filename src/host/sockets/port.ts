/** The port for the TCP sockets of other processes. */
import type { Limits } from '../../lib/deadline.ts';
import type { Connection } from '../../model/connection.ts';

export interface Sockets {
  /** The clients of the connections to these local ports, also those that outlive their server. */
  list(ports: readonly number[], limits: Limits): Promise<readonly Connection[]>;
  /**
   * Discards what the sockets of these clients have queued, and sends each client a reset. Returns the clients whose sockets are
   * left, as on a kernel without CONFIG_INET_DIAG_DESTROY.
   */
  destroy(
    ports: readonly number[],
    clients: readonly Connection[],
    limits: Limits,
  ): Promise<readonly Connection[]>;
}
