/** The port for the kernel's packet filter. */

export interface Nftables {
  /**
   * Runs commands in nft's syntax as one transaction. For a `list` command, it returns the objects of libnftables-json(5). Throws if
   * the kernel has not taken them. It is synchronous, so that no process has to start on a busy host.
   */
  run(commands: string): readonly unknown[];
}
