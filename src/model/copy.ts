/** A service's data on its way from one host to another: what both ends say, and how far it is. */
import { createHmac } from 'node:crypto';

/** What a connection to a peer's agent is upgraded to. */
export const copyProtocol = 'hostkeel-copy/1';
export const copyNonceHeader = 'x-hostkeel-nonce';
/** A login at the server whose data is copied. */
export interface CopyLogin {
  readonly username: string;
  readonly password: string;
}

/** Where the agent tells root the key for copies, and the login, on its own socket. */
export const copyKeyPath = '/copy-key';

/** Shows that the asker has the key, which never leaves its host. Of a nonce that the giver has made just now. */
export const copyProof = (key: string, nonce: string): string =>
  createHmac('sha256', key).update(`${copyProtocol}\n${nonce}`).digest('hex');

/** The giver's word that it begins; any other line says why not. */
export const copyBegins = 'go';

const GiB = 1024 ** 3;

/** Bytes that a copy leaves free: the server that opens it writes logs at once. */
export const copyReserve = (totalBytes: number): number =>
  Math.min(10 * GiB, Math.max(GiB / 4, totalBytes * 0.05));

/** Written by the process that takes a copy, once a second, and read by each pass. */
export interface CopyProgress {
  readonly v: 1;
  /** `done`: whole, opened once by a closed server, and on disk. `none`: there is nothing to begin with. */
  readonly phase: 'connecting' | 'receiving' | 'preparing' | 'done' | 'failed' | 'none';
  /** The instance that gives it, or the backup that it is. */
  readonly from: string;
  readonly bytes: number;
  /** What the data took on the other host when it began; logs of what is written meanwhile come on top. */
  readonly total: number;
  /** Of the last seconds. */
  readonly bytesPerSecond: number;
  /** When the last bytes came, or it was begun, ms since 1970. */
  readonly movedAt?: number;
  /** Why it failed. */
  readonly because?: string;
  /** What is done with what came, where that takes long by itself. */
  readonly doing?: string;
  /** Of a backup: which one it was, and up to where the data goes. */
  readonly restored?: string;
  /** Of a backup with which a server joins a cluster that has data. */
  readonly joining?: JoiningBackup;
}

export interface JoiningBackup {
  /** Up to where its data goes. */
  readonly position: string;
  /** What the server that it is of had before: gtid_binlog_state or gtid_executed. */
  readonly before: string;
  /** When somebody began to make it, and when this host began to fetch it, ms since 1970. */
  readonly made: number;
  readonly began: number;
  /** What the disk has left beside its data and the reserve. */
  readonly spareBytes: number;
}

/**
 * SQL for the names of tables that MySQL's CLONE leaves out without a word: it copies only InnoDB's. Those of the engines named here
 * have nothing on disk.
 */
export const leftOutByClone = `SELECT CONCAT(table_schema, '.', table_name, ' (', engine, ')') AS name FROM information_schema.tables
 WHERE table_type = 'BASE TABLE' AND engine NOT IN ('InnoDB', 'MEMORY', 'BLACKHOLE', 'FEDERATED')
 AND table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') LIMIT 1`;

export const progressFile = 'copy.json';

/** Where a copy is made: inside the data directory that it is for, which may be a disk of its own. */
export const copyDirectory = '.hostkeel-init';
