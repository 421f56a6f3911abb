/**
 * Prepares restored MySQL data for a new cluster's first server, or for a new member. The data already holds its GTID set.
 */

import { join } from 'node:path';
import { rm } from '../../../../host/files/guarded.ts';
import { askerOf } from '../../../../host/sql/port.ts';
import { OperatorError } from '../../../../model/errors.ts';
import { isUpTo, parsePoint } from '../../binlogs/point.ts';
import type { SettleInput } from '../../full/kind.ts';
import { endOf } from '../own-server.ts';
import { settingsFile } from '../server-settings.ts';
import { adoptKeyring } from './keyring.ts';
import type { MysqlPrograms } from './programs.ts';
import { startMysqlScratch } from './scratch-server.ts';

const ms = 60_000;

/** Data from outside a cluster has no identity table. */
const question = `SELECT REPLACE(@@global.gtid_executed, '\\n', '') AS executed,
  (SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = 'hostkeel' AND table_name = 'identity') AS known`;

export const settleMysql = async (
  { directory, position, joining, sql, signal }: SettleInput,
  programs: MysqlPrograms,
): Promise<void> => {
  const server = await startMysqlScratch(directory, { sql, signal, programs });
  try {
    const ask = askerOf(sql, server.socket, { signal, deadlineMs: ms });
    const [[row = {}] = []] = await ask([question]);
    const wanted = parsePoint(position);
    const found = parsePoint(String(row['executed']));
    if (wanted === undefined || found === undefined || !isUpTo(wanted, found))
      throw new OperatorError(
        'failed',
        `the restored data should be at GTID position ${position}, but the server reports "${row['executed']}"`,
        'no action needed: the agent fetches the data again',
      );
    const forget = !joining && Number(row['known']) > 0 ? ['DELETE FROM hostkeel.identity'] : [];
    // No old replication source may start by itself. A clean shutdown flushes everything to disk.
    await ask([...forget, 'RESET REPLICA ALL', 'SHUTDOWN']);
    await endOf(server);
  } finally {
    await server.stop();
  }
  await adoptKeyring(directory);
  // The old server's UUID, and the settings that only a temporary server reads.
  for (const name of ['auto.cnf', settingsFile]) await rm(join(directory, name), { force: true });
};
