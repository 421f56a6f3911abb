/** Starts a private MariaDB server on restored data: no network, read-only, no replication, its socket in that directory. */
import { join } from 'node:path';
import { stat } from '../../../../host/files/guarded.ts';
import type { Sql } from '../../../../host/sql/port.ts';
import { confinedTo } from '../confined.ts';
import { type OwnServer, startOwnServer } from '../own-server.ts';
import { settingsFile } from '../server-settings.ts';
import { mariadbPrograms } from './programs.ts';

/** The start of the command line of a server on prepared files, which runs as their owner. */
export const serverOn = async (directory: string, server: string): Promise<readonly string[]> => [
  server,
  `--defaults-file=${join(directory, settingsFile)}`,
  ...((await stat(directory)).uid === 0 ? ['--user=root'] : []),
  `--datadir=${directory}`,
  `--tmpdir=${directory}`,
];

/** `directory`: prepared data. Without `settings`, the server asks for no password. */
export const startScratch = async (
  directory: string,
  options: {
    readonly sql: Sql;
    readonly signal: AbortSignal;
    readonly settings?: readonly string[];
    /** A command prefix under which the programs are those of another version. */
    readonly prefix?: readonly string[];
  },
): Promise<OwnServer> => {
  const { sql, signal, prefix = [], settings = ['--skip-grant-tables'] } = options;
  const socket = join(directory, 's.sock');
  const argv = [
    ...prefix,
    ...(await confinedTo(directory)),
    ...(await serverOn(directory, mariadbPrograms.server)),
    `--socket=${socket}`,
    `--pid-file=${socket}.pid`,
    '--skip-networking',
    '--skip-slave-start',
    '--skip-log-bin',
    '--read-only=ON',
    '--event-scheduler=OFF',
    '--ignore-db-dirs=lost+found',
    ...settings,
  ];
  return startOwnServer({ argv, socket, sql, signal });
};
