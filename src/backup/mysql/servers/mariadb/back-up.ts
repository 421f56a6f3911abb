/** Streams a consistent snapshot of all data of a running MariaDB server, with mariadb-backup. */
import type { Readable } from 'node:stream';
import { produce } from '../../../../host/processes/stream.ts';
import { OperatorError } from '../../../../model/errors.ts';
import { aheadBytes, type PackOptions, packTool } from '../../codec/packed.ts';
import type { Source } from '../../full/kind.ts';
import { type MariadbPrograms, mariadbPrograms } from './programs.ts';

export interface BackUpOptions {
  /** The server's local socket, on which root can log in. Must be absolute, because the tool changes its directory. */
  readonly socket: string;
  /** From `loginOptions`. Absent: by the socket. */
  readonly login?: readonly string[];
  /** An empty or missing directory for the tool's temporary files. */
  readonly scratch: string;
  /** How many files are read at once. Default 1. */
  readonly streams?: number;
  readonly signal: AbortSignal;
  readonly programs?: MariadbPrograms;
}

export interface MariadbBackup {
  /** In mbstream's format. Ends only after the tool has exited with 0. Otherwise it fails, and the data is unusable. */
  readonly output: Readable;
  /** The GTID position of the data; once the stream has ended. Empty when the server never wrote a transaction. */
  readonly position: () => string;
}

/** Parses the tool's log message: `…, GTID of the last change '0-1-565'`. */
const positionIn = (log: string): string => {
  const position = /GTID of the last change '([^']*)'/.exec(log)?.[1];
  if (position === undefined) {
    throw new OperatorError(
      'failed',
      'mariadb-backup did not report the GTID position of the backup',
      'switch on the binary log of this server (log_bin)',
    );
  }
  return position;
};

const argvOf = ({
  socket,
  login,
  scratch,
  streams = 1,
  programs = mariadbPrograms,
}: BackUpOptions): readonly string[] => [
  programs.backup,
  ...(login ?? ['--no-defaults', `--socket=${socket}`]),
  '--backup',
  '--stream=mbstream',
  `--target-dir=${scratch}`,
  `--parallel=${streams}`,
];

/** Must run as a user who can read the data directory. Blocks only DDL and, briefly at the end, commits. */
export const backUpMariadb = (options: BackUpOptions): MariadbBackup => {
  const { output, stderr: said } = produce(argvOf(options), { ...options, aheadBytes });
  return { output, position: () => positionIn(said()) };
};

/** The same, compressed. */
export const packMariadb = (options: BackUpOptions & PackOptions): Source => {
  const { output, dataBytes, stderr: said, end } = packTool(argvOf(options), options);
  return { output, dataBytes, position: () => positionIn(said()), close: end };
};
