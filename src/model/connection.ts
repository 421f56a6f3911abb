/** Names a connection, as the kernel's rules do. */

/** The client's end of a TCP connection to a server of this host. */
export interface Connection {
  /** IPv4 or IPv6. */
  readonly address: string;
  readonly port: number;
}

/** Equal for equal connections. */
export const connectionKey = ({ address, port }: Connection): string => `${address} . ${port}`;
