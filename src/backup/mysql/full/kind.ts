/** The interface that backups need from MariaDB and MySQL: stream the data, and build a data directory from that stream. */
import type { Readable } from 'node:stream';
import type { Sql } from '../../../host/sql/port.ts';
import type { HostUse } from '../../../model/transfer.ts';
import type { LogKind } from '../binlogs/kind.ts';
import type { Packed } from '../codec/packed.ts';
import type { Zstd } from '../codec/zstd.ts';
import type { OwnServer } from '../servers/own-server.ts';
import type { DialectName, Manifest } from './manifest.ts';

/** The GTID position and state of restored data, which a server needs in order to continue from it. */
export interface RestoredGtidState {
  readonly position: string;
  /**
   * GTID states, one entry for each server. `before`: the source's state before the backup. `after`: the most that the data
   * can contain. MySQL's position already includes this.
   */
  readonly before: string;
  readonly after: string;
}

export interface Source extends Packed {
  /** The GTID position, available once the stream has ended. */
  readonly position: () => string;
  /** The tool fails if its output is held up. What the target does not take in time then waits in this directory. */
  readonly spool?: string;
  /** Resolves when all temporary files are gone. Call it after an early stop, too. */
  readonly close?: () => Promise<void>;
}

export interface ReadInput {
  readonly sql: Sql;
  readonly server: { readonly socket: string; readonly datadir: string };
  /** An empty private directory for small files. */
  readonly scratch: string;
  /**
   * For a server kind that needs a full local copy of the data. `top`: where it may be made. `mark`: this host's mark there.
   * `note`: the file that records the place, for cleaning up leftovers. `volume`: as in `Room`.
   */
  readonly copy: {
    readonly top: string;
    readonly mark: string;
    readonly note: string;
    readonly volume?: string | undefined;
  };
  readonly isEncrypted?: boolean;
  readonly zstd: Zstd;
  readonly signal: AbortSignal;
  /** Called with the bytes read so far, or copied so far before the reading starts. */
  readonly onBytes: (bytes: number) => void;
}

export interface FillInput {
  readonly manifest: Manifest;
  readonly signal: AbortSignal;
  readonly doing: (words: string) => void;
  /** Default: a server runs beside it. */
  readonly use?: HostUse;
}

/** Restored data that a new cluster, or a new member, starts from. */
export interface SettleInput extends RestoredGtidState {
  readonly directory: string;
  /** For a new member: the data keeps its cluster identity (hostkeel.identity), as on all other members. */
  readonly joining?: boolean;
  readonly sql: Sql;
  readonly signal: AbortSignal;
}

export interface ServerKind {
  /** The tool that produces the stream, as named in the manifest. */
  readonly tool: string;
  /** Programs that this host must have, and how to install them. */
  readonly needs: { readonly programs: readonly string[]; readonly remedy: string };
  /** Returns the data stream. Refuses first if the server cannot be backed up. */
  readonly open: (input: ReadInput) => Promise<Source>;
  /** The version of this host's server. */
  readonly version: (signal: AbortSignal) => Promise<string>;
  /** Refuses a backup that this host's server could not open, before anything is fetched. */
  readonly accept: (manifest: Manifest, signal: AbortSignal) => Promise<void>;
  /** Turns an empty directory into a data directory, as its owner, and upgrades data of an earlier series. Fails unless all data arrived. */
  readonly fill: (directory: string, data: Readable, input: FillInput) => Promise<void>;
  /** Starts a server there: read-only, no network, no replication. Fails if its position differs from the manifest's. */
  readonly start: (
    directory: string,
    input: { readonly manifest: Manifest; readonly sql: Sql; readonly signal: AbortSignal },
  ) => Promise<OwnServer>;
  /** The same on data that may have had binary logs replayed. */
  readonly serve: (
    directory: string,
    input: { readonly sql: Sql; readonly signal: AbortSignal; readonly settings: readonly string[] },
  ) => Promise<OwnServer>;
  /** The commands that dump rows as statements, and that run them. */
  readonly clients: { readonly dump: readonly string[]; readonly load: readonly string[] };
  readonly logs: LogKind;
  /** Prepares the data for a server that does not replicate yet and does not keep the old server's identity. */
  readonly settle: (input: SettleInput) => Promise<void>;
}

export type ServerKinds = { readonly [name in DialectName]: ServerKind };
