/** What lives in the server and matters to replication: events, tables and accounts. */

export interface SchedulerState {
  /** `DISABLED`: it cannot be turned on in this run of the server. */
  readonly state: 'ON' | 'OFF' | 'DISABLED';
  /** The operator's settings, or the server's default, have it on. */
  readonly isWanted: boolean;
}

export interface ScheduledEvent {
  /** Stands for the name and `altered`. It is the same on every server, and changes with each ALTER EVENT. */
  readonly id: string;
  readonly schema: string;
  readonly name: string;
  /** `user@host`, or `role@`. */
  readonly definer: string;
  /** When it was created or last altered, in s since 1970. */
  readonly altered: number;
  readonly charset: string;
  readonly collation: string;
  /** Absent if its last CREATE or ALTER came by replication, which stores enabled and disabled events alike. */
  readonly enabled?: boolean;
  /** Whether the event is enabled, as a primary noted in hostkeel.event for this `id`. */
  readonly noted?: boolean;
  /** Whether it is enabled according to the binary log. Read only on the primary, if `enabled` and `noted` are absent. */
  readonly logged?: boolean;
  /** It runs once, its time has passed, and it is not dropped after its run. So no other server knows whether it ran. */
  readonly isPast: boolean;
}

export interface EventsState {
  readonly all: readonly ScheduledEvent[];
  /** Rows of hostkeel.event that belong to no event. */
  readonly stale: readonly string[];
  /** More of the binary log has to be read for `logged`. */
  readonly isSearching: boolean;
}

export interface TableName {
  readonly schema: string;
  readonly name: string;
  readonly engine: string;
}

export interface SomeTables {
  readonly count: number;
  /** The first few, MEMORY tables before others. */
  readonly first: readonly TableName[];
}

export interface TablesState {
  readonly nonTransactional: SomeTables;
  /** Without a primary key or a unique key of NOT NULL columns. */
  readonly keyless: SomeTables;
}

/** An account, or without `host` a role. */
export interface Grantee {
  readonly user: string;
  readonly host?: string;
}

/** A MariaDB role, or PUBLIC, that holds READ_ONLY ADMIN. */
export interface BypassRole {
  readonly role: string;
  /** The accounts that have the role, also through other roles. PUBLIC stands as the anonymous account `''@'%'`. */
  readonly members: readonly Grantee[];
}

export interface PrivilegesState {
  readonly roles: readonly BypassRole[];
  /** The number of the agent's last revocation in hostkeel.revoked; 0 if there was none. */
  readonly revocation: number;
}

/** Whether Orchestrator's accounts may change read_only. */
export interface ArbiterRight {
  readonly grants: readonly { readonly account: Grantee; readonly privilege: string }[];
  /** One has that right by a role, or may have. The agent leaves that to the operator. */
  readonly byRole: boolean;
  /** The ids of their connections. */
  readonly sessions: readonly number[];
}

/** Each part is absent while it cannot be read. */
export interface Contents {
  readonly scheduler?: SchedulerState;
  readonly events?: EventsState;
  /** As of the last scan that ended. */
  readonly tables?: TablesState;
  /** MariaDB only. */
  readonly privileges?: PrivilegesState;
  readonly arbiterRight?: ArbiterRight;
}
