/** The port for the kernel's packet filter. */
import type { Connection } from '../../model/connection.ts';

export interface Nftables {
  /**
   * Runs commands in nft's syntax as one transaction. For a `list` command, it returns the objects of libnftables-json(5). Throws if
   * the kernel has not taken them. It is synchronous, so that no process has to start on a busy host.
   */
  run(commands: string): readonly unknown[];
}

/** Does the work, while this host's new connections to that server fail at once. */
export type WhileRefusing = <T>(server: Connection, work: () => Promise<T>) => Promise<T>;
