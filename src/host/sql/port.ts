import type { CallContext } from '../../model/call.ts';
import type { WireProtocol } from '../../model/replicated.ts';
import type { Credential, Secret, Text } from '../../model/secret.ts';
import type { SqlTarget } from '../../model/step.ts';

/** In PEM: the authorities by which the server is verified, and the client's own certificate. */
export interface SqlTls {
  readonly ca: string;
  /** False: the server's certificate need not name its address. */
  readonly identity?: boolean;
  readonly cert?: string;
  readonly key?: Secret;
}

/** With `tls`, nothing is sent to a server that is not verified. */
export type SqlEndpoint =
  | (SqlTarget & {
      readonly user?: string;
      /** PostgreSQL's default_transaction_read_only is left as clients have it, so that the session can read it. */
      readonly keepsReadOnly?: true;
      /** For MariaDB and MySQL: by the admin port at once, and not only after the socket has refused. */
      readonly byAdminPort?: boolean;
      /** The statements only read, and each returns rows. So they may use a connection that a call just before has opened. */
      readonly kept?: boolean;
    })
  | {
      /** Absent: MySQL's. */
      readonly protocol?: WireProtocol | undefined;
      readonly host: string;
      readonly port: number;
      readonly credential: Credential;
      readonly tls?: SqlTls | undefined;
    };

export type Row = { readonly [column: string]: string | number | null };

/** One short-lived connection per call, unless it is `kept`. Errors are ProviderError with the server's code in the message. */
export interface Sql {
  /** Each statement's rows, in order. A statement that fails with an error number in `harmless` has none. */
  query(
    endpoint: SqlEndpoint,
    statements: readonly Text[],
    ctx: CallContext,
    harmless?: readonly number[],
  ): Promise<readonly (readonly Row[])[]>;
}

/** One connection that stays open, for locks and snapshots. */
export interface Session {
  /** The rows of the last statement. */
  readonly ask: (...statements: readonly (string | Text)[]) => Promise<readonly Row[]>;
  /** Each row's values as the server sends them. It reads no faster than the caller. */
  readonly stream: (query: string) => AsyncIterable<readonly (Buffer | null)[]>;
}

/** Runs statements on one connection, and returns the rows of each. One that fails with an error in `harmless` has none. */
export type Ask = (statements: readonly string[], harmless?: readonly number[]) => ReturnType<Sql['query']>;

export const askerOf =
  (sql: Sql, socket: string, ctx: CallContext): Ask =>
  (statements, harmless) =>
    sql.query(
      { socket },
      statements.map((statement) => [statement]),
      ctx,
      harmless,
    );
