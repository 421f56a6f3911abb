/** Starts a private MariaDB server on restored data: no network, read-only, no replication, its socket in that directory. */
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Sql } from '../../host/sql/port.ts';
import { OperatorError } from '../../model/errors.ts';
import { asOwnerOf, type OwnServer, startOwnServer } from '../own-server.ts';
import { type MariadbPrograms, mariadbPrograms } from './programs.ts';

const argvOf = async (directory: string, socket: string, { server }: MariadbPrograms) => {
  const { uid } = await stat(directory);
  return [
    ...(await asOwnerOf(directory)),
    server,
    `--defaults-file=${join(directory, 'backup-my.cnf')}`,
    ...(uid === 0 ? ['--user=root'] : []),
    `--datadir=${directory}`,
    `--tmpdir=${directory}`,
    `--socket=${socket}`,
    `--pid-file=${socket}.pid`,
    '--skip-networking',
    '--skip-grant-tables',
    '--skip-slave-start',
    '--skip-log-bin',
    '--read-only=ON',
    '--ignore-db-dirs=lost+found',
  ];
};

/** `directory`: prepared data. */
export const startScratch = async (
  directory: string,
  options: {
    readonly sql: Sql;
    readonly signal: AbortSignal;
    readonly programs?: MariadbPrograms;
    readonly settings?: readonly string[];
  },
): Promise<OwnServer> => {
  const { sql, signal, programs = mariadbPrograms, settings = [] } = options;
  const socket = join(directory, 's.sock');
  const argv = [...(await argvOf(directory, socket, programs)), ...settings];
  const failed = (why: string) =>
    new OperatorError('failed', `no server starts on the restored data: ${why}`, 'use another backup');
  return startOwnServer({ argv, socket, sql, signal, failed });
};
