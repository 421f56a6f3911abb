/** What a server has of the declared databases and users. Pure. */
import type { Secret } from '../../../model/secret.ts';
import { passwordTag } from '../../../tls/keys.ts';

/** A declared database belongs to a role without a login, so that ALL can be granted and revoked. The role outlasts a DROP DATABASE. */
export const ownerRoleOf = (database: string): string => `hostkeel_owner_${database}`;

/** The comment on that role once the database has existed. */
export const createdMark = 'hostkeel has set up its database';

export interface FoundDatabase {
  readonly name: string;
  readonly owner: string;
  /** Its owner has rights over the whole server. */
  readonly isPrivileged: boolean;
}

export interface Role {
  readonly name: string;
  /** Of the password that the agent has set; null if the role has another one by now. */
  readonly tag: string | null;
  readonly canLogin: boolean;
  /** It cannot log in, and still has a session on this server. */
  readonly lingers?: boolean;
  /** -1: none. */
  readonly connectionLimit: number;
  /** Such as SUPERUSER. */
  readonly attributes: readonly string[];
  readonly memberships: readonly {
    readonly role: string;
    readonly grantor: string | null;
    readonly isAdmin: boolean;
  }[];
  /** The role that its sessions begin with, by database. */
  readonly actsAs: readonly { readonly database: string; readonly role: string }[];
}

/** A row of pg_hba_file_rules for connections over TCP. */
export interface HbaRule {
  readonly file: string;
  readonly line: number;
  /** Null: the line has an error, so the server loads nothing of the file. */
  readonly type: string | null;
  readonly isForAllDatabases: boolean;
  /** The declared users that it is for, and whether one network of their `allow` has all of its addresses. */
  readonly users: readonly { readonly name: string; readonly isWithinAllow: boolean }[];
  readonly address: string | null;
  readonly method: string | null;
}

export interface Catalog {
  readonly hba: {
    readonly path: string;
    /** Of the files as they are now, in their order. */
    readonly rules: readonly HbaRule[];
    readonly isLoaded: boolean;
    readonly isEditable: boolean;
  };
  readonly isWritable: boolean;
  /** A commit would be answered without waiting for a replica to connect. */
  readonly commitsFlow: boolean;
  readonly databases: readonly FoundDatabase[];
  readonly owners: readonly { readonly name: string; readonly isMarked: boolean }[];
  readonly roles: readonly Role[];
  /** These three are read only on a primary. */
  readonly dueGrants: readonly {
    readonly user: string;
    readonly database: string;
    readonly statement: string;
  }[];
  readonly missingTables: readonly { readonly user: string; readonly table: string }[];
  /** The databases whose grants were not compared. `isRefused`: by an error, and not for lack of time. */
  readonly unread: readonly {
    readonly database: string;
    readonly because: string;
    readonly isRefused: boolean;
  }[];
}

export const named = <T extends { readonly name: string }>(
  all: readonly T[],
  wanted: string | undefined,
): T | undefined => all.find(({ name }) => name === wanted);

export const accepts = (role: Role | undefined, password: Secret): boolean =>
  role?.tag === passwordTag(password);
