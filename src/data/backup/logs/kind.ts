/** What binary logs ask of a kind of server: which it has, what is in them, and that they are done once more on restored data. */
import type { Sql } from '../../../host/sql/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { OperatorError } from '../../../model/errors.ts';
import { type Point, showPoint } from './point.ts';

export type Transaction = Point & {
  /** By the clock of the server that wrote it: s since 1970. MariaDB: when its last statement began; MySQL: when it was committed. */
  readonly at: number;
  /** Of its first byte in the log. */
  readonly offset: number;
  /** Its own GTID, where the place behind it says more than that. */
  readonly gtid?: string;
};

/** For people. */
export const nameOf = (transaction: Transaction): string => transaction.gtid ?? showPoint(transaction);

/** `opened`: when the log was begun, by the clock of its server: s since 1970. */
export type Each = (transaction: Transaction, opened: number) => void;

/** Reads a log as its bytes pass. */
export interface LogScan {
  feed(chunk: Buffer): void;
  /** The last transaction before this log, once its beginning was read; undefined where nothing was written before. */
  readonly before: Point | undefined;
  /** Whether that was read. */
  readonly isBegun: boolean;
}

export interface LocalLog {
  readonly name: string;
  readonly path: string;
  /** What the server had before the first log that it still has: MySQL's logs may leave that out. */
  readonly known?: Point;
}

export interface Binlogs {
  /** The last one is being written. */
  readonly logs: readonly LocalLog[];
  /** The newest transaction; undefined where nothing was ever written. */
  readonly position: Point | undefined;
  /** The last that this server's history has of each server. */
  readonly state: readonly Point[];
  /** By which its own transactions are known: server_uuid, of MariaDB server_id. */
  readonly server: string;
  /** It takes writes. */
  readonly isOpen: boolean;
}

export interface ReplayOptions {
  /** Of memory, for the pages of tables; absent: the server's own default, which leaves the rest to the server beside it. */
  readonly poolBytes?: number | undefined;
  readonly sql: Sql;
  readonly signal: AbortSignal;
  readonly doing: (words: string) => void;
  /** Asked again and again while the server works: the replay ends when it fails. */
  readonly whileDoing: () => Promise<void>;
}

/** The server has come to an end before the last transaction. */
export class ReplayEnded extends OperatorError {
  /** The last one that it has. */
  readonly position: string;

  constructor(position: string, because: string) {
    super('failed', because, 'name an earlier moment, or another backup: --from ID');
    this.position = position;
  }
}

export interface LogKind {
  readonly look: (sql: Sql, socket: string, ctx: CallContext) => Promise<Binlogs>;
  /** `known`: of `LocalLog`, or what was before a stored one. */
  readonly scan: (each: Each, known: Point | undefined) => LogScan;
  /** `directory`: prepared data, and in it `count` logs. `last`: the last transaction of them. */
  readonly replay: (
    directory: string,
    wanted: { readonly count: number; readonly last: Transaction },
    options: ReplayOptions,
  ) => Promise<void>;
}
