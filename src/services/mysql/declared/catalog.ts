/** What a server has of the declared databases and users. It holds no password, and no hash that a login is checked against. Pure. */
import type { Dialect } from '../dialect/dialect.ts';

export interface HeldPrivilege {
  /** As in a GRANT statement. */
  readonly on: string;
  readonly privilege: string;
  readonly column?: string;
}

export interface StoredPassword {
  /** A digest of what the server stores. */
  readonly digest: string;
  /** The password's tag. Undefined unless the agent has set this very password. */
  readonly tag: string | undefined;
}

export interface Account {
  readonly user: string;
  readonly host: string;
  /** The agent has set it up before. */
  readonly isManaged: boolean;
  readonly plugin: string;
  /** On MySQL the current password, and then the retained one. */
  readonly passwords: readonly StoredPassword[];
  readonly locked: boolean;
  readonly requiresTls: boolean;
  readonly maxConnections: number;
  readonly privileges: readonly HeldPrivilege[];
  /** As in a REVOKE statement. */
  readonly roles: readonly string[];
}

export interface Catalog {
  readonly dialect: Dialect['name'];
  /** As of the beginning of the reading. */
  readonly isWritable: boolean;
  /** lower_case_table_names. */
  readonly foldsNames: boolean;
  /** `_` in the database of a grant stands for any character. */
  readonly hasWildcards: boolean;
  readonly databases: ReadonlyMap<string, { readonly characterSet: string; readonly collation: string }>;
  /** The declared databases that have ever existed. */
  readonly created: readonly string[];
  /** The tables of declared grants that exist, as in a GRANT statement. */
  readonly tables: ReadonlySet<string>;
  /** By user name. */
  readonly accounts: ReadonlyMap<string, readonly Account[]>;
}

/** A name of a database or table as the server stores it. */
export const storedName = ({ foldsNames }: Pick<Catalog, 'foldsNames'>, name: string): string =>
  foldsNames ? name.toLowerCase() : name;
