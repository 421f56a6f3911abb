/** Copying a service's data from one host to another: the protocol between the two agents, and the progress of a copy. */
import { createHmac } from 'node:crypto';

/** The protocol that a connection to a peer's agent is upgraded to. */
export const copyProtocol = 'hostkeel-copy/1';
export const copyNonceHeader = 'x-hostkeel-nonce';
/** A login at the server whose data is copied. */
export interface CopyLogin {
  readonly username: string;
  readonly password: string;
}

/** The path on the agent's own socket at which root gets the key for copies, and the login. */
export const copyKeyPath = '/copy-key';

/** Proves that the requester has the key, without sending the key. `nonce`: a fresh one from the source host. */
export const copyProof = (key: string, nonce: string): string =>
  createHmac('sha256', key).update(`${copyProtocol}\n${nonce}`).digest('hex');

/** The line with which the source host starts a copy. Any other line is its reason for refusing. */
export const copyBegins = 'go';

const GiB = 1024 ** 3;

/** Bytes that a copy must leave free, because the server that starts on it writes logs at once. */
export const copyReserve = (totalBytes: number): number =>
  Math.min(10 * GiB, Math.max(GiB / 4, totalBytes * 0.05));

/** Written once a second by the process that receives a copy, and read by each pass. */
export interface CopyProgress {
  readonly v: 1;
  /** `done`: complete, started once by a read-only server, and on disk. `none`: there is nothing to start from. */
  readonly phase: 'connecting' | 'receiving' | 'preparing' | 'done' | 'failed' | 'none';
  /** The source: an instance, or a backup. */
  readonly from: string;
  readonly bytes: number;
  /** The size of the data on the source when the copy began. Logs of later writes come on top. */
  readonly total: number;
  /** The rate over the last few seconds. */
  readonly bytesPerSecond: number;
  /** When the last bytes arrived, or else when the copy began, ms since 1970. */
  readonly movedAt?: number;
  /** Why it failed. */
  readonly because?: string;
  /** What is being done with the received data, if that takes long. */
  readonly doing?: string;
  /** For a restore: which backup it was, and up to which point the data goes. */
  readonly restored?: string;
  /** Set if the server joins a cluster that has data, and gets its own from a backup. */
  readonly joining?: JoiningBackup;
}

export interface JoiningBackup {
  /** The position at which the backup's data ends. */
  readonly position: string;
  /** The gtid_binlog_state or gtid_executed of the backup's source server, from before the backup. */
  readonly before: string;
  /** When the backup was started, and when this host began to fetch it, ms since 1970. */
  readonly made: number;
  readonly began: number;
  /** Free disk space beyond the backup's data and the reserve. */
  readonly spareBytes: number;
}

/**
 * SQL for the names of tables that MySQL's CLONE silently leaves out, because it copies only InnoDB. The other engines named
 * here keep no data on disk.
 */
export const leftOutByClone = `SELECT CONCAT(table_schema, '.', table_name, ' (', engine, ')') AS name FROM information_schema.tables
 WHERE table_type = 'BASE TABLE' AND engine NOT IN ('InnoDB', 'MEMORY', 'BLACKHOLE', 'FEDERATED')
 AND table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') LIMIT 1`;

export const progressFile = 'copy.json';

/** The directory for a copy. It is inside the target data directory, which may be a disk of its own. */
export const copyDirectory = '.hostkeel-init';
