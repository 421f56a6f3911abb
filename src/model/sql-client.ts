/** How an operator's session with a service's database is opened. It holds no secret. */

export interface LocalServer {
  readonly kind: 'postgresql' | 'mariadb' | 'mysql';
  readonly socket: string;
}

export interface SqlClient {
  /** For the commands that ask the server themselves. */
  readonly server: LocalServer;
  /** The server's own client, with the options that connect it. */
  readonly argv: readonly string[];
  readonly env?: { readonly [name: string]: string };
  /** The beginning of PGOPTIONS. The caller's own follow, and so win. */
  readonly pgOptions?: string;
  /** The client's option that takes statements. */
  readonly executeOption: string;
  /** Beginnings of the options that would take the session's protection away. */
  readonly refusedOptions?: readonly string[];
  /** The system user that the server admits, if that is not the caller. */
  readonly user?: string;
  /** What the operator must know before typing. */
  readonly notice?: string;
}
