/** What a backup asks of a kind of server: its data as a stream, and a data directory out of that. */
import type { Readable } from 'node:stream';
import type { Sql } from '../../host/sql/port.ts';
import type { Packed } from '../codec/packed.ts';
import type { Zstd } from '../codec/zstd.ts';
import type { OwnServer } from '../own-server.ts';
import type { LogKind } from './logs/kind.ts';
import type { DialectName, Manifest } from './manifest.ts';
import type { Standing } from './standing.ts';

export interface Source extends Packed {
  /** Once it has ended. */
  readonly position: () => string;
  /** For who stops early, too: resolves once nothing is left of what was made on the way. */
  readonly close?: () => Promise<void>;
}

export interface ReadInput {
  readonly sql: Sql;
  readonly server: { readonly socket: string; readonly datadir: string };
  /** An own directory that is empty, for little. */
  readonly scratch: string;
  /** For a kind that needs a whole copy of the data: where that may be made, this host's mark there, and the file that says so to whoever removes what was left behind. */
  readonly copy: { readonly top: string; readonly mark: string; readonly note: string };
  readonly zstd: Zstd;
  readonly signal: AbortSignal;
  /** Told what of the data is read, or copied before that: bytes so far. */
  readonly onBytes: (bytes: number) => void;
}

export interface FillInput {
  readonly manifest: Manifest;
  readonly signal: AbortSignal;
  readonly doing: (words: string) => void;
}

/** Restored data that a cluster begins with, or a new member of it. */
export interface SettleInput extends Standing {
  readonly directory: string;
  /** An own directory beside it. Both are the server's user's. */
  readonly scratch: string;
  readonly user: string;
  /** A member: whose data it is stays in it, as in all that the others have. */
  readonly joining?: boolean;
  readonly sql: Sql;
  readonly signal: AbortSignal;
}

export interface ServerKind {
  /** What makes the stream, as the manifest tells it. */
  readonly tool: string;
  /** Programs that this host must have, and what brings them. */
  readonly needs: { readonly programs: readonly string[]; readonly remedy: string };
  /** Refuses what cannot be backed up, before anything is begun; answers what reads the data. */
  readonly open: (input: ReadInput) => Promise<Source>;
  /** Refuses what the server of this host could not open, before anything is fetched. */
  readonly accept: (manifest: Manifest, signal: AbortSignal) => Promise<void>;
  /** Makes a data directory of an empty one; fails unless all of it came. */
  readonly fill: (directory: string, data: Readable, input: FillInput) => Promise<void>;
  /** On that directory: closed, without network, following nobody. Fails when its position is another one than the manifest's. */
  readonly start: (
    directory: string,
    input: { readonly manifest: Manifest; readonly sql: Sql; readonly signal: AbortSignal },
  ) => Promise<OwnServer>;
  readonly logs: LogKind;
  /** Refuses data that a server of this host could not go on with as that of its cluster, before anything is fetched. */
  readonly acceptFirst: (manifest: Manifest, signal: AbortSignal) => Promise<void>;
  /** Has a server go on from there that follows nobody yet, and is not the old one. */
  readonly settle: (input: SettleInput) => Promise<void>;
}

export type ServerKinds = { readonly [name in DialectName]: ServerKind };
