/** The interface that binary log backups need from MariaDB and MySQL: list the logs, scan them, and replay them. */
import type { Sql } from '../../../host/sql/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { OperatorError } from '../../../model/errors.ts';
import { type Point, showPoint } from './point.ts';

export type Transaction = Point & {
  /** By the clock of the server that wrote it: s since 1970. MariaDB: when its last statement began; MySQL: when it was committed. */
  readonly at: number;
  /** The offset of its first byte in the log. */
  readonly offset: number;
  /** Its own GTID, if the position after it includes more than that GTID. */
  readonly gtid?: string;
};

/** The transaction's name in messages. */
export const nameOf = (transaction: Transaction): string => transaction.gtid ?? showPoint(transaction);

/** `opened`: when the log was begun, by the clock of its server: s since 1970. */
export type OnTransaction = (transaction: Transaction, opened: number) => void;

/** Parses a log while it streams. */
export interface LogScan {
  feed(chunk: Buffer): void;
  /** The last transaction before this log, once `isBegun`; undefined if there was none. */
  readonly before: Point | undefined;
  /** Whether the start of the log, which gives `before`, has been read. */
  readonly isBegun: boolean;
}

export interface LocalLog {
  readonly name: string;
  readonly path: string;
  /** The server's position before its oldest remaining log. MySQL's logs may leave that out. */
  readonly known?: Point;
}

export interface Binlogs {
  /** The last one is being written. */
  readonly logs: readonly LocalLog[];
  /** The newest transaction; undefined where nothing was ever written. */
  readonly position: Point | undefined;
  /** The last transaction from each server in this server's history. */
  readonly state: readonly Point[];
  /** The id in this server's own GTIDs: server_uuid, or MariaDB's server_id. */
  readonly server: string;
  /** The server is writable. */
  readonly isOpen: boolean;
}

export interface ReplayOptions {
  /** The buffer pool size. If absent, the server's default, which leaves the memory to the live server on this host. */
  readonly poolBytes?: number | undefined;
  /** Statements that run once all is applied. */
  readonly afterwards?: readonly string[];
  readonly sql: Sql;
  readonly signal: AbortSignal;
  readonly doing: (words: string) => void;
  /** Called repeatedly during the replay. If it rejects, the replay ends. */
  readonly whileDoing: () => Promise<void>;
}

/** The replay stopped before the last wanted transaction. */
export class ReplayEnded extends OperatorError {
  /** The last transaction that was applied. */
  readonly position: string;

  constructor(position: string, because: string) {
    super('failed', because, 'choose an earlier time, or another backup: --from ID');
    this.position = position;
  }
}

export interface LogKind {
  readonly read: (sql: Sql, socket: string, ctx: CallContext) => Promise<Binlogs>;
  /** `known`: `LocalLog.known`, or the position before a stored log. */
  readonly scan: (each: OnTransaction, known: Point | undefined) => LogScan;
  /** How far restored data has come by its own record, where the backup's position may be short of that. */
  readonly appliedIn?: (directory: string) => Promise<Point | undefined>;
  /** `directory` holds prepared data and `count` logs. `last`: the last transaction in those logs. */
  readonly replay: (
    directory: string,
    wanted: { readonly count: number; readonly last: Transaction },
    options: ReplayOptions,
  ) => Promise<void>;
}
