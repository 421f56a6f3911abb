/**
 * Mends what a backup of a busy replica has. Its parallel applier prepares transactions before it is their turn, and no server
 * starts on those without a binary log. The tool also reads the position from the server's memory, which lags behind the commits.
 */

import { join } from 'node:path';
import { ignoreMissing } from '../../../../host/files/errors.ts';
import { readFile, rm } from '../../../../host/files/guarded.ts';
import { OperatorError } from '../../../../model/errors.ts';
import { runConfined } from '../confined.ts';
import { type MariadbPrograms, mariadbPrograms } from './programs.ts';
import { serverOn } from './scratch-server.ts';

/**
 * Starts a server so that it rolls back what is only prepared, which is not within the backup's position. An application's XA
 * transactions stay prepared. A server that keeps a tc.log, as 11.8 does, exits with an error once it has done that. So a start
 * that fails is followed by a plain one, which fails in turn if anything is wrong.
 */
export const rollingBackUnlogged = <T>(start: (settings: readonly string[]) => Promise<T>): Promise<T> =>
  start(['--tc-heuristic-recover=ROLLBACK']).catch((error: unknown) =>
    error instanceof OperatorError && error.exit === 'failed' ? start([]) : Promise.reject(error),
  );

/** It has the prefix of the tool's files, and is removed with them. */
const appliedFile = 'mariadb_backup_applied';

/** The applier commits a row of this table with each transaction. */
const appliedQuery = `SELECT domain_id, server_id, seq_no FROM mysql.gtid_slave_pos
  WHERE (domain_id, sub_id) IN (SELECT domain_id, MAX(sub_id) FROM mysql.gtid_slave_pos GROUP BY domain_id)`;

/** Runs a server once on prepared files. It exits by itself at the end of its input. */
export const recoverMariadb = async (
  directory: string,
  signal: AbortSignal,
  { server }: MariadbPrograms = mariadbPrograms,
): Promise<void> => {
  const argv = [...(await serverOn(directory, server)), '--bootstrap', '--skip-log-bin'];
  const input = `${appliedQuery} INTO OUTFILE './${appliedFile}' FIELDS TERMINATED BY '-';\n`;
  await rollingBackUnlogged(async (settings) => {
    await rm(join(directory, appliedFile), { force: true });
    await runConfined(directory, [...argv, ...settings], signal, input);
  });
};

/** The last GTID of each domain that recovered data has got by replication. */
export const appliedIn = async (directory: string): Promise<readonly string[]> =>
  (await readFile(join(directory, appliedFile), 'utf8').catch(ignoreMissing))?.match(/^\d+-\d+-\d+$/gm) ?? [];
