/** What differs between MariaDB and MySQL, behind one interface. Pure: statements and how their answers are read. */
import type { Row } from '../../../host/sql/port.ts';
import type { Credential, Text } from '../../../model/secret.ts';
import type { DialectName, ReplicationState, ServerState, SourceLogs } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';

/** The settings of one server, by what they depend on. */
export interface SettingsInput {
  readonly options: MysqlOptions;
  /** Private address, known to the others. */
  readonly address: string;
  readonly serverId: number | undefined;
  /** False while the role is undecided: a blank server listens to nobody. */
  readonly networking: boolean;
  readonly bufferPoolBytes: number;
}

export interface Source {
  readonly address: string;
  readonly port: number;
  readonly credential: Credential;
}

/** The part of the state that comes from the first question; the tables of the agent are asked after it. */
export type ServerBase = Omit<ServerState, 'identity' | 'accounts'>;

export type AccountPurpose = 'orchestrator' | 'replication' | 'monitor';

export interface Dialect {
  readonly name: DialectName;
  readonly binary: string;
  readonly packages: readonly string[];
  readonly unit: string;
  /** Where the agent's settings go; its directory is made when the package has not made it yet. */
  readonly configPath: string;
  /** Sections around and beside the settings. */
  readonly config: (lines: readonly string[]) => string;
  readonly unitPath: string;
  /** A drop-in for the package's unit, or a whole unit where the package has none. */
  readonly unitText: (input: { options: MysqlOptions; markerPath: string }) => string;
  /** Closes a server at its start: arguments, and statements that run before anybody gets in. */
  readonly closed: { readonly options: readonly string[]; readonly sql: string };
  /** Lines after all others, which the next start takes up: none is made for them. */
  readonly lastSettings: readonly string[];
  readonly settings: (input: SettingsInput) => readonly (readonly [key: string, value: string])[];
  /** Makes the system tables in an empty directory, as the server's own user. */
  readonly initialise: (dataDirectory: string, sqlFile: string) => readonly string[];
  /** What `sqlFile` holds. */
  readonly initialSql: string;
  /** Files that the agent itself writes into new data. */
  readonly ownFiles: (server: string) => readonly { readonly name: string; readonly content: string }[];
  /** Questions for `readServer`, in order. */
  readonly questions: readonly Text[];
  readonly readServer: (answers: readonly (readonly Row[])[]) => ServerBase;
  readonly replicationQuestion: Text;
  /** `answers`: those to `questions`. */
  readonly readReplication: (
    rows: readonly Row[],
    answers: readonly (readonly Row[])[],
  ) => ReplicationState | undefined;
  /** Whether the binary logs hold all that was ever written; the login of the checks may ask it. */
  readonly logsQuestion: Text;
  /** Undefined when the answer does not tell. */
  readonly readLogs: (rows: readonly Row[]) => SourceLogs | undefined;
  /** Lets writes in. */
  readonly open: readonly Text[];
  /** Ends the connections of clients and keeps writes out; 1 s at most for the locks of others. */
  readonly close: readonly Text[];
  /** The same by rungs, for whoever closes step by step: keep writes out, then end the connections of clients. */
  readonly closing: readonly (readonly string[])[];
  /** Switches the source side of semi-synchronous replication: on only where writes are let in (the rejoin rule). */
  readonly semiSync: (on: boolean) => readonly Text[];
  readonly forget: (variables: readonly string[]) => readonly Text[];
  /** Replicates from a source by GTID; `demoted`: this server wrote before; `version`: its own, as it says it. */
  readonly follow: (source: Source, demoted: boolean, version: string) => readonly Text[];
  /** Gives replication that stands still another account, and leaves source and position as they are. */
  readonly login: (credential: Credential) => readonly Text[];
  /** For a server that has executed no GTID: one that stands for all its data, and that no binary log holds. */
  readonly baseline: (serverId: number) => readonly Text[];
  readonly startReplication: readonly Text[];
  readonly stopReplication: readonly Text[];
  readonly resetReplication: readonly Text[];
  /**
   * The next step to have all applied that was received, and no more received; empty when the applier only needs time.
   * Asked again after each step: where the applier stands is known once nothing moves it.
   */
  readonly applyReceived: (replication: ReplicationState) => readonly Text[];
  readonly grants: (purpose: AccountPurpose) => readonly { readonly on: string; readonly what: string }[];
  /** What this server has that the writer has not; undefined when one of the texts cannot be read (the rejoin rule). */
  readonly errant: (own: string, writers: string) => readonly string[] | undefined;
  /** One of these for people, with all of its kind as far as the two texts tell. */
  readonly nameErrant: (gtid: string, own: string, writers: string) => string;
  /** Whether one of these was made on that server itself; `serverIds`: those that it has had. */
  readonly madeBy: (gtid: string, server: string, serverIds: readonly number[]) => boolean;
  /** By how many transactions this server is behind; undefined as above. */
  readonly behind: (own: string, writers: string) => number | undefined;
}
