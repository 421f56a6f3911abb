/** What the lab's clients, watcher and faults need to know of a database. */

/** All values are text. */
export type Rows = readonly (readonly (string | null)[])[];

export interface Connection {
  /** The rows of all statements. */
  query(statements: string): Promise<Rows>;
  onLost(listener: () => void): void;
  /** With a goodbye to the server. */
  end(): Promise<void>;
  destroy(): void;
}

export interface Login {
  /** `root`: a host's root directory, for the server's socket in it. `ca`: use TLS, and verify by it. */
  readonly to:
    | { readonly root: string }
    | { readonly host: string; readonly port?: number; readonly ca?: Buffer | undefined };
  /** Default: the superuser. */
  readonly user?: string;
  readonly password?: string;
  readonly database?: string | undefined;
  readonly timeoutMs: number;
}

export interface Driver {
  readonly name: 'mysql' | 'postgresql';
  /** The folder in /var/lib that holds the data. */
  readonly folder: string;
  connect(login: Login): Promise<Connection>;
  /** An SQL condition. */
  readonly isWritable: string;
  /** An SQL expression, for a client that came through a router. */
  readonly ownAddress: string;
  /** Makes the primary and its replicas need a new log file, where those are allocated in advance. */
  readonly useUpLogs?: string;
  codeOf(error: unknown): string;
  /** The codes for read-only and for no privilege. Any other error may come after the commit. */
  readonly refusals: readonly string[];
  /** Idempotent statements for an account that reads and inserts in `schema`. Without one it may do everything. */
  account(user: string, password: string, schema?: string): readonly string[];
}
